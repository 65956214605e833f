# Kubernetes' roles for a scheduler are wider than its work. A refusal here would keep pods Pending, so for the scheduler's own
# pods this lists what is forbidden, and a later kube-scheduler may write more. Binding passes: admission does not see its pod.
#
# Allows only a scheduler's changes to a pod's status, which exclude its phase, addresses, containers and readiness. On
# pods of `default-scheduler`, it allows only marking a preemption and clearing a nomination. A marked pod may be
# deleted, unless it is `system-node-critical`.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-scheduler-pods
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/status]}
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-scheduler$')
  variables:
  - {name: new, expression: dyn(object)}  # untyped, so that fields of later Kubernetes versions are compared too
  - {name: old, expression: dyn(oldObject)}
  - {name: deletes, expression: request.operation == 'DELETE'}
  - name: own  # you may have added profiles of any name
    expression: oldObject.spec.schedulerName != 'default-scheduler'
  - name: fields  # that change
    expression: >-
      (variables.new.status.map(key, key) + variables.old.status.map(key, key)).filter(key, variables.new.status[?key] != variables.old.status[?key])
  - {name: newConditions, expression: "variables.new.status.?conditions.orValue([])"}
  - {name: oldConditions, expression: "variables.old.status.?conditions.orValue([])"}
  - name: conditions  # that change
    expression: >-
      variables.newConditions.filter(one, !variables.oldConditions.exists(other, other == one)).map(one, one.type)
      + variables.oldConditions.filter(one, !variables.newConditions.exists(other, other == one)).map(one, one.type)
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
      !variables.deletes || (oldObject.spec.?priority.orValue(0) < 2000001000
      && variables.oldConditions.exists(one, one.type == 'DisruptionTarget' && one.?reason.orValue('') == 'PreemptionByScheduler'))
    message: Bayplan's scheduler may delete only pods that are marked as preempted and are not system-node-critical
    reason: Forbidden
  - expression: >-
      variables.deletes || variables.onlyStamped && ['finalizers', 'ownerReferences', 'generateName'].all(key,
      variables.new.metadata[?key] == variables.old.metadata[?key])
    message: Bayplan's scheduler may not change a pod's metadata
    reason: Forbidden
  - expression: >-
      variables.deletes || !variables.own || (
      !variables.fields.exists(key, key.matches('^(phase|reason|message|startTime|(pod|host)IPs?|.*[cC]ontainerStatuses|resourceClaimStatuses)$'))
      && !variables.conditions.exists(name, name in ['Ready', 'ContainersReady', 'Initialized', 'PodReadyToStartContainers']
      || oldObject.spec.?readinessGates.orValue([]).exists(gate, gate.conditionType == name && !(name in ['PodScheduled', 'DisruptionTarget']))))
    message: Bayplan's scheduler may not change a pod's phase, addresses, containers or readiness
    reason: Forbidden
  - expression: >-
      variables.deletes || variables.own || (variables.conditions.all(name, name == 'DisruptionTarget')
      && variables.fields.all(key, key == 'conditions' || (key == 'nominatedNodeName' && !has(variables.new.status.nominatedNodeName))))
    message: Bayplan's scheduler may only preempt a pod of the default scheduler, or clear its nomination
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-scheduler-pods
spec:
  policyName: bayplan-scheduler-pods
  validationActions: [Deny]
---
# Labels and annotations are free until a volume is bound, so that no mutating webhook that adds one keeps a pod Pending.
#
# Allows only binding a free volume, labelling and annotating an unbound PVC, changing a ResourceClaim's finalizers,
# labels and annotations, and creating or deleting the ResourceClaims of extended resources.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-scheduler-claims
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [persistentvolumes, persistentvolumeclaims]}
    - {apiGroups: [resource.k8s.io], apiVersions: ["*"], operations: [CREATE, UPDATE, DELETE], resources: [resourceclaims]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-scheduler$')
  variables:
  - {name: new, expression: dyn(object)}  # untyped, so that fields of later Kubernetes versions are compared too
  - {name: old, expression: dyn(oldObject)}
  - {name: devices, expression: request.resource.resource == 'resourceclaims'}
  - name: bound
    expression: variables.old.spec.?claimRef.?uid.orValue('') != '' || variables.old.spec.?volumeName.orValue('') != ''
  - {name: mark, expression: "'resource.kubernetes.io/extended-resource-claim'"}
  validations:
  - expression: >-
      variables.devices || (
      [variables.new, variables.old].all(side, side.spec.all(key,
      (key == 'claimRef' && !variables.bound) || variables.new.spec[?key] == variables.old.spec[?key]))
      && (['finalizers', 'ownerReferences'] + (variables.bound ? ['labels', 'annotations'] : [])).all(key,
      variables.new.metadata[?key] == variables.old.metadata[?key]))
    message: Bayplan's scheduler may only bind a free volume, or choose the node of an unbound claim
    reason: Forbidden
  - expression: >-
      !variables.devices || (request.operation == 'UPDATE'
      ? variables.new.metadata.?ownerReferences == variables.old.metadata.?ownerReferences
      && variables.new.metadata.?annotations[?variables.mark] == variables.old.metadata.?annotations[?variables.mark]
      : (request.operation == 'CREATE' ? variables.new : variables.old).metadata.?annotations[?variables.mark].hasValue())
    message: Bayplan's scheduler may create and delete only the ResourceClaims of extended resources
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-scheduler-claims
spec:
  policyName: bayplan-scheduler-claims
  validationActions: [Deny]
---
# What bayplan-leases does not look at.
#
# Allows only Leases of the second scheduler itself, and never that of the default scheduler.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-scheduler-leases
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [leases]}
    - {apiGroups: [coordination.k8s.io], apiVersions: ["*"], operations: [CREATE, UPDATE, DELETE], resources: [leasecandidates]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-scheduler$')
  validations:
  - expression: request.resource.resource == 'leases' && request.namespace != 'kube-node-lease'
    message: Bayplan's scheduler may not create a node's Lease, or take part in the control plane's elections
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-scheduler-leases
spec:
  policyName: bayplan-scheduler-leases
  validationActions: [Deny]
