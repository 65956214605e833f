# Layout "control-plane-host" with the preset recommended-v2 and all that it needs. It acts only where the policy's `enforce` says.
# docs/setup/platforms.md shows how to build on it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../control-plane-host
components:
- ../../components/descheduler-deployment
- ../../components/surge
- ../../components/recommended-v2
- ../../components/enforce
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
