# Chart values for Google Cloud Managed Service for Prometheus. The Google account needs roles/monitoring.viewer, and
# Bayplan's ServiceAccounts need roles/iam.workloadIdentityUser on it.
# Queries are billed by the series that they return, which recording rules do not reduce.
# `bayplan doctor` shows what Bayplan asks for; see "Managed Prometheus" in docs/setup/metrics-sources.md.
# If you collect only the default series, also pass google-default-series.yaml, or no node is measured.
serviceAccount:
  annotations:
    iam.gke.io/gcp-service-account: ACCOUNT@PROJECT.iam.gserviceaccount.com
networkPolicy:
  extraEgressPorts:  # GKE's metadata server, with and without Dataplane V2
  - {port: 80, protocol: TCP}
  - {port: 988, protocol: TCP}
policy:
  signals:
    prometheus:
      url: https://monitoring.googleapis.com/v1/projects/PROJECT/location/global/prometheus
      cloudAuth: google
      selector: cluster="CLUSTER"  # a project holds the series of all its clusters
