"""The lines of `waiting.py` for overloaded nodes: when a pod can move off each, or why none does."""

from collections.abc import Mapping, Sequence

from policies.buoyancy.saturation import above
from policies.explain.next_steps import (
    HALTS,
    MINUTE,
    NextStep,
    Wait,
    because_of,
    describe_retry,
    limits_free_at,
    move_under_way,
    next_move,
    roughly,
    until_cycle,
    why_delayed,
)
from policies.explain.service_names import objective_rules
from policies.explain.situation import Situation
from policies.model.policy import Policy, memory_rules, rate_window
from policies.model.signals import DEFAULT_RATE_WINDOW
from policies.values.evictions import EvictionRecord
from policies.values.formatting import format_duration, format_resource, format_share
from policies.values.grouping import group_by
from policies.values.resources import MEMORY
from policies.values.status import State


def node_lines(situation: Situation, loads: Mapping[str, Mapping[str, float]]) -> tuple[list[Wait], list[Wait]]:
    """Return the lines of the nodes that may lose pods, and of those that only take no new ones. Busiest first."""
    policy = situation.policy
    busiest = []
    for node, scores in loads.items():
        if scores:
            resource = max(scores, key=scores.__getitem__)
            busiest.append((scores[resource], node, resource))
        elif situation.reported.state not in HALTS and (known := situation.reported.overloads.get(node)):
            busiest.append((known.score, node, known.resource))
    busiest.sort(key=lambda load: (-load[0], load[1]))

    records_by_node = group_by(situation.records if busiest else (), lambda record: record.node)
    free_at = limits_free_at(situation) if busiest and situation.reported.overloads else {}
    saturated = []
    overloaded = []
    for score, node, resource in busiest:
        trouble = f"{node} is at {_percent(policy, resource, score)} {format_resource(resource)}"
        records = records_by_node.get(node, ())
        if above(score, 1 - policy.buoyancy.deschedule_below):
            allowed_at = max(free_at.get(node, 0.0), free_at.get(None, 0.0))
            if following := _next_for_saturated(situation, node, resource, records):
                saturated.append(Wait("node", node, trouble, following))
            else:
                saturated.append(_timed_line(situation, node, trouble=trouble, records=records, allowed_at=allowed_at))
        elif above(score, 1 - policy.buoyancy.filter_below):
            following = move_under_way(records) or _next_for_overload(policy, resource)
            overloaded.append(Wait("node", node, trouble, following))
    return saturated, overloaded


def _percent(policy: Policy, resource: str, score: float) -> str:
    return format_share(score * policy.signals.full_shares().get(resource, 1.0))


def _next_for_overload(policy: Policy, resource: str) -> NextStep:
    threshold = _percent(policy, resource, 1 - policy.buoyancy.deschedule_below)
    when = "if it is about to run out" if resource == MEMORY and memory_rules(policy) else f"above {threshold}"
    if not policy.moves_pods:
        return because_of(State.OBSERVING, f"Pods would move off it only {when}, and Bayplan only observes.")
    # Without the extender, kube-scheduler places new pods by their requests alone. Whether it is up is not known here.
    avoiding = "Moved pods" if policy.steers_by_webhook else f"New pods{_in_namespaces(policy)} are meant to"
    return NextStep(f"{avoiding} avoid it. Pods move off it only {when}.")


def _in_namespaces(policy: Policy) -> str:
    """Return ` in shop` if Bayplan acts in some namespaces only."""
    if not policy.observes_others:
        return ""
    names = policy.enforce
    return f" in {names[0]}" if len(names) == 1 else " in enforced namespaces"


def _next_for_saturated(
    situation: Situation, node: str, resource: str, records: Sequence[EvictionRecord]
) -> NextStep | None:
    """Say what happens next on a node that may lose pods, unless only time has to pass."""
    policy = situation.policy
    rules_for_objectives = objective_rules(policy)
    blocked = [
        block
        for block in situation.reported.blocked
        if block.node == node and block.rule not in rules_for_objectives and not policy.urgency_of(block.rule).can_wait
    ]
    plan = situation.plan
    if plan is not None and any(step.source == node for step in plan.disruptions):
        return NextStep(f"Plan {plan.name} is moving pods off it.")
    is_left_to_rules = resource == MEMORY and memory_rules(policy)
    later = _next_for_overload(policy, resource) if is_left_to_rules else why_delayed(situation)
    return next_move(situation, records, blocked) or later


def _timed_line(
    situation: Situation, node: str, *, trouble: str, records: Sequence[EvictionRecord], allowed_at: float
) -> Wait:
    """Return the line of a saturated node that waits. `allowed_at` is when the rate limits next allow a move."""
    policy = situation.policy
    reported = situation.reported
    wait = reported.overload_wait or policy.buoyancy.deschedule_after
    overload = reported.overloads.get(node)
    if overload is None or reported.overload_wait is None or reported.cycle_at is None:
        doubt = "" if reported.overload_wait else ", or longer if scrapes are rare"
        waiting = NextStep(f"A pod can move once that has lasted {format_duration(wait)}{doubt}.")
        return Wait("node", node, trouble, _just_left(situation, records, wait) or waiting)
    due = overload.since + wait
    if due + policy.signals.step > reported.cycle_at:
        why = " (a rate limit is used up until then)" if allowed_at > due else _why_wait_is_longer(situation)
        age = roughly(situation.now - overload.since)
        can_move = f"{node} has been overloaded for {age}. A pod{_in_namespaces(policy)} can move"
        seconds = until_cycle(situation, max(due, allowed_at))
        return Wait("node", node, "", describe_retry(situation, can_move, seconds, remark=why))
    if following := _just_left(situation, records, wait):
        return Wait("node", node, trouble, following)
    # The descheduler looks back only a little further than the wait, so the overload may be much older.
    lasted = reported.cycle_at - overload.since
    age = f"{node} has been overloaded for at least {format_duration(lasted // MINUTE * MINUTE or lasted)}"
    unmoved = NextStep(f"{age}. The last cycle moved no pod off it. Run `bayplan explain node {node}`.")
    return Wait("node", node, "", unmoved)


def _just_left(situation: Situation, records: Sequence[EvictionRecord], wait: float) -> NextStep | None:
    """Name a pod whose load the rates still include. The descheduler subtracts that load."""
    for record in records:
        if record.happened and situation.now - record.at < wait:
            return NextStep(f"{record.namespace}/{record.pod} has just left it, which the metrics show only gradually.")
    return None


def _why_wait_is_longer(situation: Situation) -> str:
    policy = situation.policy
    extra = situation.extra_wait
    if not extra or situation.awaits_policy:
        return ""
    window = DEFAULT_RATE_WINDOW + extra
    # Only a window that was measured tells the scrape interval, and only roughly, since it is rounded up.
    is_measured = all(signal.rate_window == DEFAULT_RATE_WINDOW for signal in policy.signals.resources.values())
    if policy.signals.source == "prometheus" and is_measured and window == rate_window(MINUTE):
        cause = "Prometheus scrapes about once a minute"
    else:
        cause = f"the metrics are averages over {format_duration(window)}"
    return f" (the wait is {format_duration(extra)} longer because {cause})"
