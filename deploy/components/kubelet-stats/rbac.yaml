apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-kubelet-stats
rules:
- apiGroups: [""]
  resources: [nodes/stats]
  verbs: [get]  # unlike nodes/proxy, this allows no commands in containers
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-kubelet-stats
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-kubelet-stats}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
- {kind: ServiceAccount, name: bayplan-extender, namespace: bayplan-system}
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}  # the extender's account in `base`
