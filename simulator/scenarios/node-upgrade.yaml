apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: Three nodes are drained in turn. Single replicas go down or hang on their PDB, unless Bayplan steps in.
duration: 8m
nodes: {count: 3, cpu: 16}
workloads:
- {name: storefront, replicas: 3, maxUnavailable: 1}
- {name: blog, replicas: 1, readiness: {after: 10s}}
- {name: forum, replicas: 1, readiness: {after: 30s}}
- {name: tickets, replicas: 1, readiness: {after: 20s}}
- {name: payments, replicas: 1, readiness: {after: 20s}, minAvailable: 1}
events:
- {at: 30s, for: 2m, drain: {node: node-1}}
- {at: 3m, for: 2m, drain: {node: node-2}}
- {at: 5m30s, for: 2m, drain: {node: node-3}}
