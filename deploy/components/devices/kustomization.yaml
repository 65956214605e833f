# The rights to count DRA devices. Add it to the `components` of any layout whose plan.trigger is not off.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- rbac.yaml
