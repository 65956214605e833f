# Installed with `steering.gates`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-steering-gates
rules:
# To find pods that have Bayplan's scheduling gate.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
# To nominate the chosen node, and to remove the gate.
- apiGroups: [""]
  resources: [pods, pods/status]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-steering-gates
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-steering-gates}
subjects:
- {kind: ServiceAccount, name: bayplan-steering, namespace: bayplan-system}
