apiVersion: bayplan.dev/v1alpha1
kind: Policy
scope: {namespaces: {exclude: [kube-system]}}
signals:
  prometheus: {url: "http://127.0.0.1:PORT", timeout: 5s}
  resources:
    cpu: {node: node_cpu, age: age_by_node, pod: pod_cpu, podAge: age_by_pod, podPer: allocatable, additive: true}
enforce: ["*"]
plan: {solver: repaired, timeLimit: 5s, eviction: {minReadyReplicas: 0, minPodAge: 0s}}
