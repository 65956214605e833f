# Alerts and people believe Events. This keeps Bayplan from writing in another's name, and from rewriting another's Event.
#
# Allows only Events in the service's own name, and the dry runs that test admission. The second scheduler may sign its
# scheduling Events with any profile's name except `default-scheduler`.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-events
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: ["", events.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [events]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|scheduler)$')
  variables:
  - name: events
    expression: "request.operation == 'CREATE' ? [dyn(object)] : [dyn(object), dyn(oldObject)]"
  - name: authors  # of each; the two API groups name the fields differently
    expression: >-
      variables.events.map(one, [one.?source.?component, one.?deprecatedSource.?component, one.?reportingComponent, one.?reportingController]
      .map(name, name.orValue('')).filter(name, name != ''))
  - {name: byDescheduler, expression: "request.userInfo.username.split(':')[3].contains('bayplan-descheduler')"}
  - name: aboutScheduling  # a profile that you add to the second scheduler signs with its own name
    expression: >-
      variables.events.all(one, one.?reason.orValue('') in ['Scheduled', 'FailedScheduling', 'Preempted', 'BindingConditionsPending', 'LeaderElection'])
  - name: probe
    expression: request.?dryRun.orValue(false) && object.metadata.name in ['bayplan-enrolment-probe', 'bayplan-steering-probe']
  validations:
  - expression: >-
      variables.probe || variables.authors.all(names, size(names) > 0 && names.all(name, variables.byDescheduler
      ? name == 'bayplan-descheduler'
      : name == 'bayplan-scheduler' || (variables.aboutScheduling && name != 'default-scheduler')))
    message: Bayplan may write only its own Events
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-events
spec:
  policyName: bayplan-events
  validationActions: [Deny]
