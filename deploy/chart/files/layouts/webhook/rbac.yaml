# Installed in the layout `webhook`.
#
# This account runs the mutating webhook that sends a new pod to the chosen node.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bayplan-steering
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-steering
  namespace: bayplan-system
rules:
# To see the moves that are under way.
- apiGroups: [bayplan.dev]
  resources: [evictionrecords]
  verbs: [list, watch]
# To see which nodes a service's new pods should avoid.
- apiGroups: [bayplan.dev]
  resources: [deschedulerreports]
  verbs: [list, watch]
# For its heartbeat, to assign each move to one new pod, and to count the pods that avoid nodes.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, patch, delete]
# To read its own pod, which owns its heartbeat.
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-steering
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-steering}
subjects:
- {kind: ServiceAccount, name: bayplan-steering, namespace: bayplan-system}
