# ../recommended for Kubernetes 1.32 to 1.35, which cannot enrol a namespace by its label: workloads must set
# schedulerName: bayplan-scheduler. Set kube-scheduler's tag to your cluster's version (docs/reference/older-settings.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
components:
- ../../components/surge
configMapGenerator:
- name: bayplan-policy
  namespace: bayplan-system
  behavior: replace
  files: [policy.yaml]
generatorOptions:
  disableNameSuffixHash: true
