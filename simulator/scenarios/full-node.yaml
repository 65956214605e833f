apiVersion: bayplan.dev/v1alpha1
kind: Scenario
description: A pod cannot grow on its full node, and a new DaemonSet does not fit another, until neighbours move.
duration: 6m
nodes: {count: 3, cpu: 8}
workloads:
- {name: database, kind: StatefulSet, replicas: 1, startOn: [node-1], requests: {cpu: 5}, usage: {cpu: 2}}
- {name: cart, replicas: 1, startOn: [node-1], requests: {cpu: 2}, usage: {cpu: 1}}
- {name: search, replicas: 2, startOn: [node-2], requests: {cpu: 2}, usage: {cpu: 1}}
- {name: web, replicas: 2, startOn: [node-2], requests: {cpu: 2}, usage: {cpu: 1}}
events:
- {at: 30s, resize: {workload: database, cpu: 7}}
- {at: 3m, daemonSet: {name: logs, requests: {cpu: 500m}}}
