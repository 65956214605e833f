# Only what differs from the preset. `bayplan policy check --effective policy.yaml` prints the whole policy.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended-v2
enforce: []  # a dry run; list the namespaces whose pods may move
drains:
  enabled: false  # needs the component drains
eviction:
  surge: {enabled: false}  # needs the component surge
signals:
  source: none  # moves for load need the extender or the webhook
plan:
  trigger: off  # so do plans
scope:
  schedulerNames: [default-scheduler]
  enrolment: false
