# What the descheduler may do: read what its safety checks look at; evict; write its records, report, Lease and events.
#
# Installed always.
#
# This account runs the descheduler, which decides on moves and carries them out.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bayplan-descheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-descheduler
rules:
# To see what runs where, and whether a pod's volumes can follow it.
- apiGroups: [""]
  resources: [nodes, pods, namespaces, persistentvolumes, persistentvolumeclaims]
  verbs: [list, watch]
# To tell a server from a worker, and to see whether clients reach a pod through its node.
- apiGroups: [""]
  resources: [services]
  verbs: [list, watch]
# To see whether a workload can spare a pod, and would recreate it.
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets, daemonsets]
  verbs: [list, watch]
# To see whether a Job may be interrupted.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
# To respect PodDisruptionBudgets.
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
# To see where a volume can be attached.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csinodes, csidrivers, volumeattachments]
  verbs: [list, watch]
# To see whether a group survives losing a pod.
- apiGroups: [scheduling.k8s.io, scheduling.x-k8s.io]
  resources: [podgroups]
  verbs: [list, watch]
# To see which extended resources DRA serves.
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses]
  verbs: [list, watch]
# To read load from metrics-server. The chart grants this only for that source.
- apiGroups: [metrics.k8s.io]
  resources: [nodes, pods]
  verbs: [list]
# To check a pod again just before it is evicted.
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
# To move pods, and to finish a drain's move. The chart grants this only in the namespaces of `enforce` and `drains.enforce`.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
# To tell a workload's owners what happened, and to test admission.
- apiGroups: [""]
  resources: [events]
  verbs: [create, get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-descheduler
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-descheduler}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
---
# Only RBAC limits what `bayplan-descheduler` writes to `evictionrecords`, `placementplans`, `planslots`,
# `deschedulerreports`, `enrolments` and `evictionholds`. They are its own state, in its own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-descheduler
  namespace: bayplan-system
rules:
# To record each eviction, and to delete expired records.
- apiGroups: [bayplan.dev]
  resources: [evictionrecords]
  verbs: [get, list, watch, create, patch, delete]
# To report its state.
- apiGroups: [bayplan.dev]
  resources: [deschedulerreports]
  verbs: [get, create, update]
# To store plans, and to delete old ones.
- apiGroups: [bayplan.dev]
  resources: [placementplans]
  verbs: [get, list, create, patch, delete]
# To name the active plan, and to cache metrics between CronJob runs.
- apiGroups: [bayplan.dev]
  resources: [planslots]
  verbs: [get, create, update]
# To see the pause, and which replicas are running.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [list]
# To create its Lease, since RBAC cannot limit a create to a name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
# For leader election.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [bayplan-descheduler]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-descheduler
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-descheduler}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
