apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: Every node is more than half requested, so the autoscaler removes none until consolidation empties one.
duration: 20m
nodes: {count: 6, cpu: 8}
autoscaler: {maxNodes: 10}
workloads:
- {name: storefront, replicas: 12, requests: {cpu: 1}, usage: {cpu: 600m}, maxUnavailable: 1}
- {name: search, replicas: 12, requests: {cpu: 1}, usage: {cpu: 600m}}
- {name: payments, replicas: 2, requests: {cpu: 1}, usage: {cpu: 400m}, maxUnavailable: 1}
- {name: blog, replicas: 1, requests: {cpu: 1}, usage: {cpu: 300m}}
- {name: forum, replicas: 1, requests: {cpu: 1}, usage: {cpu: 300m}, readiness: {after: 20s}}
- {name: tickets, replicas: 1, requests: {cpu: 1}, usage: {cpu: 300m}}
- {name: ledger, replicas: 1, requests: {cpu: 1}, usage: {cpu: 500m}, annotations: {bayplan.dev/no-evict: "true"}}
