# What the descheduler may do: read what its rails look at; evict; write its records, report, Lease and events.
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
- apiGroups: [""]
  resources: [nodes, pods, namespaces, persistentvolumes, persistentvolumeclaims]
  verbs: [list, watch]
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets, daemonsets]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csinodes, csidrivers, volumeattachments]
  verbs: [list, watch]
- apiGroups: [scheduling.k8s.io, scheduling.x-k8s.io]
  resources: [podgroups]
  verbs: [list, watch]  # if installed; without this permission, no member of a PodGroup is evicted
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses]
  verbs: [list, watch]  # which extended resources DRA serves
- apiGroups: [metrics.k8s.io]
  resources: [nodes, pods]
  verbs: [list]  # only with signals.source metrics-server
- apiGroups: [""]
  resources: [pods]
  verbs: [get]  # re-read the pod just before evicting it
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]  # the only way in which Bayplan ends a running pod
- apiGroups: [""]
  resources: [events]
  verbs: [create, get, patch]  # in the namespace of the pod or workload; get and patch update repeat counts
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-descheduler
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-descheduler}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-descheduler
  namespace: bayplan-system
rules:
- apiGroups: [bayplan.dev]
  resources: [evictionrecords]
  verbs: [get, list, watch, create, patch, delete]  # delete: once the longest window and cool-down are over
- apiGroups: [bayplan.dev]
  resources: [deschedulerreports]
  verbs: [get, create, update]
- apiGroups: [bayplan.dev]
  resources: [placementplans]
  verbs: [get, list, create, patch, delete]  # delete: all but the last 20
- apiGroups: [bayplan.dev]
  resources: [planslots]
  verbs: [get, create, update]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [list]  # the extender's replicas, and which plan each obeys
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]  # a create cannot be limited to a name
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
