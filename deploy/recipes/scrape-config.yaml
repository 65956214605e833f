# Scrapes Bayplan's own metrics without the Prometheus Operator: add this job to your prometheus.yml.
# For the alerts, use the `spec` of deploy/chart/files/monitoring/prometheus-rule.yaml as a rule file.
# The port `admin` is 8889, or 8080 on the webhooks. In the layout control-plane-host, the extender has it on 127.0.0.1,
# so an agent on the host must scrape it. CronJob runs are not scraped; the extender exports their totals.
scrape_configs:
- job_name: bayplan
  kubernetes_sd_configs:
  - {role: pod, namespaces: {names: [bayplan-system]}}
  relabel_configs:
  - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: admin, action: keep}
  - {source_labels: [__meta_kubernetes_pod_name], target_label: pod}
  - {source_labels: [__meta_kubernetes_pod_container_name], target_label: container}
