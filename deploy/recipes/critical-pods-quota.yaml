# GKE admits pods of the class system-cluster-critical only in a namespace that has such a quota.
# With Kustomize, copy this file and add it to your `resources`. With the chart, set criticalPodsQuota: true.
apiVersion: v1
kind: ResourceQuota
metadata: {name: bayplan-critical, namespace: bayplan-system}
spec:
  hard: {pods: "100"}
  scopeSelector:
    matchExpressions:
    - {scopeName: PriorityClass, operator: In, values: [system-cluster-critical]}
