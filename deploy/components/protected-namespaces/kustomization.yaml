# The API server keeps Bayplan out of the default eviction.protectedNamespaces. To be put into the `components` of any
# layout. For another list, copy the patch into your overlay.
# With Kustomize, this admission policy binds every Bayplan in the cluster. If you run several, narrow its
# `matchConditions`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: ValidatingAdmissionPolicy, name: bayplan-reach}
  patch: |-
    - {op: test, path: /spec/variables/1/name, value: protected}
    - {op: replace, path: /spec/variables/1/expression, value: '["bayplan-system","kube-system","monitoring"]'}
