# Layout "base" with the descheduler as a loop. For another layout put the component into an overlay of your own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
components:
- ../../components/descheduler-deployment
images:
- name: bayplan-descheduler
  newTag: 0.3.0
