apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A large pod fits on no node although half of the cluster is free, until a plan makes room.
duration: 5m
nodes: {count: 4, cpu: 16}
workloads:
- {name: cart, replicas: 4, requests: {cpu: 4}, usage: {cpu: 2}, maxUnavailable: 1}
- {name: search, replicas: 4, requests: {cpu: 4}, usage: {cpu: 2}, maxUnavailable: 1}
- {name: trainer, replicas: 0, requests: {cpu: 10}, usage: {cpu: 6}}
events:
- {at: 1m, scale: {workload: trainer, replicas: 1}}
