# Layout "service": the cluster's own kube-scheduler calls the extender through a Service with a fixed ClusterIP, over TLS
# with client certificates. The secret bayplan-extender-tls and the scheduler's files are made by hand: docs/setup/layouts.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
- pairs: {app.kubernetes.io/name: bayplan}
  includeTemplates: true
resources:
- ../../common
- extender.yaml
- service.yaml
configMapGenerator:
- name: bayplan-policy
  namespace: bayplan-system
  behavior: replace
  files: [policy.yaml]
generatorOptions:
  disableNameSuffixHash: true
images:
- name: bayplan-extender
  newTag: 0.4.0
- name: bayplan-descheduler
  newTag: 0.4.0
