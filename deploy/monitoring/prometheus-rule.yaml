# docs/troubleshooting.md says what to do when one fires.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: bayplan
  namespace: bayplan-system
spec:
  groups:
  - name: bayplan
    rules:
    - alert: BayplanGone
      annotations: {summary: "no extender is scraped: the others are silent then"}
      labels: {severity: warning}
      expr: absent(bayplan_extender_policy)
      for: 10m
    - alert: BayplanExtenderFailsOpen
      annotations: {summary: "pods are placed as if Bayplan were not there"}
      labels: {severity: warning}
      expr: rate(bayplan_extender_failed_open_total[10m]) > 0
      for: 10m
    - alert: BayplanExtenderSlow
      annotations: {summary: "kube-scheduler gives up after its httpTimeout"}
      labels: {severity: warning}
      expr: histogram_quantile(0.99, sum by (le) (rate(bayplan_extender_request_seconds_bucket[10m]))) > 0.1
      for: 10m
    - alert: BayplanSignalsMissing
      annotations: {summary: "a fifth of the nodes or more is not measured: nobody is evicted for contention"}
      labels: {severity: warning}
      expr: sum by (resource) (bayplan_extender_signal_nodes{state!="fresh"}) > 0.2 * sum by (resource) (bayplan_extender_signal_nodes)
      for: 15m
    - alert: BayplanPolicyRejected
      annotations: {summary: "nothing is evicted, and the extender keeps the old policy; /readyz has the error"}
      labels: {severity: warning}
      expr: increase(bayplan_extender_policies_total{result="rejected"}[1h]) > 0
    - alert: BayplanPoliciesDiffer
      annotations: {summary: "two versions of the policy are in force for longer than a rollout takes"}
      labels: {severity: warning}
      expr: count(count by (hash) (bayplan_extender_policy == 1)) > 1
      for: 15m
    - alert: BayplanNoCycle
      annotations: {summary: "loop or CronJob: the report's total stands still, or there never was one"}
      labels: {severity: warning}
      expr: >-
        increase(bayplan_descheduler_total{what="cycles"}[30m]) == 0
        or absent(bayplan_descheduler_total{what="cycles"}) and on() bayplan_extender_policy
      for: 15m
    - alert: BayplanDeschedulerUnhealthy
      annotations: {summary: "neither acting, observing nor paused; `kubectl get deschedulerreport` has state and cause"}
      labels: {severity: warning}
      expr: max(bayplan_descheduler_state{state!~"acting|observing|paused"}) == 1
      for: 15m
    - alert: BayplanEvictionsDoNotHelp
      annotations: {summary: "replacements come back to the same node, or do not get Ready"}
      labels: {severity: warning}
      expr: >-
        sum(increase(bayplan_descheduler_total{what="outcomes",result=~"Returned|TimedOut"}[6h]))
        > (sum(increase(bayplan_descheduler_total{what="outcomes",result="Moved"}[6h])) or vector(0))
    - alert: BayplanEvictionUnknown
      annotations: {summary: "a call without an answer that no process can settle any more"}
      labels: {severity: warning}
      expr: sum(bayplan_eviction_records{state=~"Intent|Unknown"}) > 0
      for: 30m
    - alert: BayplanPlansFail
      annotations: {summary: "loop only; more than half of the plans of a day; bayplan_descheduler_plan_ends_total says why"}
      labels: {severity: warning}
      expr: >-
        sum(increase(bayplan_descheduler_plans_total{outcome=~"Aborted|TimedOut"}[1d]))
        > (sum(increase(bayplan_descheduler_plans_total{outcome="Completed"}[1d])) or vector(0))
      for: 1h
    - alert: BayplanSolverRejected
      annotations: {summary: "loop only; an answer broke a rule; nothing happened but that it was thrown away"}
      labels: {severity: warning}
      expr: increase(bayplan_descheduler_plan_rejected_total[1h]) > 0
    - alert: BayplanCycleFails
      annotations: {summary: "loop only; the traceback is in the log"}
      labels: {severity: warning}
      expr: increase(bayplan_descheduler_cycles_total{result="failed"}[15m]) > 0
