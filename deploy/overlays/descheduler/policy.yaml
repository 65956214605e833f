# Only what differs from the preset. `bayplan policy check --effective policy.yaml` prints the whole policy.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: standalone
eviction:
  mode: observe  # decide and record everything, evict nothing; review the records, then set enforce
