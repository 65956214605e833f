apiVersion: v1
kind: Service
metadata:
  name: bayplan-steering
  namespace: bayplan-system
spec:
  selector: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: steering}
  ports:
  - {name: https, port: 443, targetPort: webhook}
---
# The caller is the API server or its tunnel, which no selector names in every cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bayplan-steering
  namespace: bayplan-system
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: steering}
  policyTypes: [Ingress]
  ingress:
  - ports:
    - {port: webhook, protocol: TCP}
  - ports:
    - {port: admin, protocol: TCP}
