# Installed with `plan.keeper`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-plan-keeper
  namespace: bayplan-system
rules:
# To run a pause pod that reserves a node for a plan.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [create, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-plan-keeper
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-plan-keeper}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
