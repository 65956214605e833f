# Installed by default, with `eviction.surge.enabled` or with drains.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-surge-extended
rules:
# To delete a detached pod whose ReplicaSet is gone. OpenShift also demands it for changing a pod's owners.
- apiGroups: [""]
  resources: [pods]
  verbs: [delete]
# To see whether the extra pod would make an HPA add a replica.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list]
# To move the pods of Argo Rollouts, with `eviction.surge.argoRollouts`.
- apiGroups: [argoproj.io]
  resources: [rollouts]
  verbs: [list]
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
# To see which admission policy is installed.
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingadmissionpolicies]
  resourceNames: [bayplan-surge]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-surge-fence
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-surge-fence}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
