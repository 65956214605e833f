# The webhook that holds other people's evictions (docs/reference/drains.md). The policy needs drains.enabled: true.
# To be put into the `components` of any layout, with `surge`, `surge-extended` and `descheduler-deployment`.
# To remove it, run the commands of docs/setup/platforms.md#turn-drains-off-without-helm, and then
# `kubectl delete -k deploy/components/drains --ignore-not-found`. Apply your overlay and policy without drains.
# The webhook's selector leaves out only bayplan-system, kube-system and monitoring: patch in other protected namespaces.
# The manifests omit the Secret's data and the caBundle, which the webhook writes, so applying them again changes neither.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- crd.yaml
- holds-fence.yaml
- rbac.yaml
- page-rbac.yaml
- certificates-fence.yaml
- certificates-rbac.yaml
- certificates-secret.yaml
- deployment.yaml
- budget.yaml
- service.yaml
- flow-schema.yaml
- webhook-configuration.yaml
