# The webhook keeps its own certificate in one Secret. With --tls-dir it needs none.
#
# Installed by default, with `drains.enabled`, unless you set `drains.certManager`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-webhook-certificates
  namespace: bayplan-system
rules:
# To keep its certificate.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [bayplan-webhook-tls]
  verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-webhook-certificates
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-webhook-certificates}
subjects:
- {kind: ServiceAccount, name: bayplan-webhook, namespace: bayplan-system}
