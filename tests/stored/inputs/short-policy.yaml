preset: recommended
signals:
  prometheus: {url: "http://prometheus.observability:9090"}
  resources: {io: null}
---
kind: PolicyPatch
scope: {schedulerNames: [default-scheduler], enrolment: false}
eviction: {mode: enforce}
