# RBAC cannot limit a right to a prefix of names. This keeps the webhook from ending a pause, or taking a leader's Lease.
#
# Allows only the heartbeat of the caller's pod, and the Lease `bayplan-claims`.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-steering-leases
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:  # the nodes' heartbeats need not pay for it
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-node-lease]}
    resourceRules:
    - {apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [leases]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-steering$')
  variables:
  - {name: name, expression: "(request.operation == 'DELETE' ? oldObject : object).metadata.name"}
  - name: pod  # empty for a token that was not made for a pod
    expression: request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'].orValue([''])[0]
  validations:
  - expression: >-
      variables.name == 'bayplan-claims'
      || (variables.name.startsWith('bayplan-steering-') && (variables.pod == '' || variables.name == 'bayplan-steering-' + variables.pod))
    message: Bayplan's webhook may write only its own Leases
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-steering-leases
spec:
  policyName: bayplan-steering-leases
  validationActions: [Deny]
