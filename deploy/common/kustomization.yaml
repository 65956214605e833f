# What all layouts share; do not apply it alone, as it contains no extender.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
- pairs: {app.kubernetes.io/name: bayplan}
  includeTemplates: true
resources:
- namespace.yaml
- crds/evictionrecords.yaml
- crds/deschedulerreports.yaml
- crds/placementplans.yaml
- crds/planslots.yaml
- leases-fence.yaml
- events-fence.yaml
- extender-fence.yaml
- extender-rbac.yaml
- descheduler-rbac.yaml
- reach-fence.yaml
- descheduler-cronjob.yaml
- network-policies.yaml
- flow-schema.yaml
configMapGenerator:
- name: bayplan-policy
  namespace: bayplan-system
  files: [policy.yaml]  # a dry run. Replace it in an overlay of your own
generatorOptions:
  disableNameSuffixHash: true  # the services read a changed policy by themselves, without a restart
