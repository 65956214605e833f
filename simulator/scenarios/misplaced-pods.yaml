apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: One node is tainted and another loses a label that pods require, so those pods have to move.
duration: 15m
nodes: {count: 5, cpu: 8, labels: {disk: ssd}}
workloads:
- {name: storefront, replicas: 3, requests: {cpu: 500m}}
- {name: search, replicas: 5, requests: {cpu: 500m}, nodeSelector: {disk: ssd}}
- {name: blog, replicas: 1, requests: {cpu: 500m}}
- {name: forum, replicas: 1, requests: {cpu: 500m}}
events:
- {at: 30s, changeNode: {node: node-1, taint: example.com/repair}}
- {at: 30s, changeNode: {node: node-2, labels: {disk: hdd}}}
