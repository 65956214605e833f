# Part of the overlay recommended-v2: the steering webhook goes by the list that the component enforce fills in, not by a label.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: MutatingWebhookConfiguration, name: zzz-bayplan-steering}
  patch: |-
    - {op: remove, path: /webhooks/0/namespaceSelector/matchLabels}
    - op: add
      path: /webhooks/0/matchConditions/-
      value:
        name: listed
        expression: "r''' '''.findAll('[-_.*A-Za-z0-9]+').exists(name, name in ['*', request.namespace])"
