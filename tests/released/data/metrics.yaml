extender:
  bayplan_extender_request_seconds: {type: histogram, labels: verb}
  bayplan_extender_faults_total: {type: counter, labels: kind verb}
  bayplan_extender_failed_open_total: {type: counter, labels: verb}
  bayplan_extender_refused_nodes_total: {type: counter, labels: reason}
  bayplan_extender_emptied_lists_total: {type: counter, labels: none}
  bayplan_extender_preemptions_total: {type: counter, labels: outcome}
  bayplan_extender_whole_object_requests_total: {type: counter, labels: verb}
  bayplan_extender_wakes_total: {type: counter, labels: result}
  bayplan_extender_signal_nodes: {type: gauge, labels: resource state}
  bayplan_extender_signal_age_seconds: {type: gauge, labels: resource}
  bayplan_extender_nodes: {type: gauge, labels: confidence}
  bayplan_extender_refusable_nodes: {type: gauge, labels: none}
  bayplan_extender_assumed_load: {type: gauge, labels: resource}
  bayplan_extender_pods: {type: gauge, labels: none}
  bayplan_extender_sleeping_pods: {type: gauge, labels: none}
  bayplan_extender_plan: {type: gauge, labels: phase plan revision}
  bayplan_extender_promised_nodes: {type: gauge, labels: none}
  bayplan_extender_awaited_pods: {type: gauge, labels: none}
  bayplan_extender_claims: {type: gauge, labels: none}
  bayplan_extender_waiting_pods: {type: gauge, labels: none}
  bayplan_extender_held_pods: {type: gauge, labels: none}
  bayplan_extender_dropped_plans_total: {type: counter, labels: none}
  bayplan_extender_left_out_total: {type: counter, labels: none}
  bayplan_eviction_records: {type: gauge, labels: landing rule state}
  bayplan_descheduler_total: {type: counter, labels: of result what}
  bayplan_extender_policies_total: {type: counter, labels: result}
  bayplan_extender_policy: {type: gauge, labels: hash}
  bayplan_extender_node_buoyancy: {type: gauge, labels: node verb}
  bayplan_extender_node_headroom: {type: gauge, labels: node}
  bayplan_extender_node_score: {type: gauge, labels: node}
  bayplan_extender_node_contention: {type: gauge, labels: node resource}
  bayplan_extender_slo_slack: {type: gauge, labels: slo}
  bayplan_extender_slo_compliance: {type: gauge, labels: slo}
  bayplan_extender_room_places: {type: gauge, labels: entry requests state}
  bayplan_extender_immovable_pods_total: {type: counter, labels: result}
  bayplan_extender_left_out_nodes: {type: gauge, labels: none}
  bayplan_extender_pinned_nodes: {type: gauge, labels: none}
  bayplan_descheduler_state: {type: gauge, labels: state}
  bayplan_extender_packed_pods_total: {type: counter, labels: result}
  bayplan_extender_nominations_total: {type: counter, labels: result}
  bayplan_extender_standby: {type: gauge, labels: none}
  bayplan_extender_prometheus_usage_total: {type: counter, labels: what}
  bayplan_descheduler_counting_since_timestamp_seconds: {type: gauge, labels: none}
  bayplan_descheduler_report: {type: gauge, labels: figure mode since}
  bayplan_descheduler_namespace_stopped: {type: gauge, labels: none}
descheduler:
  bayplan_descheduler_cycles_total: {type: counter, labels: result}
  bayplan_descheduler_decisions_total: {type: counter, labels: decision rule}
  bayplan_descheduler_refusals_total: {type: counter, labels: rail rule}
  bayplan_descheduler_evictions_total: {type: counter, labels: answer mode rule}
  bayplan_descheduler_outcomes_total: {type: counter, labels: outcome rule}
  bayplan_descheduler_workload_evictions_total: {type: counter, labels: namespace workload}
  bayplan_descheduler_errors_total: {type: counter, labels: step}
  bayplan_descheduler_events_failed_total: {type: counter, labels: none}
  bayplan_descheduler_leader: {type: gauge, labels: none}
  bayplan_descheduler_enforcing: {type: gauge, labels: none}
  bayplan_descheduler_candidates_evictable: {type: gauge, labels: none}
  bayplan_descheduler_candidates: {type: gauge, labels: none}
  bayplan_descheduler_signal_age_seconds: {type: gauge, labels: signal}
  bayplan_descheduler_signal_objects: {type: gauge, labels: signal state}
  bayplan_descheduler_signal_failed: {type: gauge, labels: signal}
  bayplan_descheduler_budget_used: {type: gauge, labels: scope window}
  bayplan_descheduler_budget_max: {type: gauge, labels: scope window}
  bayplan_descheduler_task_restarts: {type: gauge, labels: task}
  bayplan_descheduler_records: {type: gauge, labels: state}
  bayplan_descheduler_unreadable: {type: gauge, labels: kind}
  bayplan_descheduler_policy_changes: {type: gauge, labels: result}
  bayplan_descheduler_policy_info: {type: gauge, labels: hash}
  bayplan_descheduler_cycle_seconds: {type: histogram, labels: step}
  bayplan_descheduler_plans_total: {type: counter, labels: outcome trigger}
  bayplan_descheduler_plan_ends_total: {type: counter, labels: reason}
  bayplan_descheduler_plan_solves_total: {type: counter, labels: proof solver}
  bayplan_descheduler_plan_rejected_total: {type: counter, labels: solver}
  bayplan_descheduler_plan_disruptions_total: {type: counter, labels: action}
  bayplan_descheduler_plan_skips_total: {type: counter, labels: reason}
  bayplan_descheduler_plan_in_force: {type: gauge, labels: none}
  bayplan_descheduler_plan_pending_pods: {type: gauge, labels: none}
  bayplan_descheduler_plan_solve_seconds: {type: histogram, labels: none}
  bayplan_descheduler_plan_seconds: {type: histogram, labels: outcome}
  bayplan_descheduler_plan_repairs_total: {type: counter, labels: none}
  bayplan_descheduler_landings_total: {type: counter, labels: on rule}
  bayplan_descheduler_verdicts_total: {type: counter, labels: rule verdict}
  bayplan_descheduler_overload_removed_seconds_total: {type: counter, labels: resource rule}
  bayplan_descheduler_overload_added_seconds_total: {type: counter, labels: resource rule}
  bayplan_descheduler_surges_total: {type: counter, labels: outcome rule}
  bayplan_descheduler_stray_pods_total: {type: counter, labels: none}
  bayplan_descheduler_consolidation_nodes_total: {type: counter, labels: step}
  bayplan_descheduler_consolidation_openings_total: {type: counter, labels: cause}
  bayplan_descheduler_state: {type: gauge, labels: state}
  bayplan_descheduler_detached_pods: {type: gauge, labels: none}
  bayplan_descheduler_consolidation_closed_nodes: {type: gauge, labels: state}
  bayplan_descheduler_consolidation_removable_nodes: {type: gauge, labels: none}
  bayplan_descheduler_ended_holds_total: {type: counter, labels: drainer outcome}
  bayplan_descheduler_drain_gap_seconds_total: {type: counter, labels: outcome}
  bayplan_descheduler_holds: {type: gauge, labels: phase}
  bayplan_descheduler_prometheus_usage_total: {type: counter, labels: what}
  bayplan_descheduler_counting_since_timestamp_seconds: {type: gauge, labels: none}
  bayplan_descheduler_report: {type: gauge, labels: figure mode since}
  bayplan_descheduler_services: {type: gauge, labels: state}
  bayplan_descheduler_suspect_nodes: {type: gauge, labels: none}
  bayplan_descheduler_namespace_stopped: {type: gauge, labels: name}
webhook serve:
  process_virtual_memory_bytes: {type: gauge, labels: none}
  process_resident_memory_bytes: {type: gauge, labels: none}
  process_start_time_seconds: {type: gauge, labels: none}
  process_cpu_seconds_total: {type: counter, labels: none}
  process_open_fds: {type: gauge, labels: none}
  process_max_fds: {type: gauge, labels: none}
  bayplan_webhook_review_seconds: {type: histogram, labels: path}
  bayplan_webhook_failed_reviews_total: {type: counter, labels: cause path}
  bayplan_webhook_evictions_total: {type: counter, labels: answer reason}
  bayplan_webhook_ready: {type: gauge, labels: none}
  bayplan_webhook_failed_writes_total: {type: counter, labels: path}
  bayplan_webhook_certificate_expiry_timestamp_seconds: {type: gauge, labels: none}
webhook steer:
  process_virtual_memory_bytes: {type: gauge, labels: none}
  process_resident_memory_bytes: {type: gauge, labels: none}
  process_start_time_seconds: {type: gauge, labels: none}
  process_cpu_seconds_total: {type: counter, labels: none}
  process_open_fds: {type: gauge, labels: none}
  process_max_fds: {type: gauge, labels: none}
  bayplan_webhook_review_seconds: {type: histogram, labels: path}
  bayplan_webhook_failed_reviews_total: {type: counter, labels: cause path}
  bayplan_webhook_pods_total: {type: counter, labels: answer}
  bayplan_webhook_ready: {type: gauge, labels: none}
  bayplan_webhook_failed_writes_total: {type: counter, labels: path}
  bayplan_webhook_certificate_expiry_timestamp_seconds: {type: gauge, labels: none}
