# The webhook keeps its own certificate in one Secret. With --tls-dir it needs none.
#
# Installed in the layout `webhook`, unless you set `steering.certManager`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-steering-certificates
  namespace: bayplan-system
rules:
# To keep its certificate.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [bayplan-steering-tls]
  verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-steering-certificates
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-steering-certificates}
subjects:
- {kind: ServiceAccount, name: bayplan-steering, namespace: bayplan-system}
