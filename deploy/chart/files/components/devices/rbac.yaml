# Cluster-wide, because a claim in any namespace takes devices.
#
# Installed by default, with `plan.trigger`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-devices
rules:
# To count DRA devices. Bayplan discards the drivers' parameters in claims.
- apiGroups: [resource.k8s.io]
  resources: [resourceslices, resourceclaims, resourceclaimtemplates, devicetaintrules]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-devices
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-devices}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
