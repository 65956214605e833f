"""Checks that enforce a budget: time windows, victims per node, rolling limits and PodDisruptionBudgets."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final, NamedTuple

from policies.eviction.checks.max_in_flight import is_paced_plan
from policies.eviction.context import EvictionContext
from policies.model.eviction import FIX_LIMIT, PRESET_LIMITS, Limit, tightened
from policies.model.rules.windows import seconds_until_open
from policies.values.cluster import Pdb, WorkloadRef
from policies.values.evictions import Action, Candidate, EvictionRecord, Refusal, Scope, Urgency
from policies.values.formatting import format_count, format_duration
from policies.values.index import ClusterIndex, bound_node
from policies.values.indexer import index_by
from policies.values.plans import RELIEF, RULE
from policies.values.pods import Phase, Pod
from policies.values.records import may_count
from policies.values.surges import Cause, SurgePhase

type LimitKey = WorkloadRef | str | None
"""What a limit is counted by: a workload, the name of a namespace or node, or None for the cluster."""

_URGENT_PLANS: Final = frozenset({RULE, RELIEF})


def limit_key(limit: Limit, *, workload: WorkloadRef | None, namespace: str, node: str) -> LimitKey:
    match limit.scope:
        case "workload":
            return workload
        case "namespace":
            return namespace
        case "node":
            return node
    return None


def limit_usage(limit: Limit, records: Iterable[EvictionRecord], *, now: float) -> dict[LimitKey, list[float]]:
    """Return the times of the records in a limit's window, grouped by `limit_key`.

    A record exactly one window old is excluded; one dated in the future (clock skew) is included.
    """
    usage: dict[LimitKey, list[float]] = {}
    for record in records:
        if record.at > now - limit.window:
            key = limit_key(limit, workload=record.workload, namespace=record.namespace, node=record.node)
            usage.setdefault(key, []).append(record.at)
    return usage


def frees_at(limit: Limit, times: Iterable[float]) -> float | None:
    """Return the time at which an exhausted limit will allow the next eviction.

    Return None if the limit is not exhausted, or if it allows no evictions at all.
    """
    used = sorted(times)
    return used[-limit.max] + limit.window if 0 < limit.max <= len(used) else None


PER_CYCLE: Final = "victims-per-node"


def check_per_cycle(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Bayplan has already chosen `eviction.victimsPerNode` of this node's pods in this cycle.

    What to do: Wait.

    This does not delay `evenOut`.
    """
    if candidate.evens_out:
        return None
    most = context.policy.eviction.victims_per_node
    chosen = sum(
        1 for victim in context.victims if victim.candidate.node == candidate.node and not victim.candidate.pod.ended
    )
    if chosen < most:
        return None
    pods = format_count(chosen, "pod")
    message = f"{pods} on {candidate.node} already chosen in this cycle (eviction.victimsPerNode is {most})"
    return Refusal(PER_CYCLE, message, Scope.NODE)


def evictions_in_window(
    candidate: Candidate, limit: Limit, context: EvictionContext, *, rule: str | None = None
) -> list[float]:
    """Return the times of the evictions within a limit's window and scope, oldest first.

    This includes every record that `EvictionContext.counts` accepts, whichever process wrote it. Victims of this cycle
    that have no record yet count as evicted now. If `rule` is given, only that rule's evictions count.
    """
    records = _records(candidate, limit, context)
    if not records and not context.victims:
        return []
    key = limit_key_of(candidate, limit, context)
    cleans = candidate.action is Action.CLEAN_UP
    counts = context.counts_as_clean_up if cleans else context.uses_limits
    shares = partial(_shares_limit, candidate, limit, context, rule)
    counted = (record for record in records if counts(record) and shares(record))
    counted = (record for record in counted if rule is None or record.is_for_rule(rule))
    if not context.urgency(candidate).can_wait:
        counted = (_as_against(candidate, record, limit, context) for record in counted)
    victims = (victim.candidate for victim in context.unrecorded_victims())
    chosen = (move for move in victims if rule in {None, move.rule, context.for_rule, *move.for_rules} and shares(move))
    begin = context.now - limit.window
    at = [record.at for record in counted if record.at > begin]
    at += [
        context.now
        for other in chosen
        if (other.action is Action.CLEAN_UP) == cleans and limit_key_of(other, limit, context) == key
    ]
    return sorted(at)


def _shares_limit(
    candidate: Candidate, limit: Limit, context: EvictionContext, rule: str | None, move: Candidate | EvictionRecord
) -> bool:
    """Return whether a move uses up a limit on a candidate. `rule` is the rule that the limit belongs to, if any."""
    policy = context.policy
    general = policy.eviction.limits if context.section == "eviction" else context.single_limits
    if rule is None and policy.is_paced_fix(move, general):
        shared = (written for written in general if written not in PRESET_LIMITS)
    elif (own := policy.own_limits_of(move.rule)) is None or own == policy.own_limits_of(candidate.rule):
        return True
    else:
        shared = (written for written in general if policy.counts_against(move, written))
    return any(sized_limit(written, candidate, context) == limit for written in shared)


def _as_against(urgent: Candidate, record: EvictionRecord, limit: Limit, context: EvictionContext) -> EvictionRecord:
    """Date a surge at its start if it has evicted nothing and must not hold up an urgent move."""
    surge = record.surge
    if surge is None:
        return record
    lesser = context.urgency(urgent) < context.policy.urgency_of(record.rule)
    if record.surging:
        # A limit of 1 has no part to keep. The surge is overtaken, and `_is_overtaken` makes it wait in turn.
        single = context.section == "eviction" and not (context.purpose or surge.plan)
        about_to_help = urgent.is_backup and record.verification.ready_at is not None
        yields = lesser and single and limit.max == 1 and surge.phase is SurgePhase.DETACHED and not about_to_help
    else:
        yields = surge.cause is Cause.PLAN_ENDED or (lesser and not record.happened)
    return replace(record, at=surge.started_at) if yields else record


def _is_overtaken(begun: Candidate, limit: Limit, context: EvictionContext) -> bool:
    """Return whether another single move holds the only place of a limit.

    Of two open surges the more urgent one holds it, unless that is only a backup: then the first to evict does.
    """
    if limit.max != 1:
        return False
    urgency = context.urgency(begun)
    for record in _records(begun, limit, context):
        if record.rule in _URGENT_PLANS or not context.uses_limits(record):
            continue
        if limit in PRESET_LIMITS and context.policy.is_paced_fix(record):
            continue
        other = context.policy.urgency_of(record.rule)
        surge = record.surge
        evicts = surge is None or surge.phase in {SurgePhase.EVICTING, SurgePhase.DONE}
        if other < urgency and (evicts or not record.is_backup or record.node != begun.node):
            return True
        if other > urgency and evicts and surge is not None and not surge.plan:
            return True
    return False


def limit_key_of(candidate: Candidate, limit: Limit, context: EvictionContext) -> LimitKey:
    return limit_key(limit, workload=context.ref(candidate), namespace=candidate.pod.namespace, node=candidate.node)


def sized_limit(limit: Limit, candidate: Candidate, context: EvictionContext) -> Limit:
    """Return a limit with its `orShare` turned into a `max` for the candidate's workload, namespace or node."""
    if limit.or_share is None:
        return limit
    return sized_for_key(limit, limit_key_of(candidate, limit, context), context.view)


def sized_for_key(limit: Limit, key: LimitKey, view: ClusterIndex) -> Limit:
    """Return a limit with its `orShare` turned into a `max` for one of its keys."""
    if limit.or_share is None:
        return limit
    if limit.scope == "workload":
        workload = view.cluster.workloads.get(key) if isinstance(key, WorkloadRef) else None
        return limit.for_size(0 if workload is None else workload.wanted or 0)
    return limit.for_size(view.derive(_count_pods, limit.scope)[key])


def _count_pods(pods: Mapping[str, Pod], scope: str) -> Counter[LimitKey]:
    """Count the live, bound pods under each key of a limit with this scope."""
    if scope == "namespace":
        return Counter({name: len(group) for name, group in index_by(pods, _namespace_if_bound).items()})
    counts = Counter[LimitKey]({name: len(group) for name, group in index_by(pods, bound_node).items()})
    return counts if scope == "node" else Counter({None: counts.total()})


def _namespace_if_bound(pod: Pod) -> str | None:
    return None if bound_node(pod) is None else pod.namespace


def _records(candidate: Candidate, limit: Limit, context: EvictionContext) -> Sequence[EvictionRecord]:
    """Return the records within a limit's window that have the candidate's key, oldest first."""

    def group() -> dict[LimitKey, list[EvictionRecord]]:
        found: dict[LimitKey, list[EvictionRecord]] = {}
        for record in context.view.records.after(context.now - limit.window, among=may_count):
            key = limit_key(limit, workload=record.workload, namespace=record.namespace, node=record.node)
            found.setdefault(key, []).append(record)
        return found

    by_key = context.view.memo((_records, limit.scope, limit.window), group) if context.records else None
    return by_key.get(limit_key_of(candidate, limit, context), ()) if by_key else ()


LIMITS: Final = "limits"
_WIDTH: Final = {"cluster": 0, "namespace": 1, "node": 2, "workload": 3}
_KEPT_PART: Final = 5  # arbitrary
_LEAST_KEPT: Final = 2  # one for load, and one for memory


class Allowance(NamedTuple):
    """A limit as it applies to one candidate, with a plain `max`.

    `section` is where the policy sets it, and empty for `FIX_LIMIT`. `rule` is the rule whose evictions it counts, if
    not all. `kept` of its places are only for more urgent moves.
    """

    limit: Limit
    section: str
    rule: str | None = None
    kept: int = 0

    def left(self, candidate: Candidate, context: EvictionContext) -> int:
        """Return how many more evictions like the candidate's it allows now."""
        used = evictions_in_window(candidate, self.limit, context, rule=self.rule)
        return max(0, self.limit.max - self.kept - len(used))


def check_limits(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A rate limit for the workload, namespace, node or cluster is used up.

    Moves that are not urgent leave about a fifth of each limit for overloaded nodes.

    What to do: If a limit blocks moves for hours, find the cause of the load before you raise it in `eviction.limits`.

    All limits apply at once, and 0 forbids all evictions. Counts come from the EvictionRecords, so they survive
    restarts. Begun surges and evictions with an unknown outcome count; observed ones count only while observing.

    A rule's own `limits` count only its evictions and relief plans. Clean-ups are counted apart, and the moves
    of consolidation count only against their own limits. So do paced moves, except that a limit which is stricter than
    the default of its scope binds and counts them too. Such a limit also binds relief plans. A fix that starts its
    replacement first skips the preset's limits, but none that the user has written.

    Repairs and optional moves leave a fifth of each limit unused (at least 2 evictions, but at most half). Urgency
    decides who gets the last ones.
    """
    return _first_exhausted(allowances(candidate, context), candidate, context)


def check_node_limits(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Ask only the limits that are the same for every pod of the candidate's node and rule."""
    shared = (allowance for allowance in allowances(candidate, context) if allowance.limit.scope in {"cluster", "node"})
    return _first_exhausted(shared, candidate, context)


def _first_exhausted(among: Iterable[Allowance], candidate: Candidate, context: EvictionContext) -> Refusal | None:
    for allowance in sorted(among, key=lambda allowance: _WIDTH[allowance.limit.scope]):
        begun = candidate.replacement is not None and allowance.limit.max > 0
        keeps_place = begun and not _is_overtaken(candidate, allowance.limit, context)
        if not keeps_place and not allowance.left(candidate, context):
            return _exhausted(allowance, candidate, context)
    return None


def allowances(candidate: Candidate, context: EvictionContext) -> Iterator[Allowance]:
    """Yield each limit on a candidate. The check and the solver's budgets both come from here."""
    policy = context.policy
    section = context.policy.own_limits_of(candidate.rule) or context.section
    if (settings := policy.rules.get(candidate.rule)) is not None and settings.has_own_limits:
        for limit in (sized_limit(written, candidate, context) for written in tightened(policy.eviction.limits)):
            yield Allowance(limit, context.section, kept=urgent_part(limit.max))
        yield from (
            Allowance(sized_limit(written, candidate, context), section, candidate.rule) for written in settings.limits
        )
        return
    yield from _shared_allowances(candidate, context, section)
    if context.single_limits and (context.purpose == RELIEF or is_paced_plan(context)):
        yield from (
            Allowance(sized_limit(written, candidate, context), "eviction")
            for written in tightened(context.single_limits)
        )
    # A plan's moves use up the limits of single moves too. It cannot be cut short, so it leaves just one place.
    for limit in (sized_limit(written, candidate, context) for written in context.single_limits):
        if kept_places(limit.max, candidate, context):
            yield Allowance(limit, "eviction", kept=1)
    rule = context.for_rule or candidate.rule
    if rule in policy.rules:
        for limit in policy.rules[rule].limits:
            yield Allowance(sized_limit(limit, candidate, context), f"rules.{rule}", rule)


def _shared_allowances(candidate: Candidate, context: EvictionContext, section: str) -> Iterator[Allowance]:
    """Yield `eviction.limits`. For a paced fix, `FIX_LIMIT` takes the place of the preset's."""
    binding = context.policy.eviction.limits
    if context.policy.is_paced_fix(candidate):
        binding = tuple(written for written in binding if written not in PRESET_LIMITS)
        yield Allowance(sized_limit(FIX_LIMIT, candidate, context), "", candidate.rule)
    for limit in (sized_limit(written, candidate, context) for written in binding):
        kept = kept_places(limit.max, candidate, context)
        if limit.scope == "node" and candidate.node in context.newly_saturated and context.urgency(candidate).can_wait:
            kept = max(kept, min(1, limit.max))
        yield Allowance(limit, section, kept=kept)


def urgent_part(most: int) -> int:
    """Return how many places of a limit of `most` are only for urgent moves."""
    return min(most // 2, max(_LEAST_KEPT, most // _KEPT_PART))


def kept_places(most: int, candidate: Candidate, context: EvictionContext) -> int:
    """Return how many places of a shared limit of `most` a candidate leaves to more urgent moves."""
    policy = context.policy
    urgency = context.urgency(candidate)
    # Urgent moves need the extender, and share no limit with clean-ups or moves that have limits of their own.
    apart = policy.own_limits_of(context.purpose or candidate.rule)
    if not policy.needs_steering or apart or candidate.action is Action.CLEAN_UP:
        return 0
    part = urgent_part(most)
    if urgency.can_wait:
        return part
    single = urgency is Urgency.LOAD and bool(candidate.rule) and context.section == "eviction"
    return int(single and part > 1 and any(rule.enabled and rule.urgency < urgency for rule in policy.rules.values()))


def limits_never_allow(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a limit of 0 applies. A share only raises `max`, so most policies need no limit sized."""
    rule = context.policy.rules.get(context.for_rule or candidate.rule)
    written = (*context.policy.eviction.limits, *context.single_limits, *(rule.limits if rule else ()))
    sized = (allowance.limit for allowance in allowances(candidate, context))
    return not all(limit.max for limit in written) and not all(limit.max for limit in sized)


def _exhausted(allowance: Allowance, candidate: Candidate, context: EvictionContext) -> Refusal:
    limit, section, rule, kept = allowance
    used = evictions_in_window(candidate, limit, context, rule=rule)
    frees = frees_at(limit.model_copy(update={"max": limit.max - kept}), used)
    state = f"{len(used)} used, {kept} kept for more urgent moves" if kept else f"{len(used)} used"
    if frees is not None:
        state += f", next in {format_duration(frees - context.now)}"
    elif not kept:
        state = "no evictions allowed"
    source = f"in {section}.limits" if section else f"for fixes by {rule}"
    message = f"{limit.scope} limit of {limit.max} per {format_duration(limit.window)} {source}: {state}"
    return Refusal(LIMITS, message, Scope(limit.scope), until=frees)


PDB: Final = "pdb"


def check_pdb(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A PodDisruptionBudget (PDB) allows no eviction now.

    Bayplan also blocks the eviction if two PDBs select the pod, or if the PDB's status is unknown. If the replacement
    can start first, `minAvailable: 1` does not block a single replica.

    What to do: Add a replica, or let the PDB allow one disruption.

    All victims of the cycle count. A PDB whose controller failed (`SyncFailed`) blocks too. An unready pod does not use
    up the budget if the PDB has enough healthy pods or sets `unhealthyPodEvictionPolicy: AlwaysAllow`.
    """
    budgets = context.view.pdbs_of(candidate.pod)
    # The Eviction API ignores PDBs for a Pending pod.
    if not budgets or (candidate.action is Action.RESTART and candidate.pod.phase is Phase.PENDING):
        return None
    if len(budgets) > 1:
        return Refusal(PDB, f"several PDBs: {', '.join(sorted(map(str, budgets)))} select {candidate.pod}")
    pdb = budgets[0]
    if pdb.disruptions_allowed is None:
        why = f"its controller failed: {pdb.failure}" if pdb.failure else "its status is missing or out of date"
        return Refusal(PDB, f"cannot tell what PDB {pdb} allows: {why}")
    if candidate.surge or exempt_from_pdb(candidate.pod, pdb):
        return None
    evicted = (victim.candidate.pod for victim in context.victims if not victim.candidate.surge)
    used = sum(1 for pod in evicted if _draws_on(pdb, pod, context))
    if pdb.disruptions_allowed > used:
        return None
    chosen = f", {used} used by this cycle" if used else ""
    return Refusal(PDB, f"PDB {pdb} allows {max(0, pdb.disruptions_allowed)}{chosen}")


def exempt_from_pdb(pod: Pod, pdb: Pdb) -> bool:
    """Return whether a pod is unready and the PDB lets it be evicted without using the budget."""
    if pod.ready:
        return False
    return pdb.always_allows_unhealthy or 0 < pdb.desired_healthy <= pdb.healthy


def _draws_on(pdb: Pdb, pod: Pod, context: EvictionContext) -> bool:
    """Return whether a victim of this cycle must still be deducted from a PDB.

    The API server has already deducted victims that are terminating or gone.
    """
    known = context.cluster.pods.get(pod.uid)
    standing = known is not None and not known.terminating and not known.ended
    return standing and pdb in context.view.pdbs_of(pod) and not exempt_from_pdb(pod, pdb)


WINDOW: Final = "window"


def check_window(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The rule has maintenance windows, and none of them is open.

    What to do: Wait.
    """
    rule = context.for_rule or candidate.rule
    settings = context.policy.rules.get(rule)
    if settings is None or not (wait := seconds_until_open(settings.windows, context.now)):
        return None
    return Refusal(WINDOW, f"rules.{rule}.windows next opens in {format_duration(wait)}", until=context.now + wait)


def pdb_never_allows(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a pod's PDB would refuse an eviction even if all of its pods were healthy."""

    def count_covered() -> Counter[str]:
        pods = (pod for pod in context.cluster.pods.values() if not pod.ended)
        return Counter(str(pdb) for pod in pods for pdb in context.view.pdbs_of(pod))

    pdb, *others = context.view.pdbs_of(candidate.pod)
    if others or pdb.failure or pdb.never_allows:
        return True
    return pdb.desired_healthy >= context.view.memo(pdb_never_allows, count_covered)[str(pdb)]
