# The extended fence for surges (docs/setup/which-pods-move.md#deployments-and-single-replicas-the-new-pod-starts-first). To be put into `components` after `surge`, whose fence it replaces.
# Before removing it, run `bayplan pause` and `bayplan give-back`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- rbac.yaml
patches:
- path: fence.yaml
