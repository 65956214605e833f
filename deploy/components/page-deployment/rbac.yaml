# The extender's rights to read. The page keeps that account, to which other components and cloud identities are bound.
#
# Installed for the web UI in the layout `webhook`, which has no extender.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bayplan-extender
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-extender
rules:
# To keep its view of the cluster.
- apiGroups: [""]
  resources: [nodes, pods]
  verbs: [list, watch]
# To read the pod that `/explain` is asked about.
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
# To read load from metrics-server. The chart grants this only for that source.
- apiGroups: [metrics.k8s.io]
  resources: [nodes, pods]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-extender
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-extender}
subjects:
- {kind: ServiceAccount, name: bayplan-extender, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-extender
  namespace: bayplan-system
rules:
# To follow the moves and plans.
- apiGroups: [bayplan.dev]
  resources: [evictionrecords, deschedulerreports, placementplans, planslots]
  verbs: [list, watch]
# To see whether a descheduler is running.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [bayplan-descheduler]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-extender
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-extender}
subjects:
- {kind: ServiceAccount, name: bayplan-extender, namespace: bayplan-system}
