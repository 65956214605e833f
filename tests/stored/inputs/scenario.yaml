apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: Every field of the format.
duration: 2m
nodes: {count: 3, cpu: 8, memory: 32Gi}
workloads:
- name: web
  namespace: default
  replicas: 3
  requests: {cpu: 1, memory: 1Gi}
  usage: {cpu: 800m, cache: 2, bandwidth: 1e9}
  latency: {idle: 30ms, atMost: 250ms}
  priority: 100
  maxUnavailable: 1
  spread: true
  annotations: {bayplan.dev/no-evict: "true"}
events:
- {at: 15s, scale: {workload: web, replicas: 4}}
- {at: 30s, for: 1m, surge: {workload: web, pods: 1, cpu: 8}}
- {at: 45s, for: 15s, loseScrapes: node-2}
- {at: 60s, for: 15s, stopExtender: true}
- {at: 75s, for: 15s, throttleApi: true}
- {at: 90s, loseNode: node-3}
