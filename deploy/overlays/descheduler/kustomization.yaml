# The descheduler alone: no extender, no second scheduler and no Prometheus.
# A policy with eviction.surge also needs components/surge.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../common
images:
- name: bayplan-descheduler
  newTag: 0.4.0
configMapGenerator:
- name: bayplan-policy
  namespace: bayplan-system
  behavior: replace
  files: [policy.yaml]
generatorOptions:
  disableNameSuffixHash: true
patches:
- target: {name: bayplan-extender}  # its account, roles and fence
  patch: |-
    $patch: delete
    apiVersion: v1
    kind: Any
    metadata: {name: bayplan-extender}
- target: {kind: ClusterRole, name: bayplan-descheduler}
  patch: |-
    - {op: test, path: /rules/7/apiGroups, value: [metrics.k8s.io]}
    - {op: remove, path: /rules/7}
- target: {kind: Role, name: bayplan-descheduler}  # it may close a plan that another layout left open, but make none
  patch: |-
    - {op: test, path: /rules/2/resources, value: [placementplans]}
    - {op: replace, path: /rules/2/verbs, value: [get, list, patch]}
    - {op: test, path: /rules/3/resources, value: [planslots]}
    - {op: replace, path: /rules/3/verbs, value: [get, update]}
