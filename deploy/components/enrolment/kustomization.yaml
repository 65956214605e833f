# Gives the pods of the namespaces in `enforce` to bayplan-scheduler. To be put into the `components` of the
# layout base, with a policy that says scope.enrolment: true. Needs Kubernetes 1.36. Before removing it, run
# `bayplan enrolment stop`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- crd.yaml
- admission.yaml
- rbac.yaml
