apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A cache grows far beyond its request and fills its node, until a neighbour moves.
duration: 20m
nodes: {count: 4, cpu: 16, memory: 32Gi, systemMemory: 1Gi}
workloads:
- name: search
  replicas: 12
  requests: {cpu: 1, memory: 3Gi}
  usage: {memory: 5Gi}
  warmUp: 3m
  readiness: {after: 20s}
- name: cache
  replicas: 1
  requests: {cpu: 1, memory: 2Gi}
  usage: {memory: 10Gi}
  warmUp: 5m
events:
- {at: 1m, surge: {workload: cache, memory: 8Gi, over: 16m}}
