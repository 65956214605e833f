apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A pod claims four DRA devices while each node has two free, until a plan makes room.
duration: 4m
nodes: {count: 3, cpu: 16, devices: 4}
workloads:
- {name: chat, replicas: 2, devices: 2, startOn: [node-1, node-2]}
- {name: speech, replicas: 1, devices: 2, startOn: [node-3]}
- {name: trainer, replicas: 0, devices: 4}
events:
- {at: 1m, scale: {workload: trainer, replicas: 1}}
