# Only what differs from the preset. `bayplan policy check --effective policy.yaml` prints the whole policy.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended-v2
enforce: []  # a dry run; to act, build on an overlay recommended-v2*, which has the components and limits the rights
drains:
  enabled: false  # needs the component drains
plan:
  trigger: off  # needs the components devices and plan-autoscalers
steering:
  by: webhook
scope:
  schedulerNames: [default-scheduler, gke.io/optimize-utilization-scheduler]  # add any that honours preferred node affinity
