apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-extender-nominate
rules:
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]  # fenced by fence.yaml
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-extender-nominate
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-extender-nominate}
subjects:
- {kind: ServiceAccount, name: bayplan-extender, namespace: bayplan-system}
