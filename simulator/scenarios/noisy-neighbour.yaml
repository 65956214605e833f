apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A batch pod takes most of a node's memory bandwidth, and the frontend beside it misses its objective.
duration: 8m
nodes: {count: 4, cpu: 16}
workloads:
- name: frontend
  replicas: 4
  requests: {cpu: 2}
  usage: {cpu: 1.5, bandwidth: 2e9}
  latency: {idle: 30ms, atMost: 250ms}
  maxUnavailable: 1
- {name: batch, replicas: 1, requests: {cpu: 1}}
events:
- {at: 1m, surge: {workload: batch, bandwidth: 68e9}}
