# What a user of `bayplan page` needs. It is not bound: port forwarding reaches every port of the namespace's pods.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-page
  namespace: bayplan-system
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
- apiGroups: [""]
  resources: [pods/portforward]
  verbs: [get, create]
