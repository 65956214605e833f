apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A database misses its objective on a node that is busy but not overloaded, so its neighbour has to move.
duration: 12m
nodes: {count: 3, cpu: 16}
workloads:
- name: database
  kind: StatefulSet
  replicas: 1
  requests: {cpu: 4}
  latency: {idle: 40ms, atMost: 250ms}
  startOn: [node-1]
- {name: reports, replicas: 1, requests: {cpu: 1}, startOn: [node-1]}
- {name: worker, replicas: 3, requests: {cpu: 2}, startOn: [node-1, node-2, node-3]}
events:
- {at: 1m, surge: {workload: reports, cpu: 6}}
