# RBAC cannot limit a patch to some fields.
#
# Allows only detaching a pod from its ReplicaSet, re-attaching it, and removing Bayplan's scheduling gate. This is the
# basic form.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-surge
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}
  matchConditions:
  - name: by-bayplan  # in any namespace, because Kustomize would not rewrite one here
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:.*bayplan-(descheduler|give-back).*$')
  - name: not-just-lifting-the-gate  # which steering.gates puts on a replacement
    expression: >-
      !(request.operation == 'UPDATE'
      && oldObject.spec.?schedulingGates.orValue([]).exists(gate, gate.name == 'bayplan.dev/steering')
      && object.spec.?schedulingGates.orValue([]) == oldObject.spec.schedulingGates.filter(gate, gate.name != 'bayplan.dev/steering')
      && [dyn(object), dyn(oldObject)].all(side, side.spec.all(key,
      key == 'schedulingGates' || dyn(object).spec[?key] == dyn(oldObject).spec[?key]))
      && ['labels', 'annotations', 'finalizers', 'ownerReferences', 'generateName'].all(key,
      dyn(object).metadata[?key] == dyn(oldObject).metadata[?key]))
  variables:
  - {name: labels, expression: "object.metadata.?labels.orValue({})"}
  - {name: oldLabels, expression: "oldObject.metadata.?labels.orValue({})"}
  - {name: annotations, expression: "object.metadata.?annotations.orValue({})"}
  - {name: oldAnnotations, expression: "oldObject.metadata.?annotations.orValue({})"}
  - {name: owners, expression: "object.metadata.?ownerReferences.orValue([])"}
  - {name: oldOwners, expression: "oldObject.metadata.?ownerReferences.orValue([])"}
  - name: detaches
    expression: >-
      'pod-template-hash' in variables.oldLabels && !('pod-template-hash' in variables.labels)
      && variables.labels[?'bayplan.dev/detached'] == variables.oldLabels[?'pod-template-hash']
      && variables.oldOwners.exists(old, old.kind == 'ReplicaSet' && old.?controller.orValue(false))
  - name: givesBack
    expression: >-
      'bayplan.dev/detached' in variables.oldLabels && !('bayplan.dev/detached' in variables.labels)
      && variables.labels[?'pod-template-hash'] == variables.oldLabels[?'bayplan.dev/detached']
  validations:
  - expression: >-
      object.spec == oldObject.spec
      && object.metadata.?finalizers == oldObject.metadata.?finalizers
      && object.metadata.?generateName == oldObject.metadata.?generateName
    message: Bayplan may not change a pod's spec, finalizers or generateName
    reason: Forbidden
  - expression: >-
      [variables.labels, variables.oldLabels].all(side, side.all(key,
        key in ['pod-template-hash', 'bayplan.dev/detached'] || variables.labels[?key] == variables.oldLabels[?key]))
    message: Bayplan may change only the labels pod-template-hash and bayplan.dev/detached
    reason: Forbidden
  - expression: >-
      [variables.annotations, variables.oldAnnotations].all(side, side.all(key,
        key in ['bayplan.dev/move', 'bayplan.dev/move-deadline']
        || variables.annotations[?key] == variables.oldAnnotations[?key]))
    message: Bayplan may change only the annotations bayplan.dev/move and bayplan.dev/move-deadline
    reason: Forbidden
  - expression: variables.detaches || variables.givesBack
    message: Bayplan may only move the hash of a ReplicaSet's pod to the label bayplan.dev/detached, and back
    reason: Forbidden
  - expression: >-
      !variables.detaches ? variables.owners == variables.oldOwners :
      size(variables.owners) == size(variables.oldOwners) && variables.oldOwners.all(old, variables.owners.exists(new,
        !old.?controller.orValue(false) ? new == old :
        !new.?controller.orValue(false) && new.uid == old.uid && new.name == old.name && new.kind == old.kind
        && new.apiVersion == old.apiVersion && new.?blockOwnerDeletion == old.?blockOwnerDeletion))
    message: Bayplan may change a pod's owners only by clearing the controller flag as it detaches the pod
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-surge
spec:
  policyName: bayplan-surge
  validationActions: [Deny]
