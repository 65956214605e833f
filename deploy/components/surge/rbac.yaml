apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-surge
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [patch]  # fenced by fence.yaml; needed while observing too, to give pods back
- apiGroups: [""]
  resources: [services, resourcequotas]
  verbs: [list]  # would a detached pod lose traffic; is there quota for one pod more
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list]  # would it lose protection
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-surge
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-surge}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
