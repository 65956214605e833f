"""Says what Bayplan is waiting for: one line for each overloaded node, missed objective, Pending pod and new policy.

A line names the trouble. It then says what happens next and about when, or why nothing will. `bayplan status`,
`bayplan explain` and the web UI all show these lines. No decision reads them.

A time is stated only where a clock decides it: the wait for an overload or a miss to last, a rate limit or cool-down,
the next search for a cure, and the delivery of a policy. What helps a Pending pod depends on searches still to come.
"""

import math
import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple

from policies.buoyancy.saturation import above
from policies.eviction.checks.history import COOL_DOWN, JUST_MOVED, REFUSED_LATELY, RESTING
from policies.eviction.checks.limits import LIMITS, WINDOW, frees_at, limit_usage
from policies.eviction.checks.order import CHECK_NAMED, RefusalDuration, Trait
from policies.eviction.checks.workload import MIN_AGE
from policies.eviction.verdict.intents import NO_DESTINATION, NO_HEADROOM, NO_USEFUL_MOVE
from policies.eviction.verdict.moved_in_vain import MOVED_IN_VAIN
from policies.explain.service_names import objective_rules, service_in
from policies.explain.situation import BlockedMove, Situation
from policies.model.policy import Policy, memory_rules, rate_window
from policies.model.rules.load import SOFT_SLO
from policies.model.signals import DEFAULT_RATE_WINDOW
from policies.plans.unreserved import why_out_of_reach
from policies.rules.load.expected_overload import CLUSTER_OVERLOADED
from policies.rules.load.saturated_nodes import NO_HISTORY
from policies.scope import PodScope
from policies.values.evictions import EvictionRecord, Landing, RecordState
from policies.values.formatting import format_duration, format_resource, format_share, shorten
from policies.values.messages import without_pod_name
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.service_states import ServiceState, state_of
from policies.values.status import STALE, CauseKind, State

POLICY_ARRIVES_WITHIN: Final = 120.0  # seconds; a kubelet syncs a mounted ConfigMap every 60 to 90 s
MOST_SUBJECTS: Final = 50  # nodes that get a line in the list for a cluster, and as many pods
_LONGEST_LINE: Final = 400  # characters without the subject's name; a reason must fit with the advice at its end
_FIRST_ATTEMPT: Final = 30.0  # seconds in which it is normal that the scheduler has not tried a new pod
_RECENT: Final = 600.0  # seconds for which an observed move is still news
_MINUTE: Final = 60
_NEXT_POD_REASON: Final = re.compile(r"; (?=\S+/\S+: )")
_ABOUT_ONE_POD: Final = re.compile(r"\S+/\S+: ")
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
    CLUSTER_OVERLOADED: "the whole cluster is overloaded, so add nodes",
    NO_HISTORY: "Bayplan has not measured for long enough",
    "fresh-samples": "the effect of the last move is not measured yet",
    "load-ended": "the newest samples show that the load has ended",
}
# The messages of these checks state a duration, which is out of date by the time that it is read.
_TIMED_BLOCKS: Final = {
    MIN_AGE: "it has only just started",
    COOL_DOWN: "a pod of its workload has recently left this node",
    JUST_MOVED: "it has only just been moved",
    REFUSED_LATELY: "the API server has refused its eviction",
    RESTING: "the last moves did not help",
    MOVED_IN_VAIN: "the last move did not help",
    WINDOW: "no maintenance window is open",
}


class _Wait(NamedTuple):
    """One line. `in_seconds` or `cron_run` is the time that the message states, if it states one.

    `lead` is the start of the message, if that only names the trouble.
    """

    kind: str
    name: str
    message: str
    in_seconds: float | None = None
    cron_run: str = ""
    lead: str = ""

    def as_json(self) -> dict[str, Any]:
        """Return the entry of the list `waiting`."""
        seconds = None if self.in_seconds is None else round(self.in_seconds)
        return {"kind": self.kind, "name": self.name, "message": self.message, "inSeconds": seconds}


class _Next(NamedTuple):
    """The second half of a line."""

    sentence: str
    in_seconds: float | None = None
    cron_run: str = ""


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
    services = set(services)
    overloaded, busy = _node_lines(situation, loads)
    return [
        *_policy_lines(situation),
        *_objective_lines(situation, services),
        *_slo_lines(situation, services),
        *overloaded,
        *(_line("pod", str(pod), f"{pod} is Pending", _next_for_pod(situation, pod)) for pod in _pending(pods)),
        *busy,
    ]


def list_cluster_waits(
    situation: Situation, *, loads: Mapping[str, Mapping[str, float]], pods: Iterable[Pod]
) -> list[_Wait]:
    """Return the lines for a whole cluster. `loads` needs only the busiest nodes, and is empty if none is known."""
    is_measured = any(loads.values())
    if not is_measured:
        loads = {node: {} for node in situation.reported.overloads}
    # Every rollout has pods that the scheduler is about to place. They are no trouble.
    stuck = (
        pod for pod in pods if pod.unschedulable_since is not None or situation.now - pod.created_at >= _FIRST_ATTEMPT
    )
    services = [*situation.tolerances.services, *_objective_misses(situation)]
    waits = list_waits(situation, loads=loads, services=services, pods=_pending(stuck)[:MOST_SUBJECTS])
    # Without metrics no node looks overloaded. An empty list would then read as "all is well".
    if situation.policy.signals.resources and _lacks_data(situation) and not is_measured:
        waits.insert(0, _Wait("node", "", _HALTS[State.BLIND]))
    return waits


def _pending(pods: Iterable[Pod]) -> list[Pod]:
    """Return the pods that wait for a node, the most important first."""
    pending = [pod for pod in pods if pod.node is None and not pod.ended and not pod.terminating]
    return sorted(pending, key=lambda pod: (-pod.priority, pod.created_at, str(pod)))


def _line(kind: str, name: str, trouble: str, following: _Next) -> _Wait:
    text = f"{trouble}. {following.sentence}"
    message = shorten(text, _LONGEST_LINE + len(name) * text.count(name))
    return _Wait(kind, name, message, following.in_seconds, following.cron_run, lead=f"{trouble}. ")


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


def _halt(situation: Situation, *, despite_observing: bool = False) -> _Next | None:
    """Return why no pod of the cluster moves, if that is so."""
    reported = situation.reported
    policy = situation.policy
    if reported.state in _HALTS and (reported.state != State.BLIND or _lacks_data(situation)):
        return _Next(_HALTS[reported.state])
    if situation.awaits_policy and reported.observing == policy.moves_pods:
        return _AWAITS_POLICY
    if not policy.moves_pods and not despite_observing:
        return _Next(f"Nothing will move, because Bayplan only observes ({policy.why_observing()}).")
    return None


def _delay(situation: Situation) -> _Next | None:
    """Return what holds back some of the moves for an unknown time. The report does not say which ones."""
    reported = situation.reported
    if reported.cause_kind == CauseKind.NAMESPACE_STOPPED:
        return _Next(f"A safety check has stopped moves in a namespace, so its pods may have to stay. {_ASK_DOCTOR}")
    if reported.state == State.RESTING:
        return _Next("Bayplan is backing off after moves that did not help, so the next move may have to wait.")
    if reported.has_lagging_replica:
        return _Next("A replica of Bayplan has not read the new policy yet, so the next move may have to wait.")
    return None


def _under_way(records: Iterable[EvictionRecord]) -> _Next | None:
    for record in records:
        pod = f"{record.namespace}/{record.pod}"
        if record.surging:
            return _Next(f"{pod} is moving: it leaves once its replacement has been Ready for a while.")
        if record.counts and record.verification.landing is Landing.PENDING:
            verb = "be" if record.verification.ready_at is None else "stay"
            return _Next(f"{pod} is moving: Bayplan waits for its replacement to {verb} Ready.")
    return None


def _would_move(situation: Situation, records: Sequence[EvictionRecord]) -> _Next | None:
    """Name the move that was only recorded, unless a real one was made lately too."""
    policy = situation.policy
    recent = [record for record in records if situation.now - record.at <= _RECENT]
    if not recent or any(record.state is not RecordState.OBSERVED for record in recent):
        return None
    newest = max(recent, key=lambda record: record.at)
    if policy.acts_in(newest.namespace):
        return None
    why = policy.why_observing(newest.namespace)
    return _Next(f"Bayplan would move {newest.namespace}/{newest.pod}, but only observes ({why}).")


def _next_move(situation: Situation, records: Sequence[EvictionRecord], blocked: Sequence[BlockedMove]) -> _Next | None:
    """Return what the moves and the blocked moves for one subject say about its future, if there are any."""
    real_blocks = _in_enforced(situation, blocked)
    return (
        _move_made(situation, records, blocked) or _halt(situation) or _why_blocked(situation, real_blocks or blocked)
    )


def _move_made(situation: Situation, records: Sequence[EvictionRecord], blocked: Sequence[BlockedMove]) -> _Next | None:
    """Name the move that is under way, or else one that was only recorded."""
    is_working = situation.reported.state not in _HALTS and not situation.awaits_policy
    would_move = _would_move(situation, records) if is_working and not _in_enforced(situation, blocked) else None
    return _under_way(records) or would_move


def _in_enforced(situation: Situation, blocked: Sequence[BlockedMove]) -> list[BlockedMove]:
    return [block for block in blocked if block.pod and situation.policy.acts_in(block.pod.partition("/")[0])]


def _why_blocked(situation: Situation, blocked: Sequence[BlockedMove]) -> _Next | None:
    if not blocked:
        return None
    block = min(blocked, key=_block_order)
    if block.until is not None and block.check == LIMITS:
        seconds = _until_cycle(situation, block.until)
        sentence = f"A rate limit is used up, and allows the next move {_in_about(seconds)}."
        return _delay(situation) or _Next(sentence, seconds)
    if block.until is None:
        return _Next(_describe_block(block))
    retry = _retry(situation, "Bayplan tries again", _until_cycle(situation, block.until))
    return retry._replace(sentence=f"{_describe_block(block)} {retry.sentence}")


def _describe_block(block: BlockedMove) -> str:
    if block.until is not None and block.check == LIMITS:
        return "A rate limit is used up."
    plain = _PLAIN_BLOCKS if block.until is None else _TIMED_BLOCKS
    why = plain.get(block.check, block.message).rstrip(".")
    if block.check == NO_USEFUL_MOVE:  # it begins with what rules out the best node, and then counts the others
        why = why.partition("; ")[0]
    if block.pod is None:
        return f"No pod moves for now: {why}."
    return f"No pod may move for now. {block.pod} stays: {without_pod_name(why, block.pod)}."


def _block_order(block: BlockedMove) -> tuple[bool, bool, RefusalDuration, float]:
    """Put the block first that ends soonest, and last those of pods that nobody expects to move."""
    is_rate_limit = block.check == LIMITS and block.until is not None
    check = CHECK_NAMED.get(block.check)
    if check is None:  # the pod itself may move, but it has no destination
        return not is_rate_limit, False, RefusalDuration.BRIEF, block.until or 0.0
    return not is_rate_limit, Trait.PART_OF_NODE in check.traits, check.duration, block.until or 0.0


def _retry(situation: Situation, what: str, seconds: float) -> _Next:
    if situation.reported.interval is not None:
        return _Next(f"{what} {_in_about(seconds)}.", seconds)
    run = f"first run after another {_roughly(max(seconds, _MINUTE))}" if seconds else "next run"
    return _Next(f"{what} at the CronJob's {run}.", cron_run=run)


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

    free_at = _limits_free_at(situation) if busiest and situation.reported.overloads else {}
    overloaded = []
    busy = []
    for score, node, resource in busiest:
        trouble = f"{node} is at {_percent(policy, resource, score)} {format_resource(resource)}"
        records = records_by_node.get(node, [])
        if above(score, 1 - policy.buoyancy.deschedule_below):
            allowed_at = max(free_at.get(node, 0.0), free_at.get(None, 0.0))
            line = _overloaded_line(situation, node, resource, trouble=trouble, records=records, allowed_at=allowed_at)
            overloaded.append(line)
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
    # Without the extender, kube-scheduler places new pods by their requests alone. Whether it is up is not known here.
    avoiding = "Moved pods" if policy.steers_by_webhook else f"New pods{_in_namespaces(policy)} are meant to"
    return _Next(f"{avoiding} avoid it. Pods move off it only {when}.")


def _in_namespaces(policy: Policy) -> str:
    """Return ` in shop` if Bayplan acts in some namespaces only."""
    if not policy.observes_others:
        return ""
    names = policy.enforce
    return f" in {names[0]}" if len(names) == 1 else " in enforced namespaces"


def _overloaded_line(
    situation: Situation,
    node: str,
    resource: str,
    *,
    trouble: str,
    records: Sequence[EvictionRecord],
    allowed_at: float,
) -> _Wait:
    """Return the line of a node that may lose pods. `allowed_at` is when the rate limits next allow that."""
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
    if following := _delay(situation):
        return _line("node", node, trouble, following)
    return _timed_line(situation, node, trouble=trouble, records=records, allowed_at=allowed_at)


def _timed_line(
    situation: Situation, node: str, *, trouble: str, records: Sequence[EvictionRecord], allowed_at: float
) -> _Wait:
    """Return the line of an overloaded node for which no move is under way or blocked."""
    policy = situation.policy
    reported = situation.reported
    wait = reported.overload_wait or policy.buoyancy.deschedule_after
    overload = reported.overloads.get(node)
    if overload is None or reported.overload_wait is None or reported.cycle_at is None:
        doubt = "" if reported.overload_wait else ", or longer if scrapes are rare"
        waiting = _Next(f"A pod can move once that has lasted {format_duration(wait)}{doubt}.")
        return _line("node", node, trouble, _just_left(situation, records, wait) or waiting)
    due = overload.since + wait
    if due + policy.signals.step > reported.cycle_at:
        trouble = f"{node} has been overloaded for {_roughly(situation.now - overload.since)}"
        return _line("node", node, trouble, _countdown(situation, due=due, allowed_at=allowed_at))._replace(lead="")
    if following := _just_left(situation, records, wait):
        return _line("node", node, trouble, following)
    # The descheduler looks back only a little further than the wait, so the overload may be much older.
    lasted = reported.cycle_at - overload.since
    trouble = f"{node} has been overloaded for at least {format_duration(lasted // _MINUTE * _MINUTE or lasted)}"
    unmoved = _Next(f"The last cycle moved no pod off it. Run `bayplan explain node {node}`.")
    return _line("node", node, trouble, unmoved)._replace(lead="")


def _just_left(situation: Situation, records: Sequence[EvictionRecord], wait: float) -> _Next | None:
    """Name a pod whose load the rates still include. The descheduler subtracts that load."""
    for record in records:
        if record.happened and situation.now - record.at < wait:
            return _Next(f"{record.namespace}/{record.pod} has just left it, which the metrics show only gradually.")
    return None


def _countdown(situation: Situation, *, due: float, allowed_at: float) -> _Next:
    """Say when a pod can move. `due` is when the overload will have lasted long enough."""
    seconds = _until_cycle(situation, max(due, allowed_at))
    why = " (a rate limit is used up until then)" if allowed_at > due else _why_wait_is_longer(situation)
    can_move = f"A pod{_in_namespaces(situation.policy)} can move"
    following = _retry(situation, can_move, seconds)
    return following._replace(sentence=f"{following.sentence.removesuffix('.')}{why}.")


def _limits_free_at(situation: Situation) -> dict[object, float]:
    """Return when the used-up rate limits next allow a move, by node. The cluster's time has the key None."""
    policy = situation.policy
    times: dict[object, float] = {}
    for limit in policy.eviction.limits:
        # A limit that grows with the number of pods cannot be sized from here.
        if limit.scope not in {"node", "cluster"} or limit.or_share is not None:
            continue
        counted = (record for record in situation.records if record.uses_limits)
        counted = (record for record in counted if policy.counts_against(record, limit))
        for key, used_at in limit_usage(limit, counted, now=situation.now).items():
            times[key] = max(times.get(key, 0.0), frees_at(limit, used_at) or 0.0)
    return times


def _why_wait_is_longer(situation: Situation) -> str:
    """Explain what `with_rate_windows` has added to the wait, which is as much as it added to the rate window."""
    policy = situation.policy
    extra = (situation.reported.overload_wait or 0.0) - policy.buoyancy.deschedule_after
    if extra <= 0 or situation.awaits_policy:
        return ""
    window = DEFAULT_RATE_WINDOW + extra
    # Only a window that was measured tells the scrape interval, and only roughly, since it is rounded up.
    is_measured = all(signal.rate_window == DEFAULT_RATE_WINDOW for signal in policy.signals.resources.values())
    if policy.signals.source == "prometheus" and is_measured and window == rate_window(_MINUTE):
        cause = "Prometheus scrapes about once a minute"
    else:
        cause = f"the metrics are averages over {format_duration(window)}"
    return f" (the wait is {format_duration(extra)} longer because {cause})"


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

    free_at = _limits_free_at(situation) if situation.reported.misses else {}
    for name in sorted(unmet, key=lambda name: (-services[name].missing, name)):
        if state_of(services[name]) is not ServiceState.MISSED:
            # While its only replica is being replaced, a service is not measured.
            if moving := _under_way(records.get(name, [])):
                yield _line("objective", name, f"{name} missed its objective", moving)
            continue
        worst = services[name].worst
        trouble = f"{name} misses its objective" + (f" ({worst})" if worst else "")
        own_records = records.get(name, [])
        own_blocks = blocked.get(name, [])
        if moving := _move_made(situation, own_records, own_blocks) or _halt(situation, despite_observing=True):
            yield _line("objective", name, trouble, moving)
            continue
        why, retry = _next_try(situation, name, own_blocks, free_at)
        observing = _halt(situation) or _Next("")
        line = _line("objective", name, trouble, _Next(f"{observing.sentence} {why}"))
        yield line._replace(
            message=f"{line.message} {retry.sentence}", in_seconds=retry.in_seconds, cron_run=retry.cron_run
        )


def _next_try(
    situation: Situation, name: str, blocked: Sequence[BlockedMove], free_at: Mapping[object, float]
) -> tuple[str, _Next]:
    """Return why no pod moves for a service yet, and when Bayplan looks for a move again."""
    miss = situation.reported.misses.get(name)
    lasts_at = miss.lasts_at if miss else 0.0
    # One pod leaves a node at a time, so a service may have to wait for another's move.
    allowed_at = max(free_at.get(None, 0.0), min(free_at.get(node, 0.0) for node in miss.nodes)) if miss else 0.0
    if block := min(_in_enforced(situation, blocked) or blocked, key=_block_order, default=None):
        why = _describe_block(block)
        due = max(block.until, allowed_at) if block.until else 0.0
    elif allowed_at > max(lasts_at, situation.now):
        why = "A rate limit is used up."
        due = allowed_at
    else:
        why = "A pod can move if the miss lasts and its node turns out to be the cause."
        return why, _retry(situation, "Bayplan checks that", _until_cycle(situation, lasts_at))
    return why, _retry(situation, "Bayplan tries again", _until_search(situation, _until_cycle(situation, due)))


def _until_search(situation: Situation, seconds: float) -> float:
    """Delay a cycle to the next that searches for cures. While some are blocked, that follows each look at services."""
    policy = situation.policy
    reported = situation.reported
    if reported.interval is None or not policy.protects_services:
        return seconds
    pause = policy.signals.resources[CPU].rate_window
    # Rare scrapes make the looks rarer, but not the pause after each longer.
    between_looks = pause + max(0.0, (reported.overload_wait or 0.0) - policy.buoyancy.deschedule_after)
    slack = reported.interval / 2
    since_look = (situation.now + seconds - situation.tolerances.at + slack) % between_looks - slack
    return seconds + pause - since_look if slack < since_look < pause else seconds


def _objective_misses(situation: Situation) -> dict[str, tuple[list[EvictionRecord], list[BlockedMove]]]:
    """Return the recent and the blocked moves for `slos`, by workload.

    Under a policy that learns nothing about services, the report lists none. A miss then shows only in these moves.
    """
    misses: dict[str, tuple[list[EvictionRecord], list[BlockedMove]]] = {}
    if situation.policy.learns_tolerances or not situation.policy.slos:
        return misses
    for record in situation.records:
        if record.rule == SOFT_SLO and record.workload and situation.now - record.at <= _RECENT:
            records, _ = misses.setdefault(f"{record.namespace}/{record.workload.name}", ([], []))
            records.append(record)
    for block in situation.reported.blocked:
        if block.rule == SOFT_SLO and block.texts and (workload := block.texts[-1].rpartition(" ")[2]):
            _, blocked = misses.setdefault(workload, ([], []))
            blocked.append(block)
    return misses


def _slo_lines(situation: Situation, names: Container[str]) -> Iterator[_Wait]:
    for name, (records, blocked) in sorted(_objective_misses(situation).items()):
        is_open = blocked or _under_way(records) or _would_move(situation, records)
        if is_open and name in names and (following := _next_move(situation, records, blocked)):
            yield _line("objective", name, f"{name} missed its objective", following)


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
    if not policy.acts_in(pod.namespace):
        return f"it only observes ({policy.why_observing(pod.namespace)})"
    return None if policy.carries_out_plans else "it only shows plans (plan.mode is observe)"


def _search_for_room(situation: Situation, pod: Pod) -> _Next:
    reported = situation.reported
    if situation.awaits_policy:
        return _AWAITS_POLICY
    if situation.plan is not None:
        return _Next(f"Bayplan looks for room once plan {situation.plan.name} has ended.")
    # A reason from before the pod existed is about other pods.
    is_current = (reported.no_plan_at or 0.0) >= pod.created_at
    why = _reason_for(pod, reported.no_plan) if reported.no_plan and is_current else None
    if why is None:
        return _Next("Bayplan checks whether moving other pods would help.")
    if why.startswith("larger than "):
        return _Next("It is too large for every node that it may run on, so moving other pods cannot help.")
    return _Next(f"The last search for room gave no plan: {why.rstrip('.')}.")


def _reason_for(pod: Pod, no_plan: str) -> str | None:
    """Return what the reason for having no plan says about this pod, or None if it is about other pods."""
    for reason in _NEXT_POD_REASON.split(no_plan):
        if reason.startswith(f"{pod}: "):
            return reason.removeprefix(f"{pod}: ")
    # Any other reason is about the whole search. It may name pods too, such as one that is in the way.
    return None if _ABOUT_ONE_POD.match(no_plan) else no_plan
