apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: Every field that the format gained in 119573ae.
duration: 1m
nodes: {count: 2, systemMemory: 1Gi, labels: {pool: web}}
autoscaler: {minNodes: 2, maxNodes: 3, bootTime: 30s, threshold: 50%}
workloads:
- name: web
  replicas: 2
  usage: {memory: 512Mi}
  warmUp: 15s
  nodeSelector: {pool: web}
  strategy: Recreate
  readiness: {probe: true, after: 5s}
events:
- {at: 15s, surge: {workload: web, memory: 1Gi, over: 15s, leak: 1Mi}}
- {at: 30s, changeNode: {node: node-1, taint: maintenance, labels: {pool: batch}, condition: KernelDeadlock}}
