# The descheduler believes a hold's status.
#
# Allows only creating an EvictionHold and noting its caller's retries. The webhook cannot report progress.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-webhook-holds
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [bayplan.dev], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [evictionholds]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-webhook$')
  validations:
  - expression: >-
      (request.operation == 'UPDATE' && dyn(object).?status == dyn(oldObject).?status)
      || (dyn(object).?status.?phase.orValue('Waiting') == 'Waiting' && !dyn(object).?status.?replacement.hasValue())
    message: Bayplan's webhook may begin a hold, but not advance it
    reason: Forbidden
  - expression: request.operation == 'CREATE' || dyn(object).spec.pod == dyn(oldObject).spec.pod
    message: Bayplan's webhook may not give a hold to another pod
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-webhook-holds
spec:
  policyName: bayplan-webhook-holds
  validationActions: [Deny]
