# A write to pods/status can change a pod's labels and conditions too.
#
# Allows only a change of `nominatedNodeName`, on a pod that has no node.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-extender-nominate
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/status]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-extender$')
  variables:  # untyped, so that fields of later Kubernetes versions are compared too
  - {name: new, expression: dyn(object)}
  - {name: old, expression: dyn(oldObject)}
  # A mutating webhook may set labels and annotations. managedFields tell them from the caller's, as they are noted before it runs.
  - name: callers  # beyond ten entries, the API server merges some into ancient-changes
    expression: variables.new.metadata.managedFields.filter(one, one.?subresource.orValue('') == 'status' || one.?manager.orValue('') == 'ancient-changes')
  - name: onlyStamped
    expression: >-
      ['labels', 'annotations'].all(part, [variables.new, variables.old].all(side, dyn(side.metadata[?part].orValue({})).all(key,
      variables.new.metadata[?part][?key] == variables.old.metadata[?part][?key]
      || variables.new.metadata[?part][?key].hasValue() && has(variables.new.metadata.managedFields)
      && !variables.callers.exists(one, one.?fieldsV1[?'f:metadata'][?('f:' + part)][?('f:' + key)].hasValue()))))
  validations:
  - expression: >-
      [variables.new, variables.old].all(side,
      side.status.all(key, key == 'nominatedNodeName' || variables.new.status[?key] == variables.old.status[?key]))
      && variables.onlyStamped && ['finalizers', 'ownerReferences', 'generateName'].all(key,
      variables.new.metadata[?key] == variables.old.metadata[?key])
    message: Bayplan may change only nominatedNodeName in a pod's status
    reason: Forbidden
  - expression: "!has(variables.old.spec.nodeName)"
    message: Bayplan may nominate a node only for a pod that has none
    reason: Invalid  # the pod may just have been bound, and Forbidden would tell the extender that it lacks the right
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-extender-nominate
spec:
  policyName: bayplan-extender-nominate
  validationActions: [Deny]
