# The rights to count DRA devices. Add it to the `components` of any layout whose policy has `devices` in plan.alsoFor,
# as the preset recommended-v2 does.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- rbac.yaml
