apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: Every field that the format gained in 4ea31606.
duration: 1m
nodes: {count: 2, devices: 1}
workloads:
- {name: web, replicas: 2, startOn: [node-1], latency: {idle: 30ms, atMost: 250ms, curve: nginx}}
- {name: training, kind: Job, backoffLimit: 3, replicas: 1, devices: 1}
events:
- {at: 5s, slowDown: {workload: web, by: 3}}
- {at: 10s, resize: {workload: web, pods: 1, cpu: 2, memory: 2Gi}}
- {at: 15s, daemonSet: {name: logs, requests: {cpu: 100m}}}
- {at: 20s, rollOut: web}
