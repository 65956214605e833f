# The pod of the second scheduler needs what kube-scheduler needs, and what the extender needs.
#
# Installed in the layout `base`.
#
# Only RBAC limits what `bayplan-scheduler` writes to `pods/binding` and `bindings`. Admission does not see the pod of a
# binding, so it cannot tell whose pod it is.
#
# Only RBAC limits what `bayplan-scheduler` writes to `resourceclaims/status`, `resourceclaims/binding`,
# `podgroups/status` and `compositepodgroups/status`. They store a scheduler's decisions, and name no scheduler.
#
# Only RBAC limits what `bayplan-scheduler` writes to `tokenreviews`, `subjectaccessreviews` and `pods/finalizers`. They
# store nothing.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-scheduler-as-kube-scheduler
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:kube-scheduler"}
subjects:
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-scheduler-as-volume-scheduler
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:volume-scheduler"}
subjects:
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-scheduler-as-extender
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-extender}
subjects:
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-scheduler-as-extender
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-extender}
subjects:
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-scheduler
  namespace: bayplan-system
rules:
# To create its Lease, since RBAC cannot limit a create to a name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
# For the leader election of kube-scheduler.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [bayplan-scheduler]
  verbs: [get, list, watch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-scheduler
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-scheduler}
subjects:
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}
