# Installed with `consolidation.enabled`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-consolidation
rules:
# To taint a node for removal, and to remove the taint.
- apiGroups: [""]
  resources: [nodes]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-consolidation
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-consolidation}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
