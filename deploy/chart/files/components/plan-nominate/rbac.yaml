# Installed with `plan.nominate`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-plan-nominate
rules:
# To nominate the planned node for a Pending pod.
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
