apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A pod that may not be evicted overloads its node, so a neighbour has to move.
duration: 10m
nodes: {count: 4, cpu: 16}
workloads:
- {name: search, replicas: 8, requests: {cpu: 4}, usage: {cpu: 3.5}, maxUnavailable: 1}
- name: encoder
  replicas: 1
  requests: {cpu: 2}
  annotations: {bayplan.dev/no-evict: "true"}
events:
- {at: 1m, surge: {workload: encoder, cpu: 9}}
