apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-surge-extended
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [delete]  # OpenShift demands it for changing a pod's owners; fence.yaml denies its use
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list]  # would the extra pod add a replica for good
- apiGroups: [argoproj.io]
  resources: [rollouts]
  verbs: [list]  # used only with eviction.surge.argoRollouts
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-surge-extended
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-surge-extended}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-surge-fence
rules:
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingadmissionpolicies]
  resourceNames: [bayplan-surge]
  verbs: [get]  # which marks does it admit
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-surge-fence
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-surge-fence}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
