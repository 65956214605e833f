# Allows only the traffic that Bayplan needs. On the host's network (control-plane-host) these do not apply.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bayplan-deny-ingress
  namespace: bayplan-system
spec:
  podSelector: {}
  policyTypes: [Ingress]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bayplan-metrics
  namespace: bayplan-system
spec:
  podSelector:
    matchExpressions:
    - {key: app.kubernetes.io/component, operator: In, values: [extender, scheduler, descheduler]}
  policyTypes: [Ingress]
  ingress:
  - ports:
    - {port: admin, protocol: TCP}  # probes and metrics; routes that reveal pod names are loopback-only
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bayplan-egress
  namespace: bayplan-system
spec:
  podSelector: {}
  policyTypes: [Egress]
  egress:
  - ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
    - {port: 443, protocol: TCP}  # the API server by its Service, Prometheus behind TLS
    - {port: 6443, protocol: TCP}  # the API server by its own port, which is what most plug-ins see; yours may differ
    - {port: 9090, protocol: TCP}  # Prometheus; change it with signals.prometheus.url
