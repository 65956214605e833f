# Whether an autoscaler runs, and whether a node is on its way.
#
# Installed by default, with `plan.waitForAutoscaler`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-plan-autoscalers
rules:
# To see whether Cluster Autoscaler is adding a node.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [cluster-autoscaler-status]
  verbs: [get]
# To see whether Karpenter is adding a node.
- apiGroups: [karpenter.sh]
  resources: [nodepools, nodeclaims]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-plan-autoscalers
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-plan-autoscalers}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
---
# What it says about each pod. Needed only in the namespaces in scope.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-plan-autoscaler-events
rules:
# To read what an autoscaler says about a Pending pod.
- apiGroups: [""]
  resources: [events]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-plan-autoscaler-events
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-plan-autoscaler-events}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
