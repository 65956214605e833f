# Has the API server ask the webhook about evictions. Delete this object first: every eviction then passes at once.
# The webhook adds a secret path. It, or cert-manager, also adds the caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: bayplan-drains
  annotations: {admissions.enforcer/disabled: "true"}  # or AKS rewrites the selector, and the next apply conflicts
webhooks:
- name: evictions.bayplan.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: bayplan-webhook, namespace: bayplan-system, port: 443}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction], scope: Namespaced}
  failurePolicy: Ignore
  timeoutSeconds: 3  # what each eviction loses while the webhook is cut off
  sideEffects: NoneOnDryRun
  namespaceSelector:  # the chart derives it from the policy
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [bayplan-system, kube-system, monitoring]}
  matchConditions:
  - name: not-by-bayplan  # its calls time out after 2 s
    expression: "!request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(descheduler|give-back|reattach)$')"
