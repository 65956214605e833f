# Lets the extender write status.nominatedNodeName, so that a replacement reaches a node that kube-scheduler's sample lacks.
# It is for the layouts control-plane-host and service, above 100 nodes. The component enforce limits it to that list.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- fence.yaml
- reach.yaml
- rbac.yaml
