apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A short spike, then outages of metrics, extender, API and a node. Nothing should be evicted or left pending.
duration: 10m
nodes: {count: 4, cpu: 16}
workloads:
- {name: web, replicas: 8, requests: {cpu: 2}, maxUnavailable: 1}
events:
- {at: 30s, for: 1m, surge: {workload: web, cpu: 14}}
- {at: 1m, for: 4m, loseScrapes: node-1}
- {at: 2m, for: 1m, stopExtender: true}
- {at: 2m30s, scale: {workload: web, replicas: 12}}
- {at: 3m30s, loseNode: node-4}
- {at: 5m, for: 1m, throttleApi: true}
