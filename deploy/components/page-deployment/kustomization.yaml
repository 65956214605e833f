# The live page (docs/operate/watch-and-stop.md#open-the-web-ui) for the layout webhook, which has no extender to serve it. To be put into `components` with `page`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- rbac.yaml
- deployment.yaml
