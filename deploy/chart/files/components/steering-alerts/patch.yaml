# There is no extender, so these alerts read the descheduler's own metrics. The chart applies the same steps.
- {op: test, path: /spec/groups/0/rules/0/alert, value: BayplanGone}
- op: replace
  path: /spec/groups/0/rules/0/annotations
  value: {summary: "No descheduler is being scraped, so most other Bayplan alerts cannot fire"}
- op: replace
  path: /spec/groups/0/rules/0/expr
  value: absent(bayplan_descheduler_leader)

- {op: test, path: /spec/groups/0/rules/3/alert, value: BayplanSignalsMissing}
- op: replace
  path: /spec/groups/0/rules/3/expr
  value: >-
    sum by (signal) (bayplan_descheduler_signal_objects{signal=~".+[.]node",state!="fresh"})
    > 0.2 * sum by (signal) (bayplan_descheduler_signal_objects)

- {op: test, path: /spec/groups/0/rules/4/alert, value: BayplanPolicyRejected}
- op: replace
  path: /spec/groups/0/rules/4/annotations
  value: {summary: "The policy is invalid: evictions have stopped; see /readyz"}
- op: replace
  path: /spec/groups/0/rules/4/expr
  value: delta(bayplan_descheduler_policy_changes{result="refused"}[1h]) > 0

- {op: test, path: /spec/groups/0/rules/6/alert, value: BayplanNoCycle}
- op: replace
  path: /spec/groups/0/rules/6/expr
  value: count(bayplan_descheduler_leader) unless sum(increase(bayplan_descheduler_cycles_total{result="done"}[30m])) > 0

- {op: test, path: /spec/groups/0/rules/8/alert, value: BayplanEvictionsDoNotHelp}
- op: replace
  path: /spec/groups/0/rules/8/expr
  value: >-
    sum(increase(bayplan_descheduler_outcomes_total{outcome=~"Returned|TimedOut"}[6h]))
    > (sum(increase(bayplan_descheduler_outcomes_total{outcome="Moved"}[6h])) or vector(0))

# Both webhooks export this metric, and one must not hide the other's absence.
- {op: test, path: /spec/groups/0/rules/13/alert, value: BayplanWebhookDown}
- op: replace
  path: /spec/groups/0/rules/13/annotations
  value: {summary: "No replica of a webhook is ready: moves for load stop (container steering), or drains do not wait (container webhook)"}
- op: replace
  path: /spec/groups/0/rules/13/expr
  value: count by (container) (last_over_time(bayplan_webhook_ready[6h])) unless count by (container) (bayplan_webhook_ready == 1)
