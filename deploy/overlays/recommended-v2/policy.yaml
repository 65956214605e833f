# Only what differs from the preset. `bayplan policy check --effective policy.yaml` prints the whole policy.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended-v2
enforce: []  # where Bayplan acts, such as [shop, search] or ["*"]; it observes the rest. Keep each list on its line
drains:
  enabled: true
  enforce: []  # where else drains are held, such as ["*", kube-system]
signals:
  prometheus:
    url: http://prometheus.monitoring:9090
steering:
  by: webhook
scope:
  schedulerNames: [default-scheduler, gke.io/optimize-utilization-scheduler]  # add any that honours preferred node affinity
