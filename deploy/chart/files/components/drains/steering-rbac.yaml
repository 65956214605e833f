# Installed in the layout `webhook`, with `drains.enabled`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-drains-steering
  namespace: bayplan-system
rules:
# To see when a drain's surge is rolled back.
- apiGroups: [bayplan.dev]
  resources: [evictionholds]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-drains-steering
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-drains-steering}
subjects:
- {kind: ServiceAccount, name: bayplan-steering, namespace: bayplan-system}
