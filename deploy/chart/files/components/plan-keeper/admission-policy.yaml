# Whoever may create a Job may run any code under any account of its namespace.
# The allowed fields are listed, so that one which Kubernetes adds later is refused.
#
# Allows only Jobs named `bayplan-keeper-*` that run one pause container, without a token, volume or label.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-plan-keeper
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [batch], apiVersions: [v1], operations: [CREATE, DELETE], resources: [jobs]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-descheduler$')
  variables:
  - {name: deletes, expression: "request.operation == 'DELETE'"}
  - {name: pod, expression: dyn(object.spec.template.spec)}
  validations:
  - expression: "(variables.deletes ? oldObject : object).metadata.name.startsWith('bayplan-keeper-')"
    message: Bayplan may create and delete only its keepers
    reason: Forbidden
  - expression: >-
      variables.deletes || object.spec.?activeDeadlineSeconds.orValue(901) <= 900 && object.spec.parallelism == 1
      && object.spec.backoffLimit == 0 && !object.spec.?manualSelector.orValue(false) && !has(object.spec.managedBy)
    message: a keeper must be one pod that ends within 15 minutes
    reason: Forbidden
  - expression: >-
      variables.deletes || !has(object.spec.template.metadata.annotations) && !has(object.spec.template.metadata.finalizers)
      && object.spec.template.metadata.labels.all(key, key.matches('^(batch[.]kubernetes[.]io/)?(controller-uid|job-name)$'))
    message: a keeper may have no labels, annotations or finalizers of its own
    reason: Forbidden
  - expression: >-
      variables.deletes || variables.pod.all(key, key in ['affinity', 'automountServiceAccountToken', 'containers', 'dnsPolicy', 'nodeName',
      'priorityClassName', 'restartPolicy', 'schedulerName', 'securityContext', 'terminationGracePeriodSeconds', 'tolerations'])
      && has(variables.pod.nodeName) && !variables.pod.?automountServiceAccountToken.orValue(true)
      && size(variables.pod.securityContext) == 0 && variables.pod.terminationGracePeriodSeconds == 0
      && !variables.pod.?priorityClassName.orValue('').startsWith('system-')
    message: a keeper must name its node, and may have no account, volume, privilege or system priority
    reason: Forbidden
  - expression: >-
      variables.deletes || size(variables.pod.containers) == 1 && variables.pod.containers.all(one,
      one.image == 'registry.k8s.io/pause:3.10' && size(one.?resources.orValue({})) == 0
      && one.all(key, key in ['image', 'imagePullPolicy', 'name', 'resources', 'securityContext', 'terminationMessagePath', 'terminationMessagePolicy'])
      && one.securityContext.all(key, key in ['allowPrivilegeEscalation', 'capabilities', 'runAsNonRoot', 'seccompProfile'])
      && !has(one.securityContext.capabilities.add))
    message: a keeper may only run the pause image, without a command, requests or privileges
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-plan-keeper
spec:
  policyName: bayplan-plan-keeper
  validationActions: [Deny]
