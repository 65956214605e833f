# Separate from the descheduler's other rights: pods/status cannot be limited to one field, and few clusters need it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-plan-nominate
rules:
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-plan-nominate
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-plan-nominate}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
