apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: Every workload has one or two replicas, so only a surge rebalances the nodes.
duration: 10m
nodes: {count: 4, cpu: 8}
workloads:
- {name: storefront, replicas: 2, requests: {cpu: 500m}, usage: {cpu: 1}}
- {name: payments, replicas: 2, requests: {cpu: 500m}, usage: {cpu: 1}, maxUnavailable: 1}
- {name: blog, replicas: 1, requests: {cpu: 500m}, usage: {cpu: 1.8}}
- {name: forum, replicas: 1, requests: {cpu: 500m}, usage: {cpu: 1.8}, readiness: {after: 20s}}
- {name: tickets, replicas: 1, requests: {cpu: 500m}, usage: {cpu: 1.8}}
- {name: dashboards, replicas: 1, requests: {cpu: 500m}, usage: {cpu: 1.8}}
- {name: indexer, replicas: 1, requests: {cpu: 500m}, usage: {cpu: 1}}
events:
- {at: 1m, surge: {workload: indexer, cpu: 5}}
