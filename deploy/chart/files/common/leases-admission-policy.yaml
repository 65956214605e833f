# RBAC cannot limit a create to a name, nor any right to a prefix. This keeps each service from beginning or ending a pause,
# taking another's leadership, and feigning another's heartbeat.
#
# Allows only a service's own leader election, and the heartbeat of the caller's pod. No service can begin or end a
# pause.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-leases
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
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|extender|scheduler)$')
  variables:
  - {name: name, expression: "(request.operation == 'DELETE' ? oldObject : object).metadata.name"}
  - name: pod  # empty for a token that was not made for a pod
    expression: request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'].orValue([''])[0]
  - {name: account, expression: "request.userInfo.username.split(':')"}
  - name: heartbeat
    expression: >-
      request.namespace == variables.account[2] && !variables.account[3].contains('bayplan-descheduler')
      && variables.name.startsWith('bayplan-extender-') && (variables.pod == '' || variables.name == 'bayplan-extender-' + variables.pod)
  - name: election  # whichever Lease its Role names. Kubernetes' role for schedulers names the default scheduler's too
    expression: >-
      request.operation != 'DELETE' && !(variables.name in ['kube-scheduler', 'bayplan-pause'])
      && authorizer.group('coordination.k8s.io').resource('leases').namespace(request.namespace).name(variables.name).check('update').allowed()
  validations:
  - expression: variables.heartbeat || variables.election
    message: Bayplan's services may write only their own Leases
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-leases
spec:
  policyName: bayplan-leases
  validationActions: [Deny]
