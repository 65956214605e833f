# Whoever may patch a pod can change its image, and so gain its rights.
#
# Allows only the annotation `bayplan.dev/woken-at` on the extender's own pod. A token that names no pod may set it on
# any pod of the account.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-extender
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(extender|scheduler)$')
  variables:
  - {name: new, expression: dyn(object)}  # untyped, so that fields of later Kubernetes versions are compared too
  - {name: old, expression: dyn(oldObject)}
  - name: pod  # empty for a token that was not made for a pod
    expression: request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'].orValue([''])[0]
  - {name: woken, expression: "'bayplan.dev/woken-at'"}
  # A mutating webhook may set labels and annotations. managedFields tell them from the caller's, as they are noted before it runs.
  - name: callers  # whoever changes a field becomes its only manager, unless unusable entries make the API server keep the old ones
    expression: >-
      variables.new.metadata.?managedFields.orValue([]).filter(one, one.?fieldsV1[?'f:metadata'][?'f:annotations'][?('f:' + variables.woken)].hasValue()
      && variables.new.metadata.?annotations[?variables.woken] != variables.old.metadata.?annotations[?variables.woken]
      && variables.new.metadata.?managedFields != variables.old.metadata.?managedFields)
  - name: onlyStamped
    expression: >-
      ['labels', 'annotations'].all(part, [variables.new, variables.old].all(side, dyn(side.metadata[?part].orValue({})).all(key,
      variables.new.metadata[?part][?key] == variables.old.metadata[?part][?key] || part == 'annotations' && key == variables.woken
      || variables.new.metadata[?part][?key].hasValue() && size(variables.callers) > 0
      && !variables.callers.exists(one, one.?fieldsV1[?'f:metadata'][?('f:' + part)][?('f:' + key)].hasValue()))))
  validations:
  - expression: >-
      request.userInfo.username == 'system:serviceaccount:' + request.namespace + ':' + oldObject.spec.?serviceAccountName.orValue('')
      && variables.pod in ['', request.name]
    message: Bayplan's extender may change only its own pod
    reason: Forbidden
  - expression: >-
      variables.new.spec == variables.old.spec
      && variables.onlyStamped
      && ['finalizers', 'ownerReferences', 'generateName'].all(key, variables.new.metadata[?key] == variables.old.metadata[?key])
    message: Bayplan's extender may change only the annotation bayplan.dev/woken-at
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-extender
spec:
  policyName: bayplan-extender
  validationActions: [Deny]
