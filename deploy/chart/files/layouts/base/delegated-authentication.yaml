# Lets kube-scheduler authenticate requests for its metrics. It lives in kube-system.
#
# Installed in the layout `base`.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-scheduler-authentication
  namespace: kube-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader}
subjects:
- {kind: ServiceAccount, name: bayplan-scheduler, namespace: bayplan-system}
