# Where Bayplan may act.
# The other admission policies limit the shape of a write. Each component binds this one to the writes that it grants.
# The policy's ConfigMap cannot be its parameter: an API server stops following those once a binding is deleted (kubernetes#130887).
#
# Allows only rollbacks outside the namespaces of `enforce`, and in protected namespaces. In a namespace that is only in
# `drains.enforce`, Bayplan may also start a replacement and evict, to finish a drain's move. Tainting a node needs at
# least one entry in `enforce`.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-reach
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction]}
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods, pods/status, nodes]}
    - {apiGroups: [batch], apiVersions: [v1], operations: [CREATE], resources: [jobs]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|steering|extender)$')
  - name: not-waking  # the extender also annotates its own pod, which extender-admission-policy.yaml judges
    expression: >-
      request.?subResource.orValue('') == 'status'
      || request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|steering)$')
  variables:
  # The chart sets these five from the policy. `bayplan doctor` reads them.
  - {name: observing, expression: "false"}
  - {name: protected, expression: "[]"}
  - {name: enforced, expression: '["*"]'}  # the policy's enforce
  - {name: drained, expression: "[]"}  # its drains.enforce
  - {name: left, expression: "[]"}  # namespaces that were on these lists, and may have a move left
  - {name: account, expression: "request.userInfo.username.split(':')"}
  - {name: target, expression: "request.?subResource.orValue('') == '' ? request.resource.resource : request.subResource"}
  - {name: new, expression: dyn(object)}
  - {name: old, expression: dyn(oldObject)}
  - {name: labels, expression: "variables.new.metadata.?labels.orValue({})"}
  - {name: oldLabels, expression: "variables.old.metadata.?labels.orValue({})"}
  - name: marks
    expression: "['bayplan.dev/detached', 'pod-template-hash.bayplan.dev/detached', 'rollouts-pod-template-hash.bayplan.dev/detached']"
  - name: givesBack
    expression: >-
      variables.marks.exists(mark, mark in variables.oldLabels)
      && variables.oldLabels.all(key, key in variables.marks || key in variables.labels)
  - name: liftsGate
    expression: size(variables.new.spec.?schedulingGates.orValue([])) < size(variables.old.spec.?schedulingGates.orValue([]))
  - name: withdraws
    expression: variables.target == 'status' && !has(variables.new.status.nominatedNodeName)
  - name: undoes
    expression: >-
      variables.target == 'pods' ? variables.givesBack || variables.liftsGate :
      variables.target == 'nodes' ? variables.new.?spec.?taints.orValue([]).all(taint,
      taint.key != 'status-taint.cluster-autoscaler.kubernetes.io/bayplan') :
      variables.withdraws && 'bayplan.dev/steered-to' in variables.old.metadata.?annotations.orValue({})
  - name: mayUndo  # nothing on the pod shows that it is a surge's replacement, or that a plan has nominated its node
    expression: >-
      variables.withdraws || variables.target == 'pods' && variables.labels == variables.oldLabels
      && variables.new.metadata.?annotations[?'controller.kubernetes.io/pod-deletion-cost'].orValue('') == '-2147483648'
  - name: places  # the entries of a list that stand for a pod's namespace
    expression: "request.namespace in variables.protected ? [request.namespace] : [request.namespace, '*']"
  - name: servesDrain  # an Eviction does not show whether its pod is being drained
    expression: variables.target in ['pods', 'eviction'] && variables.places.exists(place, place in variables.drained)
  - name: endsMove
    expression: variables.mayUndo && variables.places.exists(place, place in variables.left)
  validations:
  - expression: >-
      request.resource.resource != 'pods' || variables.undoes
      || request.namespace != variables.account[2]
      && (!(request.namespace in variables.protected) || variables.servesDrain || variables.endsMove)
    messageExpression: "'Bayplan may only undo its own changes in the protected namespace ' + request.namespace"
    reason: Forbidden
  - expression: >-
      variables.observing || variables.undoes || (request.resource.resource != 'pods' ? size(variables.enforced) > 0 :
      variables.places.exists(place, place in variables.enforced) || variables.servesDrain || variables.endsMove)
    message: Bayplan may only undo its own changes outside the list enforce
    reason: Forbidden
  - expression: "!variables.observing || variables.undoes || variables.endsMove"
    message: Bayplan is installed to observe, so it may only undo its own changes
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-reach
spec:
  policyName: bayplan-reach
  validationActions: [Deny]
  matchResources:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction]}
