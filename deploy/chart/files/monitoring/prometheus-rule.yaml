# `increase` and `rate` miss a counter's first sample, so the alerts on errors also look for new series (`unless … offset`).
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: bayplan
  namespace: bayplan-system
spec:
  groups:
  - name: bayplan
    rules:
    # What to do: Check the scrape configuration.
    - alert: BayplanGone
      annotations: {summary: "No extender is being scraped, so most other Bayplan alerts cannot fire"}
      labels: {severity: warning}
      expr: absent(bayplan_extender_policy)
      for: 10m
    # What to do: If `bayplan_extender_faults_total` has the kind `internal`, report the traceback in the log. Otherwise
    # check the caller and the version of kube-scheduler.
    - alert: BayplanExtenderFailsOpen
      annotations: {summary: "The extender is failing open: pods are scheduled without Bayplan's checks"}
      labels: {severity: warning}
      expr: >-
        rate(bayplan_extender_failed_open_total[10m]) > 0
        or (bayplan_extender_failed_open_total > 0 unless bayplan_extender_failed_open_total offset 10m)
      for: 10m
    # What to do: Raise the extender's CPU request, and remove any CPU limit.
    - alert: BayplanExtenderSlow
      annotations: {summary: "The extender's p99 latency is above 100 ms; kube-scheduler skips it after httpTimeout"}
      labels: {severity: warning}
      expr: histogram_quantile(0.99, sum by (le) (rate(bayplan_extender_request_seconds_bucket[10m]))) > 0.1
      for: 10m
    # What to do: Run `bayplan doctor`.
    - alert: BayplanSignalsMissing
      annotations: {summary: "Over 20% of nodes have no fresh metrics, so no pods move for load"}
      labels: {severity: warning}
      expr: sum by (resource) (bayplan_extender_signal_nodes{state!="fresh"}) > 0.2 * sum by (resource) (bayplan_extender_signal_nodes)
      for: 15m
    # What to do: Run `bayplan doctor` to see the error.
    - alert: BayplanPolicyRejected
      annotations: {summary: "The policy is invalid: evictions have stopped and the extender keeps the old policy; see /readyz"}
      labels: {severity: warning}
      expr: increase(bayplan_extender_policies_total{result="rejected"}[1h]) > 0
    # What to do: Run `bayplan doctor`.
    - alert: BayplanPoliciesDiffer
      annotations: {summary: "Extender replicas have been using different policies for 15 minutes"}
      labels: {severity: warning}
      expr: count(count by (hash) (bayplan_extender_policy == 1)) > 1
      for: 15m
    # What to do: Check the descheduler's pods.
    - alert: BayplanNoCycle
      annotations: {summary: "The descheduler has not completed a cycle in 30 minutes"}
      labels: {severity: warning}
      expr: >-
        increase(bayplan_descheduler_total{what="cycles"}[30m]) == 0
        or absent(bayplan_descheduler_total{what="cycles"}) and on() bayplan_extender_policy
      for: 15m
    # What to do: Run `bayplan status` for the state and its cause.
    - alert: BayplanDeschedulerUnhealthy
      annotations: {summary: "The descheduler is not acting, observing or paused, or has stopped a namespace; see `kubectl get deschedulerreport`"}
      labels: {severity: warning}
      expr: max(bayplan_descheduler_state{state!~"acting|observing|paused|resting"}) == 1 or max(bayplan_descheduler_namespace_stopped) == 1
      for: 15m
    # What to do: Run `bayplan pause`, and read the last moves in `bayplan status`. If a replacement came back, check
    # that its scheduler calls the extender. If it was not Ready, find out why.
    - alert: BayplanEvictionsDoNotHelp
      annotations: {summary: "Most replacements return to the same node or do not become Ready"}
      labels: {severity: warning}
      expr: >-
        sum(increase(bayplan_descheduler_total{what="outcomes",result=~"Returned|TimedOut"}[6h]))
        > (sum(increase(bayplan_descheduler_total{what="outcomes",result="Moved"}[6h])) or vector(0))
    # What to do: Run `bayplan status` to see what the move waits for. If no move is listed, find out why the API server
    # did not answer an eviction.
    - alert: BayplanEvictionUnknown
      annotations: {summary: "A move or an eviction request has had no outcome for 30 minutes"}
      labels: {severity: warning}
      expr: time() - min(bayplan_descheduler_oldest_open_move_timestamp_seconds) > 30 * 60
      for: 5m  # a slow starter's rollback may begin after 30 minutes
    # What to do: Run `bayplan plan show`, and look up the reason.
    - alert: BayplanPlansFail
      annotations: {summary: "Most plans in the last day failed; see bayplan_descheduler_plan_ends_total (Deployment only)"}
      labels: {severity: warning}
      expr: >-
        sum(increase(bayplan_descheduler_plans_total{outcome=~"Aborted|TimedOut"}[1d]))
        > (sum(increase(bayplan_descheduler_plans_total{outcome="Completed"}[1d])) or vector(0))
      for: 1h
    # What to do: Nothing was evicted. Run `bayplan plan replay` on the file that the log names. Then fix your own
    # solver, or report a bug.
    - alert: BayplanSolverRejected
      annotations: {summary: "A solver result failed validation and was discarded (Deployment only)"}
      labels: {severity: warning}
      expr: >-
        increase(bayplan_descheduler_plan_rejected_total[1h]) > 0
        or (bayplan_descheduler_plan_rejected_total > 0 unless bayplan_descheduler_plan_rejected_total offset 1h)
    # What to do: Report the traceback.
    - alert: BayplanCycleFails
      annotations: {summary: "A descheduler cycle crashed; see the traceback in its log (Deployment only)"}
      labels: {severity: warning}
      expr: >-
        increase(bayplan_descheduler_cycles_total{result="failed"}[15m]) > 0
        or (bayplan_descheduler_cycles_total{result="failed"} > 0 unless bayplan_descheduler_cycles_total{result="failed"} offset 15m)
    # What to do: Read the webhook's log.
    - alert: BayplanWebhookDown
      annotations: {summary: "No replica of the webhook is ready, so drains do not wait for replacements"}
      labels: {severity: warning}
      expr: count(last_over_time(bayplan_webhook_ready[6h])) unless count(bayplan_webhook_ready == 1)
      for: 10m
    # What to do: Read the webhook's log or cert-manager's Events.
    - alert: BayplanWebhookCertificateExpires
      annotations: {summary: "The webhook's certificate was not renewed, and expires within 3 days"}
      labels: {severity: warning}
      expr: min(bayplan_webhook_certificate_expiry_timestamp_seconds) - time() < 3 * 86400
      for: 15m
    # What to do: Read the webhook's log.
    - alert: BayplanWebhookFailsOpen
      annotations: {summary: "The webhook let evictions pass because it could not read the cluster or write their holds"}
      labels: {severity: warning}
      expr: >-
        increase(bayplan_webhook_evictions_total{reason="blind"}[15m]) > 0
        or (bayplan_webhook_evictions_total{reason="blind"} > 0 unless bayplan_webhook_evictions_total{reason="blind"} offset 15m)
    # What to do: Read the message of the pod's EvictionHold. For a slow start, raise `drains.longDeadline`.
    - alert: BayplanDrainLeftGap
      annotations: {summary: "A drain left a workload without a Ready pod, because its replacement was late or failed"}
      labels: {severity: warning}
      expr: >-
        increase(bayplan_descheduler_drain_gap_seconds_total{outcome=~"deadline|failed"}[1h]) > 0
        or (bayplan_descheduler_drain_gap_seconds_total{outcome=~"deadline|failed"} > 0
        unless bayplan_descheduler_drain_gap_seconds_total offset 1h)
    # What to do: Report the traceback. `bayplan status` shows whether the task keeps failing.
    - alert: BayplanTaskCrashes
      annotations: {summary: "A background task crashed by a fault of Bayplan; see the traceback in the pod's log"}
      labels: {severity: warning}
      expr: >-
        increase(bayplan_extender_task_crashes_total[30m]) > 0
        or (bayplan_extender_task_crashes_total > 0 unless bayplan_extender_task_crashes_total offset 30m)
        or increase(bayplan_descheduler_task_crashes_total[30m]) > 0
        or (bayplan_descheduler_task_crashes_total > 0 unless bayplan_descheduler_task_crashes_total offset 30m)
        or increase(bayplan_webhook_task_crashes_total[30m]) > 0
        or (bayplan_webhook_task_crashes_total > 0 unless bayplan_webhook_task_crashes_total offset 30m)
