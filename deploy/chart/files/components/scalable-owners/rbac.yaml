# A Scale holds replica counts and a selector; the owners themselves stay unreadable.
#
# Installed with `eviction.scalableOwners`. The chart grants this for the kinds that you list there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-scalable-owners
rules:
# To read the replica counts of each kind, here of OpenKruise's CloneSets.
- apiGroups: [apps.kruise.io]
  resources: [clonesets/scale]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-scalable-owners
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-scalable-owners}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
