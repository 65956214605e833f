# Layout "control-plane host", for kubeadm: the cluster's own kube-scheduler asks an extender on 127.0.0.1 of its host.
# The scheduler's configuration is put on each control-plane host by hand: docs/setup/layouts.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
- pairs: {app.kubernetes.io/name: bayplan}
  includeTemplates: true
resources:
- ../../common
- extender.yaml
configMapGenerator:
- name: bayplan-policy
  namespace: bayplan-system
  behavior: replace
  files: [policy.yaml]
generatorOptions:
  disableNameSuffixHash: true
patches:
- target: {kind: Namespace, name: bayplan-system}
  patch: |-  # the host's network is a privilege
    - {op: replace, path: /metadata/labels/pod-security.kubernetes.io~1enforce, value: privileged}
    - {op: replace, path: /metadata/labels/pod-security.kubernetes.io~1warn, value: privileged}
images:
- name: bayplan-extender
  newTag: 0.4.0
- name: bayplan-descheduler
  newTag: 0.4.0
