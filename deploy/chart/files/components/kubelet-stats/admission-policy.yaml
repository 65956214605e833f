# RBAC cannot limit a token's lifetime. The audience stays free: admission cannot tell the cluster's own from another.
#
# Allows only tokens that last ten minutes and are bound to no object.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-kubelet-tokens
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [serviceaccounts/token]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|extender|scheduler)$')
  validations:
  - expression: dyn(object).spec.expirationSeconds <= 600 && dyn(object).spec.?boundObjectRef.orValue(null) == null
    message: Bayplan may request only tokens that last ten minutes and are bound to no object
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-kubelet-tokens
spec:
  policyName: bayplan-kubelet-tokens
  validationActions: [Deny]
