# The layout "base" with the permissions that the preset needs. Its pods never run: local processes take their place.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../../deploy/base
components:
- ../../../deploy/components/enrolment
- ../../../deploy/components/surge
- ../../../deploy/components/surge-extended
- ../../../deploy/components/devices
- ../../../deploy/components/plan-autoscalers
