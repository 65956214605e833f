# A drain takes one replica at a time, so that the other serves it. An unready replica, or the only one, may always go.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bayplan-webhook
  namespace: bayplan-system
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: webhook}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bayplan-descheduler
  namespace: bayplan-system
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: descheduler}
    matchExpressions:
    - {key: pod-template-hash, operator: Exists}  # with a pod of a leftover Job, the budget would allow nothing
