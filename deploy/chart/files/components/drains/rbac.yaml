# The webhook reads the cluster and notes evictions; it can change no pod. The descheduler acts on the notes.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bayplan-webhook
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-webhook
rules:
- apiGroups: [""]
  resources: [nodes, pods, namespaces, persistentvolumeclaims]
  verbs: [list, watch]
- apiGroups: [apps]
  resources: [deployments, replicasets]
  verbs: [list, watch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-webhook
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-webhook}
subjects:
- {kind: ServiceAccount, name: bayplan-webhook, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-webhook
  namespace: bayplan-system
rules:
- apiGroups: [bayplan.dev]
  resources: [evictionholds]
  verbs: [get, list, watch, create, patch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [list, watch]  # the pause
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-webhook
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-webhook}
subjects:
- {kind: ServiceAccount, name: bayplan-webhook, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-drains
rules:
- apiGroups: [""]
  resources: [nodes]
  verbs: [get]  # who has cordoned it
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-drains
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-drains}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-drains
  namespace: bayplan-system
rules:
- apiGroups: [bayplan.dev]
  resources: [evictionholds]
  verbs: [get, list, watch, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-drains
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-drains}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
