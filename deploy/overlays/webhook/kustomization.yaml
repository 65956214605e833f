# Layout "webhook", for any cluster, managed ones too: no extender and no second scheduler. A mutating webhook sends the
# replacement of each moved pod to its checked node (docs/setup/layouts.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- ../../common
- rbac.yaml
- leases-fence.yaml
- certificates-fence.yaml
- certificates-rbac.yaml
- certificates-secret.yaml
- deployment.yaml
- service.yaml
- flow-schema.yaml
- webhook-configuration.yaml
components:
- ../../components/descheduler-deployment
- ../../components/surge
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
