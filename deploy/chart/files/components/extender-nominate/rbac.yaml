# Installed with `extender.nominate`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-extender-nominate
rules:
# To nominate a node that kube-scheduler's sample lacks. The chart grants this only in the namespaces of `enforce`.
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-extender-nominate
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-extender-nominate}
subjects:
- {kind: ServiceAccount, name: bayplan-extender, namespace: bayplan-system}
