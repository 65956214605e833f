# Has the API server show the webhook each new pod of a controller. Delete this object first: no pod is then changed.
# The webhook adds a secret path. It, or cert-manager, also adds the caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: zzz-bayplan-steering  # webhooks are called in the order of these names, and others add affinity only where there is none
  annotations: {admissions.enforcer/disabled: "true"}  # or AKS rewrites the selector, and the next apply conflicts
webhooks:
- name: pods.bayplan.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: bayplan-steering, namespace: bayplan-system, port: 443}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods, events], scope: Namespaced}
  matchPolicy: Exact  # or every Event of events.k8s.io would be converted, only to be left out below
  failurePolicy: Ignore
  timeoutSeconds: 2  # what each pod's creation loses while the webhook is cut off
  sideEffects: NoneOnDryRun
  reinvocationPolicy: Never
  namespaceSelector:
    matchExpressions:  # the chart derives these from the policy
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [bayplan-system, kube-system, monitoring]}
  objectSelector:
    matchExpressions:
    - {key: bayplan.dev/enroll, operator: NotIn, values: ["false"]}
  matchConditions:
  - name: no-event-but-the-probe  # by its dry run the descheduler tests the webhook, and so needs no right to create pods
    expression: request.kind.kind == 'Pod' || object.metadata.?name.orValue('') == 'bayplan-steering-probe'
  - name: could-be-a-replacement
    expression: >-
      request.kind.kind != 'Pod' || !has(object.spec.nodeName)
      && object.metadata.?ownerReferences.orValue([]).exists(owner, owner.?controller.orValue(false) && owner.kind != 'DaemonSet')
  - name: not-steered-yet  # a pod is steered only once
    expression: "!('bayplan.dev/steered-to' in object.metadata.?annotations.orValue({}))"
