# The webhook reads the cluster and notes evictions. The descheduler acts on the notes.
#
# Installed by default, with `drains.enabled`.
#
# This account runs the validating webhook that delays evictions during a drain. It can change no pod.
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
# To see whether a pod's node is being drained, and whether a replacement could run.
- apiGroups: [""]
  resources: [nodes, pods, namespaces, persistentvolumeclaims]
  verbs: [list, watch]
# To tell a server from a worker, which gets no second copy.
- apiGroups: [""]
  resources: [services]
  verbs: [list, watch]
# To see whether the workload allows a second pod.
- apiGroups: [apps]
  resources: [deployments, replicasets]
  verbs: [list, watch]
# To see whether a PDB blocks the eviction anyway.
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
# To ask the descheduler for a replacement.
- apiGroups: [bayplan.dev]
  resources: [evictionholds]
  verbs: [get, list, watch, create, patch]
# To see the pause.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [list, watch]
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
# To see who has cordoned a node.
- apiGroups: [""]
  resources: [nodes]
  verbs: [get]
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
# To start replacements for delayed evictions.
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
