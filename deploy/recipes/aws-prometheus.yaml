# Chart values for Amazon Managed Service for Prometheus. The role needs aps:QueryMetrics, and must trust Bayplan's
# ServiceAccounts. With EKS Pod Identity, drop the annotation and open port 80 in networkPolicy.extraEgressPorts.
# Queries are billed by the samples that they read.
# `bayplan doctor` shows what Bayplan asks for; see "Managed Prometheus" in docs/setup/metrics-sources.md.
serviceAccount:
  annotations:
    eks.amazonaws.com/role-arn: arn:aws:iam::ACCOUNT:role/ROLE
policy:
  signals:
    prometheus:
      url: https://aps-workspaces.eu-west-1.amazonaws.com/workspaces/WORKSPACE
      cloudAuth: aws
