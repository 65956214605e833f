# What the overlays recommended-v2* share: all that the preset needs, behind a fence whose lists are empty.
# The component enforce writes the policy's lists between the triple quotes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- lists.yaml
components:
- ../surge-extended
- ../drains
- ../devices
- ../plan-autoscalers
- ../page
- ../protected-namespaces
patches:
- target: {kind: ValidatingAdmissionPolicy, name: bayplan-reach}
  patch: |-
    - {op: test, path: /spec/variables/3/name, value: enforced}
    - {op: replace, path: /spec/variables/3/expression, value: "r''' '''.findAll('[-_.*A-Za-z0-9]+')"}
    - {op: test, path: /spec/variables/4/name, value: drained}
    - {op: replace, path: /spec/variables/4/expression, value: "r''' '''.findAll('[-_.*A-Za-z0-9]+')"}
- target: {kind: ValidatingWebhookConfiguration, name: bayplan-drains}
  patch: |-  # a condition, because Kustomize cannot turn text into a selector's list
    - {op: replace, path: /webhooks/0/namespaceSelector/matchExpressions/0/values, value: [bayplan-system]}
    - op: add
      path: /webhooks/0/matchConditions/-
      value:
        name: named-if-protected
        expression: "!(request.namespace in ['kube-system', 'monitoring']) || request.namespace in r''' '''.findAll('[-_.*A-Za-z0-9]+')"
- target: {kind: MutatingWebhookConfiguration, name: zzz-bayplan-steering}
  patch: |-
    - op: add
      path: /webhooks/0/matchConditions/-
      value:
        name: listed
        expression: "r''' '''.findAll('[-_.*A-Za-z0-9]+').exists(name, name in ['*', request.namespace])"
