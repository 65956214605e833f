# The rights that plan.waitForAutoscaler needs, which the preset recommended-v2 sets. They only read.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- rbac.yaml
