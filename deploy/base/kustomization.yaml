# Layout "base", for any cluster, managed ones too: a second kube-scheduler with the extender as loopback sidecar.
# Applied directly, it observes, but holds the right to evict. The chart grants that only in the namespaces of `enforce`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
- pairs: {app.kubernetes.io/name: bayplan}
  includeTemplates: true
resources:
- ../common
- scheduler.yaml
- scheduler-fence.yaml
- scheduler-rbac.yaml
- scheduler-flow-schema.yaml
- delegated-authentication.yaml
configMapGenerator:
- name: bayplan-scheduler-configuration
  namespace: bayplan-system
  files: [config.yaml=scheduler-configuration.yaml]
images:
- name: registry.k8s.io/kube-scheduler
  newTag: v1.37.2  # set this to your cluster's version; README.md lists the tested versions
- name: bayplan-extender
  newTag: 0.4.0  # build it from deploy/images and set newName to your registry
- name: bayplan-descheduler
  newTag: 0.4.0
