# The webhook writes to its own configuration. certificates-admission-policy.yaml says which fields.
#
# Installed by default, with `drains.enabled`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-webhook-certificates
rules:
# To publish its secret path, and its CA.
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingwebhookconfigurations]
  resourceNames: [bayplan-drains]
  verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-webhook-certificates
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-webhook-certificates}
subjects:
- {kind: ServiceAccount, name: bayplan-webhook, namespace: bayplan-system}
