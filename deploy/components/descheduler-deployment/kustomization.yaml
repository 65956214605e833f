# The descheduler as a loop instead of a CronJob: it decides each `signals.step`, keeps watches, and can use
# metrics-server, which has no history. Add it to the `components` of any layout.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
  includeTemplates: true
resources:
- deployment.yaml
images:
- name: bayplan-descheduler
  newTag: 0.4.0
patches:
- target: {kind: CronJob, name: bayplan-descheduler}
  patch: |-
    $patch: delete
    apiVersion: batch/v1
    kind: CronJob
    metadata: {name: bayplan-descheduler, namespace: bayplan-system}
