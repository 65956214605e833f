# The webhook keeps its own certificate in one Secret, and its CA in one configuration. With --tls-dir it needs neither.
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-steering-certificates
rules:
# To publish its CA.
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations]
  resourceNames: [zzz-bayplan-steering]
  verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-steering-certificates
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-steering-certificates}
subjects:
- {kind: ServiceAccount, name: bayplan-steering, namespace: bayplan-system}
