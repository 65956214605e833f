# Gives new pods of ReplicaSets and StatefulSets in the namespaces of `enforce` to the second scheduler, while the
# descheduler keeps the Enrolment switched on.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: bayplan-enrolment
spec:
  failurePolicy: Ignore  # no pod is ever refused
  reinvocationPolicy: Never
  paramKind: {apiVersion: bayplan.dev/v1alpha1, kind: Enrolment}
  matchConstraints:
    namespaceSelector:
      matchExpressions:  # the chart derives these from the policy
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [bayplan-system, kube-system, monitoring]}
    objectSelector:
      matchExpressions:
      - {key: bayplan.dev/enroll, operator: NotIn, values: ["false"]}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
    # The descheduler tests this policy by a dry run of such an Event, and so needs no right to create pods.
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [events], resourceNames: [bayplan-enrolment-probe]}
  matchConditions:
  - name: switched-on
    expression: params.spec.enabled && !params.spec.stopped
  - name: namespace-allowed
    expression: >-
      !(request.namespace in params.spec.exclude)
      && (size(params.spec.include) == 0 || request.namespace in params.spec.include)
  - name: has-labels
    expression: has(object.metadata.labels)
  - name: can-be-recreated
    expression: >-
      request.kind.kind != 'Pod' || object.metadata.?ownerReferences.orValue([]).exists(owner,
      owner.?controller.orValue(false) && owner.apiVersion == 'apps/v1' && owner.kind in ['ReplicaSet', 'StatefulSet'])
  - name: left-to-the-default-scheduler
    expression: >-
      request.kind.kind != 'Pod' || (object.spec.schedulerName == 'default-scheduler' && !has(object.spec.nodeName))
  - name: not-system-critical
    expression: request.kind.kind != 'Pod' || object.spec.?priority.orValue(0) < 2000000000
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/metadata/labels/bayplan.dev~1enrolled", value: "true"}]
        + (request.kind.kind == 'Pod' ? [JSONPatch{op: "replace", path: "/spec/schedulerName", value: "bayplan-scheduler"}] : [])
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: bayplan-enrolment
spec:
  policyName: bayplan-enrolment
  paramRef: {name: enrolment, namespace: bayplan-system, parameterNotFoundAction: Allow}
