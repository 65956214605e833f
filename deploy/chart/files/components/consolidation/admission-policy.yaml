# RBAC cannot limit a patch to some fields.
#
# Allows only Bayplan's own `NoSchedule` taint and annotations on a node.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-consolidation
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|open-nodes)$')
  variables:
  - {name: key, expression: "'status-taint.cluster-autoscaler.kubernetes.io/bayplan'"}
  - {name: taints, expression: "object.?spec.?taints.orValue([])"}
  - {name: oldTaints, expression: "oldObject.?spec.?taints.orValue([])"}
  - {name: annotations, expression: "object.metadata.?annotations.orValue({})"}
  - {name: oldAnnotations, expression: "oldObject.metadata.?annotations.orValue({})"}
  validations:
  - expression: >-
      variables.taints.filter(taint, taint.key != variables.key)
      == variables.oldTaints.filter(taint, taint.key != variables.key)
      && variables.taints.all(taint, taint.key != variables.key || taint.effect == 'NoSchedule')
    message: Bayplan may change only its own taint, whose effect must be NoSchedule
    reason: Forbidden
  - expression: >-
      [variables.annotations, variables.oldAnnotations].all(side, side.all(key,
        key in ['bayplan.dev/closed-by', 'bayplan.dev/closed-until', 'bayplan.dev/opened-at', 'bayplan.dev/opened-because']
        || variables.annotations[?key] == variables.oldAnnotations[?key]))
    message: Bayplan may change only its own annotations of a node
    reason: Forbidden
  - expression: >-
      object.metadata.?labels == oldObject.metadata.?labels
      && object.metadata.?finalizers == oldObject.metadata.?finalizers
      && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences
      && object.metadata.?generateName == oldObject.metadata.?generateName
    message: Bayplan may not change a node's labels, finalizers, owners or generateName
    reason: Forbidden
  - expression: >-  # by field name, so that fields of later versions are covered
      [dyn(object.spec), dyn(oldObject.spec)].all(side, side.all(field, field == 'taints' ||
        field in dyn(object.spec) && field in dyn(oldObject.spec) && dyn(object.spec)[field] == dyn(oldObject.spec)[field]))
    message: Bayplan may not cordon a node, or change anything in its spec but taints
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-consolidation
spec:
  policyName: bayplan-consolidation
  validationActions: [Deny]
