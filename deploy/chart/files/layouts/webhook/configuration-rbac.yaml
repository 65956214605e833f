# The webhook writes to its own configuration. certificates-admission-policy.yaml says which fields.
#
# Installed in the layout `webhook`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-steering-certificates
rules:
# To publish its secret path, and its CA.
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
