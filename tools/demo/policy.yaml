# What `make demo-cluster` changes in the preset. Do not copy these times: with them, a short load spike moves
# pods.
signals:
  step: 2s  # two scrapes of the demo's Prometheus
  calmStep: 0s
  resources:
    cpu: {rateWindow: 10s}
    memory: {rateWindow: 10s}
slos:
- name: frontend-p99
  selector: {matchLabels: {app: frontend}}
  indicator: max by (namespace, pod) (http_request_duration_seconds{quantile="0.99"})
  age: time() - max by (namespace, pod) (timestamp(http_request_duration_seconds{quantile="0.99"}))
  atMost: 250ms
  window: 6s
rules:
  objectives: {enabled: false}  # it waits for minutes of evidence; soft-slo acts within seconds
  evenOut: {enabled: false}  # its moves would blur the story
buoyancy:
  descheduleAfter: 6s
eviction:
  minPodAge: 0s  # all pods are younger than the preset's 5m
  readyFor: 5s
plan:
  trigger: "off"
drains:
  enabled: false  # the demo starts no webhook
