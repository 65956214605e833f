apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: Every field that the format gained in 7c76374b.
duration: 1m
nodes: {count: 2}
workloads:
- {name: web, replicas: 2, minAvailable: 1}
events:
- {at: 5s, for: 45s, drain: {node: node-1, timeout: 40s}}
