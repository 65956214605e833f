"""Says what Bayplan is waiting for: one line for each overloaded node, missed objective, Pending pod and new policy.

A line names the trouble. It then says what happens next and about when, or why nothing will. `bayplan status`,
`bayplan explain` and the web UI all show these lines. No decision reads them.

A time is stated only where a clock decides it: the wait for an overload to last, a rate limit, and the delivery of a
policy. What helps an objective or a Pending pod depends on measurements and searches that are still to come.
"""

import math
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple

from policies.buoyancy.saturation import above
from policies.eviction.rails.limits import frees_at, limit_usage
from policies.eviction.rails.order import RAIL_NAMED, RefusalDuration, Trait
from policies.eviction.verdict.intents import NO_DESTINATION, NO_HEADROOM, NO_USEFUL_MOVE
from policies.explain.service_names import objective_rules, service_in
from policies.explain.situation import BlockedMove, NodeOverload, Situation
from policies.model.policy import Policy, memory_rules
from policies.plans.unheld import why_out_of_reach
from policies.rules.load.expected_overload import CLUSTER_OVERLOADED
from policies.rules.load.overloaded_nodes import NO_HISTORY
from policies.scope import PodScope
from policies.values.evictions import EvictionRecord, Landing, RecordState
from policies.values.formatting import format_duration, format_share
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.service_states import ServiceState, state_of
from policies.values.status import STALE, CauseKind, State

POLICY_ARRIVES_WITHIN: Final = 120.0  # seconds; a kubelet syncs a mounted ConfigMap every 60 to 90 s
_LONGEST_LINE: Final = 170
_RECENT: Final = 600.0  # seconds for which an observed move is still news
_MINUTE: Final = 60
_WAIT_FOR_MINUTE_SCRAPES: Final = 180.0  # what `with_rate_windows` adds for a window of four scrapes
_ASK_DOCTOR: Final = "Run `bayplan doctor`."
_HALTS: Final[Mapping[str | None, str]] = {
    None: f"Nothing moves until the descheduler reports. {_ASK_DOCTOR}",
    STALE: f"Nothing moves, because the descheduler is not reporting. {_ASK_DOCTOR}",
    State.PAUSED: "Nothing moves while Bayplan is paused.",
    State.POLICY_REJECTED: "Nothing moves until the policy is fixed.",
    State.NO_RIGHT_TO_EVICT: f"Nothing moves, because Bayplan may not evict pods. {_ASK_DOCTOR}",
    State.BLIND: f"Bayplan lacks metrics or other data that moves need. {_ASK_DOCTOR}",
    State.STOPPED: f"A safety check has stopped all moves. {_ASK_DOCTOR}",
}
# Plain words for the checks whose own messages are mostly numbers.
_PLAIN_BLOCKS: Final = {
    NO_DESTINATION: "no other node can take it",
    NO_HEADROOM: "the other nodes are too busy",
    NO_USEFUL_MOVE: "a move would not help enough",
    CLUSTER_OVERLOADED: "the whole cluster is overloaded, so add nodes",
    NO_HISTORY: "Bayplan has not measured for long enough",
    "fresh-samples": "the effect of the last move is not measured yet",
    "load-ended": "the newest samples show that the load has ended",
}


class _Wait(NamedTuple):
    """One line. `in_seconds` is the time that the message states, if it states one."""

    kind: str
    name: str
    message: str
    in_seconds: float | None = None

    def as_json(self) -> dict[str, Any]:
        """Return the entry of the list `waiting`."""
        seconds = None if self.in_seconds is None else round(self.in_seconds)
        return {"kind": self.kind, "name": self.name, "message": self.message, "inSeconds": seconds}


class _Next(NamedTuple):
    """The second half of a line."""

    sentence: str
    in_seconds: float | None = None


_AWAITS_POLICY: Final = _Next("What happens next depends on the new policy, which has not taken effect yet.")


def list_waits(
    situation: Situation,
    *,
    loads: Mapping[str, Mapping[str, float]],
    services: Iterable[str] = (),
    pods: Iterable[Pod] = (),
) -> list[_Wait]:
    """Return the lines for the policy and for those of the given subjects that are in trouble, most urgent first.

    `loads` has each node's scores by resource. They are empty for a node whose load the caller cannot read. A new
    policy comes first, because it changes what the other lines mean.
    """
    pending = [pod for pod in pods if pod.node is None and not pod.ended and not pod.terminating]
    pending.sort(key=lambda pod: (-pod.priority, pod.created_at, str(pod)))
    overloaded, busy = _node_lines(situation, loads)
    return [
        *_policy_lines(situation),
        *_objective_lines(situation, services),
        *overloaded,
        *(_line("pod", str(pod), f"{pod} is Pending", _next_for_pod(situation, pod)) for pod in pending),
        *busy,
    ]


def list_cluster_waits(
    situation: Situation, *, loads: Mapping[str, Mapping[str, float]], pods: Iterable[Pod]
) -> list[_Wait]:
    """Return the lines for a whole cluster. `loads` needs only the busiest nodes, and is empty if none is known."""
    is_measured = any(loads.values())
    if not is_measured:
        loads = {node: {} for node in situation.reported.overloads}
    waits = list_waits(situation, loads=loads, services=situation.tolerances.services, pods=pods)
    # Without metrics no node looks overloaded. An empty list would then read as "all is well".
    if situation.policy.signals.resources and _lacks_data(situation) and not is_measured:
        waits.insert(0, _Wait("node", "", _HALTS[State.BLIND]))
    return waits


def _line(kind: str, name: str, trouble: str, following: _Next) -> _Wait:
    message = textwrap.shorten(
        f"{trouble}. {following.sentence}", _LONGEST_LINE + len(name), placeholder=" ...", break_on_hyphens=False
    )
    return _Wait(kind, name, message, following.in_seconds)


def _roughly(seconds: float) -> str:
    """Round to whole minutes, since scrapes and cycles make anything finer a guess."""
    minutes = round(seconds / _MINUTE)
    return format_duration(minutes * _MINUTE) if minutes else "under a minute"


def _in_about(seconds: float) -> str:
    return f"in about {_roughly(seconds)}" if round(seconds / _MINUTE) else "within a minute"


# ---------------------------------------------------------------------- a new policy


def _policy_lines(situation: Situation) -> Iterator[_Wait]:
    reported = situation.reported
    if reported.state == State.POLICY_REJECTED:
        yield _Wait("policy", "", f"The descheduler rejected the new policy, so nothing moves. {_ASK_DOCTOR}")
    elif situation.awaits_policy:
        yield _Wait("policy", "", *_next_for_policy(situation))


def _next_for_policy(situation: Situation) -> _Next:
    reported = situation.reported
    changed_at = situation.policy_changed_at
    if reported.state == STALE:
        return _Next(f"The new policy takes effect once the descheduler runs again. {_ASK_DOCTOR}")
    if changed_at is not None and (reported.cycle_at or 0.0) > changed_at + POLICY_ARRIVES_WITHIN:
        age = _roughly(situation.now - changed_at)
        return _Next(f"The policy was changed {age} ago, but the descheduler still uses another one. {_ASK_DOCTOR}")
    if changed_at is None or reported.interval is None:
        return _Next("A new policy is on its way. That takes up to 2 min, or until a CronJob's next run.")
    seconds = max(0.0, changed_at + POLICY_ARRIVES_WITHIN - situation.now) + reported.interval
    latest = format_duration(math.ceil(seconds / _MINUTE) * _MINUTE)
    return _Next(f"A new policy is on its way to the descheduler. It should take effect within {latest}.", seconds)


# ---------------------------------------------------------------------- what nodes, objectives and pods share


def _lacks_data(situation: Situation) -> bool:
    """Return whether data is missing, other than because the descheduler has just started."""
    reported = situation.reported
    return reported.state == State.BLIND and reported.cause_kind not in {CauseKind.NO_HISTORY, CauseKind.LISTING}


def _halt(situation: Situation) -> _Next | None:
    """Return why no pod of the cluster moves, if that is so."""
    reported = situation.reported
    policy = situation.policy
    if reported.state in _HALTS and (reported.state != State.BLIND or _lacks_data(situation)):
        return _Next(_HALTS[reported.state])
    if situation.awaits_policy and reported.observing == policy.moves_pods:
        return _AWAITS_POLICY
    if not policy.moves_pods:
        return _Next(f"Nothing will move, because Bayplan only observes ({policy.why_observing()}).")
    return None


def _under_way(records: Iterable[EvictionRecord]) -> _Next | None:
    for record in records:
        pod = f"{record.namespace}/{record.pod}"
        if record.surging:
            return _Next(f"{pod} is moving: it leaves once its replacement has been Ready for a while.")
        if record.counts and record.verification.landing is Landing.PENDING:
            return _Next(f"{pod} is moving: Bayplan waits for its replacement to be Ready.")
    return None


def _would_move(situation: Situation, records: Sequence[EvictionRecord]) -> _Next | None:
    """Name the move that was only recorded, unless a real one was made lately too."""
    policy = situation.policy
    recent = [record for record in records if situation.now - record.at <= _RECENT]
    if not recent or any(record.state is not RecordState.OBSERVED for record in recent):
        return None
    newest = max(recent, key=lambda record: record.at)
    if not policy.only_observes(newest.namespace):
        return None
    why = policy.why_observing(newest.namespace)
    return _Next(f"Bayplan would move {newest.namespace}/{newest.pod}, but only observes ({why}).")


def _next_move(situation: Situation, records: Sequence[EvictionRecord], blocked: Sequence[BlockedMove]) -> _Next | None:
    """Return what the moves and the blocked moves for one subject say about its future, if there are any."""
    policy = situation.policy
    real_blocks = [block for block in blocked if block.pod and not policy.only_observes(block.pod.partition("/")[0])]
    is_working = situation.reported.state not in _HALTS and not situation.awaits_policy
    would_move = _would_move(situation, records) if is_working and not real_blocks else None
    return _under_way(records) or would_move or _halt(situation) or _why_blocked(situation, real_blocks or blocked)


def _why_blocked(situation: Situation, blocked: Sequence[BlockedMove]) -> _Next | None:
    if not blocked:
        return None
    block = min(blocked, key=_block_order)
    if block.until is not None:
        seconds = _until_cycle(situation, block.until)
        return _Next(f"A rate limit is used up, and allows the next move {_in_about(seconds)}.", seconds)
    why = _PLAIN_BLOCKS.get(block.check, block.message).rstrip(".")
    if block.pod is None:
        return _Next(f"No pod moves for now: {why}.")
    return _Next(f"No pod may move for now. {block.pod} stays: {why}.")


def _block_order(block: BlockedMove) -> tuple[float, bool, RefusalDuration]:
    """Put the block first that ends soonest, and last those of pods that nobody expects to move."""
    check = RAIL_NAMED.get(block.check)
    if check is None:  # the pod itself may move, but it has no destination
        return block.until or math.inf, False, RefusalDuration.BRIEF
    return block.until or math.inf, Trait.PART_OF_NODE in check.traits, check.duration


def _until_cycle(situation: Situation, due: float) -> float:
    """Return the seconds until the first cycle at or after a time, or until that time if the cycles are not known."""
    reported = situation.reported
    if reported.interval and reported.cycle_at is not None:
        cycles = max(1, math.ceil((due - reported.cycle_at) / reported.interval))
        due = reported.cycle_at + cycles * reported.interval
    return max(0.0, due - situation.now)


# ---------------------------------------------------------------------- nodes


def _node_lines(situation: Situation, loads: Mapping[str, Mapping[str, float]]) -> tuple[list[_Wait], list[_Wait]]:
    """Return the lines of the nodes that may lose pods, and of those that only take no new ones. Busiest first."""
    policy = situation.policy
    busiest = []
    for node, scores in loads.items():
        if scores:
            resource = max(scores, key=scores.__getitem__)
            busiest.append((scores[resource], node, resource))
        elif situation.reported.state not in _HALTS and (known := situation.reported.overloads.get(node)):
            busiest.append((known.score, node, known.resource))
    busiest.sort(key=lambda load: (-load[0], load[1]))

    records_by_node: dict[str, list[EvictionRecord]] = {}
    for record in situation.records if busiest else ():
        records_by_node.setdefault(record.node, []).append(record)

    overloaded = []
    busy = []
    for score, node, resource in busiest:
        trouble = f"{node} is at {_percent(policy, resource, score)} {'CPU' if resource == CPU else resource}"
        records = records_by_node.get(node, [])
        if above(score, 1 - policy.buoyancy.deschedule_below):
            overloaded.append(_overloaded_line(situation, node, resource, trouble=trouble, records=records))
        elif above(score, 1 - policy.buoyancy.filter_below):
            busy.append(_line("node", node, trouble, _under_way(records) or _next_for_busy_node(policy, resource)))
    return overloaded, busy


def _percent(policy: Policy, resource: str, score: float) -> str:
    return format_share(score * policy.signals.full_shares().get(resource, 1.0))


def _next_for_busy_node(policy: Policy, resource: str) -> _Next:
    threshold = _percent(policy, resource, 1 - policy.buoyancy.deschedule_below)
    when = "if it is about to run out" if resource == MEMORY and memory_rules(policy) else f"above {threshold}"
    if not policy.moves_pods:
        return _Next(f"Pods would move off it only {when}, and Bayplan only observes.")
    # Without the extender, kube-scheduler places new pods by their requests alone.
    avoiding = "Moved pods" if policy.steers_by_webhook else f"New pods{_in_namespaces(policy)}"
    return _Next(f"{avoiding} avoid it. Pods move off it only {when}.")


def _in_namespaces(policy: Policy) -> str:
    """Return ` in shop` if Bayplan acts in some namespaces only."""
    names = policy.enforce or ()
    if not policy.observes_others:
        return ""
    return f" in {names[0]}" if len(names) == 1 else " in enforced namespaces"


def _overloaded_line(
    situation: Situation, node: str, resource: str, *, trouble: str, records: Sequence[EvictionRecord]
) -> _Wait:
    policy = situation.policy
    rules_for_objectives = objective_rules(policy)
    blocked = [
        block
        for block in situation.reported.blocked
        if block.node == node and block.rule not in rules_for_objectives and not policy.urgency_of(block.rule).can_wait
    ]
    plan = situation.plan
    if plan is not None and any(step.source == node for step in plan.disruptions):
        return _line("node", node, trouble, _Next(f"Plan {plan.name} is moving pods off it."))
    if following := _next_move(situation, records, blocked):
        return _line("node", node, trouble, following)
    if resource == MEMORY and memory_rules(policy):
        return _line("node", node, trouble, _next_for_busy_node(policy, resource))
    overload = situation.reported.overloads.get(node)
    if overload is not None and (countdown := _countdown(situation, node, overload)):
        lasted = _roughly(situation.now - overload.since)
        return _line("node", node, f"{node} has been overloaded for {lasted}", countdown)
    return _line("node", node, trouble, _without_countdown(situation, records))


def _without_countdown(situation: Situation, records: Sequence[EvictionRecord]) -> _Next:
    """Describe the wait for an overload whose start the descheduler has not reported."""
    reported_wait = situation.reported.overload_wait
    wait = reported_wait or situation.policy.buoyancy.deschedule_after
    # A rate still includes the load of a pod that has just left, which the descheduler subtracts.
    for record in records:
        if record.happened and situation.now - record.at < wait:
            return _Next(f"{record.namespace}/{record.pod} has just left it, which the metrics show only gradually.")
    doubt = "" if reported_wait else ", or longer if scrapes are rare"
    return _Next(f"A pod can move once that has lasted {format_duration(wait)}{doubt}.")


def _countdown(situation: Situation, node: str, overload: NodeOverload) -> _Next | None:
    """Say when an overload will have lasted long enough. Return None if it already had in the last cycle."""
    reported = situation.reported
    if reported.overload_wait is None or reported.cycle_at is None:
        return None
    due = overload.since + reported.overload_wait
    if due + situation.policy.signals.step <= reported.cycle_at:
        return None
    limit_frees_at = _limits_free_at(situation, node)
    seconds = _until_cycle(situation, max(due, limit_frees_at))
    why = " (a rate limit is used up until then)" if limit_frees_at > due else _why_wait_is_longer(situation)
    can_move = f"A pod{_in_namespaces(situation.policy)} can move"
    if reported.interval is None:
        return _Next(f"{can_move} at the CronJob's first run after another {_roughly(max(seconds, _MINUTE))}{why}.")
    return _Next(f"{can_move} {_in_about(seconds)}{why}.", seconds)


def _limits_free_at(situation: Situation, node: str) -> float:
    """Return when the rate limits of a node and of the cluster next allow a move, or 0 if they do now."""
    policy = situation.policy
    times = [0.0]
    for limit in policy.eviction.limits:
        # A limit that grows with the number of pods cannot be sized from here.
        if limit.scope not in {"node", "cluster"} or limit.or_share is not None:
            continue
        counted = (record for record in situation.records if record.uses_limits)
        counted = (record for record in counted if policy.counts_against(record.rule, limit))
        usage = limit_usage(limit, counted, now=situation.now)
        times.append(frees_at(limit, usage.get(node if limit.scope == "node" else None, ())) or 0.0)
    return max(times)


def _why_wait_is_longer(situation: Situation) -> str:
    policy = situation.policy
    extra = (situation.reported.overload_wait or 0.0) - policy.buoyancy.deschedule_after
    if extra <= 0 or situation.awaits_policy:
        return ""
    source = "Prometheus" if policy.signals.source == "prometheus" else policy.signals.source
    how_often = "once a minute" if extra == _WAIT_FOR_MINUTE_SCRAPES else "less often than every 15 s"
    return f" (the wait is {format_duration(extra)} longer because {source} scrapes {how_often})"


# ---------------------------------------------------------------------- objectives


def _objective_lines(situation: Situation, names: Iterable[str]) -> Iterator[_Wait]:
    services = situation.tolerances.services
    unmet = [name for name in {*names} & services.keys() if state_of(services[name]) is not ServiceState.MET]
    if not unmet:
        return
    rules = objective_rules(situation.policy)
    records: dict[str, list[EvictionRecord]] = {}
    for record in situation.records:
        if record.rule in rules:
            name = service_in(services, record.reason if record.sufferers else str(record.workload))
            records.setdefault(name, []).append(record)
    blocked: dict[str, list[BlockedMove]] = {}
    for block in situation.reported.blocked:
        if block.rule in rules:
            blocked.setdefault(service_in(services, *block.texts), []).append(block)

    for name in sorted(unmet, key=lambda name: (-services[name].missing, name)):
        if state_of(services[name]) is not ServiceState.MISSED:
            # While its only replica is being replaced, a service is not measured.
            if moving := _under_way(records.get(name, [])):
                yield _line("objective", name, f"{name} missed its objective", moving)
            continue
        worst = services[name].worst
        trouble = f"{name} misses its objective" + (f" ({worst})" if worst else "")
        following = _next_move(situation, records.get(name, []), blocked.get(name, []))
        measuring = _Next("A pod can move if the miss lasts and its node turns out to be the cause.")
        yield _line("objective", name, trouble, following or measuring)


# ---------------------------------------------------------------------- Pending pods


def _next_for_pod(situation: Situation, pod: Pod) -> _Next:
    plan = situation.plan
    if plan is not None and any(step.uid == pod.uid for step in plan.entries):
        done = plan.progress.moved + plan.progress.evicted
        return _Next(f"Plan {plan.name} is making room for it ({done} of {len(plan.disruptions)} moves done).")
    if pod.gated:
        return _Next("It is not scheduled until its scheduling gates are removed.")
    if pod.unschedulable_since is None:
        return _Next(f"It waits for {pod.scheduler_name} to look for a node.")
    if not situation.awaits_policy and (why := _why_never_planned(situation, pod)):
        return _Next(f"Bayplan will not make room for it: {why}.")
    return _halt(situation) or _search_for_room(situation, pod)


def _why_never_planned(situation: Situation, pod: Pod) -> str | None:
    policy = situation.policy
    if policy.plan.trigger == "off":
        return "plan.trigger is off"
    if why := why_out_of_reach(pod, policy, PodScope.under(policy, situation.own_namespace, observing=True)):
        return why
    if policy.only_observes(pod.namespace):
        return f"it only observes ({policy.why_observing(pod.namespace)})"
    return None if policy.carries_out_plans else "it only shows plans (plan.mode is observe)"


def _search_for_room(situation: Situation, pod: Pod) -> _Next:
    reported = situation.reported
    if situation.awaits_policy:
        return _AWAITS_POLICY
    if situation.plan is not None:
        return _Next(f"Bayplan looks for room once plan {situation.plan.name} has ended.")
    # A reason from before the pod existed is about other pods.
    if reported.no_plan and (reported.no_plan_at or 0.0) >= pod.created_at:
        why = reported.no_plan.removeprefix(f"{pod}: ").rstrip(".")
        return _Next(f"The last search for room gave no plan: {why}.")
    return _Next("Bayplan is looking for moves that make room for it.")
