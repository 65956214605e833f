# The extender's page shows the held evictions. In the layout base, the extender runs as bayplan-scheduler.
#
# Installed by default, with `drains.enabled`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-drains-page
  namespace: bayplan-system
rules:
# To see when a drain's surge is rolled back, and to show delayed evictions in the web UI.
- apiGroups: [bayplan.dev]
  resources: [evictionholds]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-drains-page
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-drains-page}
subjects:
- {kind: ServiceAccount, name: bayplan-extender, namespace: bayplan-system}
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}
