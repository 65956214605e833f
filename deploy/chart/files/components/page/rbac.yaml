# Installed by default, with `page.enabled`.
#
# This Role is for the users of `bayplan page`, and is bound to nobody. Give it only to operators, because port
# forwarding reaches every port in Bayplan's namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-page
  namespace: bayplan-system
rules:
# To find the pod that serves the web UI.
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
# To reach the web UI.
- apiGroups: [""]
  resources: [pods/portforward]
  verbs: [get, create]
