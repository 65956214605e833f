# What failing open needs: to switch admission, and to delete enrolled pods that have no node. The right to evict would
# be wider, because admission cannot see which pod an eviction is for.
#
# Installed with `enrolment.enabled` in the layout `base`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bayplan-enrolment-switch
  namespace: bayplan-system
rules:
# To create the object that switches the assignment of pods to the second scheduler.
- apiGroups: [bayplan.dev]
  resources: [enrolments]
  verbs: [create]
# To switch that assignment off while the scheduler is down.
- apiGroups: [bayplan.dev]
  resources: [enrolments]
  resourceNames: [enrolment]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bayplan-enrolment-switch
  namespace: bayplan-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bayplan-enrolment-switch}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bayplan-enrolment
rules:
# To recreate Pending pods that wait for a scheduler that is down.
- apiGroups: [""]
  resources: [pods]
  verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bayplan-enrolment
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bayplan-enrolment}
subjects:
- {kind: ServiceAccount, name: bayplan-descheduler, namespace: bayplan-system}
---
# Allows only deleting pods that were assigned to the second scheduler and have no node.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-enrolment
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
  - name: by-the-descheduler
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-descheduler$')
  validations:
  - expression: >-
      !has(oldObject.spec.nodeName) && oldObject.spec.schedulerName == 'bayplan-scheduler'
      && 'bayplan.dev/enrolled' in oldObject.metadata.?labels.orValue({})
    message: Bayplan may delete only enrolled pods that have no node
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-enrolment
spec:
  policyName: bayplan-enrolment
  validationActions: [Deny]
