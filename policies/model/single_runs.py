"""What a single run, as a CronJob's, leaves out of a policy."""

from policies.model.policy import Policy


def for_single_run(policy: Policy) -> Policy:
    """Return the policy without the load that only a loop measures, and the waits that would outlast a Job."""
    plan = policy.plan.model_copy(update={"wait_for_slow_pods": 0.0, "wait_for_jobs": 0.0})
    if not _keeps_history_in_memory(policy):
        return policy.model_copy(update={"plan": plan})
    protected = policy.eviction.protected_namespaces
    if policy.reads_prometheus and (host := policy.signals.prometheus.namespace):
        protected = (*protected, host)  # as it is while Prometheus is read
    return policy.model_copy(
        update={
            "plan": plan,
            "signals": policy.signals.model_copy(update={"source": "none", "resources": {}}),
            "slos": (),
            "eviction": policy.eviction.model_copy(update={"protected_namespaces": protected}),
        }
    )


def describe_left_out(policy: Policy) -> str:
    """Say in one line what single runs do not do, or nothing if they do it all. Helm's notes have the same words."""
    parts = {
        "moves for load and objectives": _keeps_history_in_memory(policy),
        "holding drains": policy.drains.enabled,
        "plans between runs, plans that wait for slow pods or Jobs": policy.plan.trigger != "off",
        "closing nodes": policy.plan.consolidation.enabled,
    }
    names = ", ".join(name for name in parts if parts[name])
    return names and f"A CronJob leaves out what needs a living process: {names}."


def _keeps_history_in_memory(policy: Policy) -> bool:
    return policy.signals.source in {"kubelet", "metrics-server"}
