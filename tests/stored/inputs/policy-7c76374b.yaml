apiVersion: bayplan.dev/v1alpha1
kind: Policy
scope: {namespaces: {exclude: {add: [ops]}}, schedulerNames: [default-scheduler, bayplan-scheduler]}
signals:
  prometheus: {url: "http://127.0.0.1:PORT", timeout: 5s}
  resources:
    cpu: {node: node_cpu, age: age_by_node, pod: pod_cpu, podAge: age_by_pod, podPer: allocatable, additive: true}
eviction: {mode: observe, surge: {enabled: true}}
steering: {by: webhook, reserveDestination: true, gates: true}
drains: {enabled: true}
