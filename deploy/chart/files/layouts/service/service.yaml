# kube-scheduler is on the host's network and cannot resolve cluster DNS names, so the address is fixed.
apiVersion: v1
kind: Service
metadata:
  name: bayplan-extender
  namespace: bayplan-system
spec:
  clusterIP: 10.96.99.99  # free and within your cluster's service range; the scheduler's configuration names it too
  selector: {app.kubernetes.io/component: extender}
  ports:
  - {name: webhook, port: 8443, targetPort: webhook}
---
# The caller is a node, which no selector can name: client certificates control access.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bayplan-extender-webhook
  namespace: bayplan-system
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: extender}
  policyTypes: [Ingress]
  ingress:
  - ports:
    - {port: webhook, protocol: TCP}
