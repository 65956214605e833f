# Chart values for Azure Monitor's managed Prometheus. The managed identity needs the role Monitoring Data Reader on the
# workspace, and a federated credential for each of Bayplan's ServiceAccounts.
# Queries are billed by the samples that they read.
# `bayplan doctor` shows what Bayplan asks for; see "Managed Prometheus" in docs/setup/metrics-sources.md.
# If you collect only the default series, also pass azure-default-series.yaml, or no node is measured.
serviceAccount:
  annotations:
    azure.workload.identity/client-id: CLIENT-ID
podLabels:
  azure.workload.identity/use: "true"
policy:
  signals:
    prometheus:
      url: https://WORKSPACE.westeurope.prometheus.monitor.azure.com
      cloudAuth: azure
      selector: cluster="CLUSTER"  # a workspace may hold the series of several clusters
