# Working space of the component enforce. It never reaches the cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: bayplan-lists
  annotations: {config.kubernetes.io/local-config: "true"}
data:
  hint: "(policy.yaml: expected enforce and drains.enforce in square brackets, each on one line; see docs/setup/platforms.md#install-with-kustomize)"
  defaults: "enforce: none\n  enforce: []"
  blank: " "
  text: ""
  enforced: ""
  drained: ""
