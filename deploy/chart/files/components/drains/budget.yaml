# A drain takes one replica at a time, so that the other serves it. An unready replica, or the only one, may always go.
# The last one reports not ready once it has nothing to hold, or after drains.deadline, so that no drain hangs on it.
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
