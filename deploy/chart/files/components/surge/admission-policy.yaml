# It treats an Argo Rollout like a Deployment. The mark of a detached pod is a label that Cilium ignores.
#
# Allows only detaching a pod from its ReplicaSet, re-attaching it, deleting a detached pod whose ReplicaSet is gone, and
# removing Bayplan's scheduling gate. With these come four changes: making the Deployment or Rollout a detached pod's
# controller, the lowest deletion cost, a `karpenter.sh/do-not-disrupt` that expires, and a mark for Cluster Autoscaler.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-surge
  annotations: {bayplan.dev/fence: extended}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE, DELETE], resources: [pods]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|give-back|reattach)$')
  - name: not-just-lifting-the-gate  # which steering.gates puts on a replacement
    expression: >-
      !(request.operation == 'UPDATE'
      && oldObject.spec.?schedulingGates.orValue([]).exists(gate, gate.name == 'bayplan.dev/steering')
      && object.spec.?schedulingGates.orValue([]) == oldObject.spec.schedulingGates.filter(gate, gate.name != 'bayplan.dev/steering')
      && [dyn(object), dyn(oldObject)].all(side, side.spec.all(key,
      key == 'schedulingGates' || dyn(object).spec[?key] == dyn(oldObject).spec[?key]))
      && ['labels', 'annotations', 'finalizers', 'ownerReferences', 'generateName'].all(key,
      dyn(object).metadata[?key] == dyn(oldObject).metadata[?key]))
  - name: not-for-enrolment  # which deletes the pods that wait for a dead scheduler
    expression: >-
      request.operation != 'DELETE' || has(oldObject.spec.nodeName) || oldObject.spec.schedulerName != 'bayplan-scheduler'
      || !('bayplan.dev/enrolled' in oldObject.metadata.?labels.orValue({}))
  - name: not-an-orphan  # which Kubernetes would have deleted with its ReplicaSet
    expression: >-
      request.operation != 'DELETE'
      || oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == 'ReplicaSet')
      || !['pod-template-hash.bayplan.dev/detached', 'rollouts-pod-template-hash.bayplan.dev/detached'].exists(mark,
      mark in oldObject.metadata.?labels.orValue({}))
  variables:
  - {name: labels, expression: "object.metadata.?labels.orValue({})"}
  - {name: oldLabels, expression: "oldObject.metadata.?labels.orValue({})"}
  - {name: annotations, expression: "object.metadata.?annotations.orValue({})"}
  - {name: oldAnnotations, expression: "oldObject.metadata.?annotations.orValue({})"}
  - {name: owners, expression: "object.metadata.?ownerReferences.orValue([])"}
  - {name: oldOwners, expression: "oldObject.metadata.?ownerReferences.orValue([])"}
  - name: ofRollout
    expression: >-
      !['pod-template-hash', 'pod-template-hash.bayplan.dev/detached', 'bayplan.dev/detached'].exists(key, key in variables.oldLabels)
  - {name: workload, expression: "variables.ofRollout ? ['argoproj.io/v1alpha1', 'Rollout'] : ['apps/v1', 'Deployment']"}
  - {name: hash, expression: "variables.ofRollout ? 'rollouts-pod-template-hash' : 'pod-template-hash'"}
  - name: marks
    expression: >-
      variables.ofRollout ? ['rollouts-pod-template-hash.bayplan.dev/detached'] :
      ['pod-template-hash.bayplan.dev/detached', 'bayplan.dev/detached']
  - name: replicaSets
    expression: variables.oldOwners.filter(old, old.kind == 'ReplicaSet' && old.?controller.orValue(false))
  - name: detaches
    expression: >-
      variables.hash in variables.oldLabels && !(variables.hash in variables.labels) && size(variables.replicaSets) == 1
      && variables.marks.exists_one(mark, mark in variables.labels)
      && variables.marks.exists(mark, variables.labels[?mark] == variables.oldLabels[?variables.hash])
  - name: givesBack
    expression: >-
      !variables.marks.exists(mark, mark in variables.labels) && variables.marks.exists(mark,
        mark in variables.oldLabels && variables.labels[?variables.hash] == variables.oldLabels[?mark])
  - name: cheapens  # a replacement that cannot be evicted
    expression: >-
      variables.labels == variables.oldLabels && size(variables.replicaSets) == 1
      && variables.annotations[?'controller.kubernetes.io/pod-deletion-cost'].orValue('') == '-2147483648'
  - name: ownVeto  # an owner's veto has another form, and cannot be changed
    expression: >-
      (variables.detaches || variables.givesBack)
      && !('karpenter.sh/do-not-disrupt' in (variables.detaches ? variables.oldAnnotations : variables.annotations))
      && (variables.detaches ? variables.annotations : variables.oldAnnotations)[?'karpenter.sh/do-not-disrupt']
        .orValue('').matches('^[0-9]+s0ns$')
  - {name: uncounted, expression: "['cluster-autoscaler.kubernetes.io/daemonset-pod', 'bayplan.dev/uncounted']"}
  - name: ownUncounted  # the second annotation tells the first from an owner's
    expression: >-
      variables.detaches ?
        variables.uncounted.all(key, !(key in variables.oldAnnotations) && variables.annotations[?key].orValue('') == 'true') :
      variables.givesBack && variables.uncounted[1] in variables.oldAnnotations
        && variables.uncounted.all(key, !(key in variables.annotations))
  - name: standIns  # a Deployment names its ReplicaSets after itself and the hash
    expression: >-
      variables.owners.filter(new, new.?controller.orValue(false) && [new.apiVersion, new.kind] == variables.workload
        && !has(new.blockOwnerDeletion) && variables.replicaSets.exists(set, set.name ==
          new.name + '-' + variables.labels[?variables.marks[0]].orValue('')))
  validations:
  - expression: request.operation != 'DELETE'
    message: Bayplan may not delete this pod
    reason: Forbidden
  - expression: >-
      object.spec == oldObject.spec
      && object.metadata.?finalizers == oldObject.metadata.?finalizers
      && object.metadata.?generateName == oldObject.metadata.?generateName
    message: Bayplan may not change a pod's spec, finalizers or generateName
    reason: Forbidden
  - expression: >-
      [variables.labels, variables.oldLabels].all(side, side.all(key,
        key == variables.hash || key in variables.marks || variables.labels[?key] == variables.oldLabels[?key]))
    message: Bayplan may change only the labels pod-template-hash and its own marks
    reason: Forbidden
  - expression: >-
      [variables.annotations, variables.oldAnnotations].all(side, side.all(key,
        key in (variables.cheapens ? ['controller.kubernetes.io/pod-deletion-cost'] : ['bayplan.dev/move', 'bayplan.dev/move-deadline'])
        || key == 'karpenter.sh/do-not-disrupt' && variables.ownVeto
        || key in variables.uncounted && variables.ownUncounted
        || variables.annotations[?key] == variables.oldAnnotations[?key]))
    message: Bayplan may change only the annotations bayplan.dev/move and bayplan.dev/move-deadline, or set the lowest deletion cost
    reason: Forbidden
  - expression: variables.detaches || variables.givesBack || variables.cheapens
    message: Bayplan may only move the hash of a ReplicaSet's pod to its own mark, and back
    reason: Forbidden
  - expression: >-
      variables.detaches ?
        size(variables.owners) == size(variables.oldOwners) + size(variables.standIns)
        && variables.oldOwners.all(old, variables.owners.exists(new,
          !old.?controller.orValue(false) ? new == old :
          !new.?controller.orValue(false) && new.uid == old.uid && new.name == old.name && new.kind == old.kind
          && new.apiVersion == old.apiVersion && new.?blockOwnerDeletion == old.?blockOwnerDeletion)) :
      variables.givesBack && variables.marks[0] in variables.oldLabels ?
        variables.owners == variables.oldOwners.filter(old, !old.?controller.orValue(false)) :
      variables.owners == variables.oldOwners
    message: Bayplan may change a pod's owners only by passing control from its ReplicaSet to its Deployment while it is detached
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-surge
spec:
  policyName: bayplan-surge
  validationActions: [Deny]
