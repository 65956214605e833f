# Installed by default, with `eviction.surge.enabled` or with drains.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-surge
rules:
# To detach a pod from its ReplicaSet, and to re-attach it. Re-attaching must also work outside `enforce`.
- apiGroups: [""]
  resources: [pods]
  verbs: [patch]
# To see whether a detached pod keeps its traffic, and whether the quota allows one more pod.
- apiGroups: [""]
  resources: [services, resourcequotas]
  verbs: [list]
# To see whether a detached pod keeps its protection.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-surge
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-surge}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
