# Installed with `kubelets`.
#
# This account is the only one whose tokens the kubelets see. No pod runs as it. Grant it nothing else.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bayplan-kubelet-stats
  namespace: bayplan-system
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-kubelet-stats
rules:
# To read load from the kubelets. Unlike `nodes/proxy`, this runs no commands.
- apiGroups: [""]
  resources: [nodes/stats]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-kubelet-stats
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-kubelet-stats}
subjects:
- {kind: ServiceAccount, name: bayplan-kubelet-stats, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole  # bound in one namespace only; name-references.yml says why it is no Role
metadata:
  name: bayplan-kubelet-tokens
rules:
# To get short-lived tokens for the kubelets.
- apiGroups: [""]
  resources: [serviceaccounts/token]
  resourceNames: [bayplan-kubelet-stats]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-kubelet-tokens
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-kubelet-tokens}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
- {kind: ServiceAccount, name: bayplan-extender, namespace: bayplan-system}
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}  # the extender's account in `base`
