# The rights that steering.gates needs, and their fence. To be put into the `components` of the layout webhook.
# The policy needs steering.gates: true. To remove it, apply your overlay and policy without gates, and then run:
#     kubectl delete -k deploy/components/steering-gates
#     bayplan give-back --only=gates
# After `helm rollback`, or with a tool that only renders the chart, run only the second command.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- fence.yaml
- reach.yaml
- rbac.yaml
