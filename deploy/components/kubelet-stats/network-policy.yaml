apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bayplan-kubelet-stats
  namespace: bayplan-system
spec:
  podSelector: {}
  policyTypes: [Egress]
  egress:
  - ports:
    - {port: 10250, protocol: TCP}  # each node's status.daemonEndpoints shows yours
