# The extended fence for surges (docs/design/moves.md#the-admission-policy).
# To be put into `components` after `surge`, whose fence it replaces.
# Before removing it, run `bayplan pause` and `bayplan give-back`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- rbac.yaml
patches:
- path: fence.yaml
