"""Find the policy settings and PDBs that prevent a plan.

The caller removes these restrictions with `lift` and solves again. The function `barriers` then reports which of them
the new plan would violate.
"""

import math
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any, Final

from policies.eviction.checks import history, max_in_flight
from policies.eviction.checks.checkpoints import (
    job_obstacles,
    job_of,
    moves_as_job,
    moves_with_siblings,
    with_willing_jobs,
)
from policies.eviction.checks.limits import allowances, evictions_in_window, exempt_from_pdb
from policies.eviction.checks.order import longest_grace, under_plan
from policies.eviction.context import EvictionContext
from policies.model.eviction import Eviction, Limit, tightened
from policies.model.fields import duration_text
from policies.model.plan import MOST_ENTRIES, PlanEviction
from policies.model.policy import move_cost
from policies.model.rules.base import RuleSettings
from policies.plans.purposes.registry import PENDING_PODS
from policies.values.cluster import ready_for
from policies.values.evictions import Victim
from policies.values.formatting import format_count
from policies.values.plans import PlanEntry
from policies.values.workload_kinds import traits_of

_PLENTY: Final = 10**6  # disruptions that a PDB allows once it is lifted


class BarrierKind(StrEnum):
    """A kind of restriction that can block a plan. Those that operators are least willing to relax come first."""

    PDB = "pdb"
    JOB = "job"
    FLOOR = "minReadyReplicas"
    GRACE = "maxGrace"
    AGE = "minPodAge"
    PRICE = "price"
    SIZE = "maxDisruptions"
    TOGETHER = "victimsPerWorkload"
    CLUSTER = "cluster"
    NAMESPACE = "namespace"
    NODE = "node"
    WORKLOAD = "workload"


_SCOPES: Final = (BarrierKind.CLUSTER, BarrierKind.NAMESPACE, BarrierKind.NODE, BarrierKind.WORKLOAD)
_OF_EVICTION: Final[Mapping[BarrierKind, tuple[str, Any]]] = {
    BarrierKind.FLOOR: ("min_ready_replicas", 0),
    BarrierKind.AGE: ("min_pod_age", 0.0),
    BarrierKind.TOGETHER: ("victims_per_workload", "any"),
}
_OF_PLAN: Final[Mapping[BarrierKind, tuple[str, Any]]] = {
    BarrierKind.GRACE: ("max_grace", math.inf),
    BarrierKind.PRICE: ("price", "any"),
    BarrierKind.SIZE: ("max_disruptions", MOST_ENTRIES),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Barrier:
    """A restriction that blocked a plan: its name, its current value, and a value that would allow the plan.

    `says` optionally describes the current value in words.
    """

    name: str
    allowed: str
    enough: str
    says: str = ""

    @property
    def anonymous(self) -> str:
        """The name of a setting, or only the kind of an object: `a PDB`."""
        kind, _, name = self.name.partition(" ")
        return f"a {kind}" if name else kind

    def __str__(self) -> str:
        return f"{self.name} {self.says or f'is {self.allowed}'}, {self.enough} would be enough"


def lift(context: EvictionContext, bounds: Collection[BarrierKind]) -> EvictionContext:
    """Return a context in which the given types of restriction are lifted.

    Restrictions that the API server itself enforces remain.
    """
    context = with_willing_jobs(context) if BarrierKind.JOB in bounds else context
    plan = context.policy.plan
    eviction = {name: value for bound, (name, value) in _OF_EVICTION.items() if bound in bounds}
    changes = {name: value for bound, (name, value) in _OF_PLAN.items() if bound in bounds}
    own = plan.eviction
    if own.follows_rolling_update and BarrierKind.TOGETHER in bounds:  # or these would be lifted with the pace
        own = own.model_copy(update={"limits": (*own.limits, *tightened(context.policy.eviction.limits))})
    changes["eviction"] = _without_limits(own, bounds).model_copy(update=eviction)
    section = plan.model_copy(update=changes)
    cluster = context.cluster
    if BarrierKind.PDB in bounds:
        known = (
            pdb if pdb.disruptions_allowed is None else replace(pdb, disruptions_allowed=_PLENTY)
            for pdb in cluster.pdbs
        )
        cluster = replace(cluster, pdbs=tuple(known))
    rules = {name: _without_limits(rule, bounds) for name, rule in context.policy.rules.items()}
    lifted = {"plan": section, "rules": rules, "eviction": _without_limits(context.policy.eviction, bounds)}
    return replace(context, cluster=cluster, policy=context.policy.model_copy(update=lifted))


def _without_limits[Limited: (Eviction, PlanEviction, RuleSettings)](
    section: Limited, bounds: Collection[BarrierKind]
) -> Limited:
    return section.model_copy(update={"limits": tuple(limit for limit in section.limits if limit.scope not in bounds)})


def barriers(context: EvictionContext, entries: Iterable[PlanEntry]) -> Mapping[BarrierKind, tuple[Barrier, ...]]:
    """Return the restrictions that forbid a plan with these entries, by kind."""
    needs = _BarrierFinder(under_plan(context), entries)
    found = {bound: tuple(needs.barriers(bound)) for bound in BarrierKind}
    return {bound: barriers for bound, barriers in found.items() if barriers}


class _BarrierFinder:
    """Finds the restrictions that a plan violates, given a plan that was solved with restrictions lifted."""

    def __init__(self, context: EvictionContext, entries: Iterable[PlanEntry]) -> None:
        self.context = context
        self.entries = tuple(entries)
        steps = (entry for entry in self.entries if entry.disrupts)
        self.victims = [PENDING_PODS.candidate(step, context.cluster.pods[step.uid]) for step in steps]
        self._replicas = [victim for victim in self.victims if not moves_as_job(victim.pod, context)]

    def barriers(self, bound: BarrierKind) -> Iterator[Barrier]:
        """Yield the plan's violations of one kind of restriction."""
        plan = self.context.policy.plan
        victims = self.victims
        if bound in _SCOPES:
            yield from self._limits(bound)
        elif bound is BarrierKind.PDB:
            yield from self._pdbs()
        elif bound is BarrierKind.JOB:
            yield from self._jobs()
        elif bound is BarrierKind.FLOOR:
            least = plan.eviction.min_ready_replicas
            left = self._left_ready()
            if left < least:
                yield Barrier(name="plan.eviction.minReadyReplicas", allowed=str(least), enough=str(max(0, left)))
        elif bound is BarrierKind.TOGETHER:
            most = plan.eviction.victims_per_workload
            needed = self._together()
            if needed > plan.eviction.fixed_victims:
                yield Barrier(name="plan.eviction.victimsPerWorkload", allowed=str(most), enough=str(needed))
        elif bound is BarrierKind.SIZE:
            yield from _above("plan.maxDisruptions", plan.max_disruptions, len(victims))
        elif bound is BarrierKind.PRICE:
            placed = sum(entry.source is None for entry in self.entries)
            cost = sum(move_cost(victim.pod, self.context.policy) for victim in victims)
            yield from _above("plan.price", plan.price, math.ceil(cost / max(1, placed)))
        else:
            yield from self._times(bound)

    def _times(self, bound: BarrierKind) -> Iterator[Barrier]:
        plan = self.context.policy.plan
        now = self.context.now
        graces = [victim.pod.grace_seconds for victim in self._replicas]
        ages = [now - victim.pod.ready_since for victim in self.victims if victim.pod.ready_since is not None]
        nodes = self.context.cluster.nodes
        ages += [ready_for(nodes[entry.target], now) for entry in self.entries if entry.disrupts and entry.target]
        setting, longest = longest_grace(self.context)
        if bound is BarrierKind.GRACE and max(graces, default=0.0) > longest:
            yield _spans(setting, longest, math.ceil(max(graces)))
        if bound is BarrierKind.AGE and min(ages, default=math.inf) < plan.eviction.min_pod_age:
            yield _spans("plan.eviction.minPodAge", plan.eviction.min_pod_age, max(0, math.floor(min(ages))))

    def _limits(self, scope: str) -> Iterator[Barrier]:
        context = self.context
        needed = dict[tuple[str, float], tuple[Limit, int]]()
        for victim in self.victims:
            for limit, section, rule, kept in allowances(victim, context):
                count = len(evictions_in_window(victim, limit, context, rule=rule)) + kept + 1
                if limit.scope == scope and count > max(limit.max, needed.get((section, limit.window), (limit, 0))[1]):
                    needed[section, limit.window] = limit, count
            context = context.plus(Victim(candidate=victim, destination=None))
        where = "in total" if scope == "cluster" else f"per {scope}"
        for (section, window), (limit, count) in needed.items():
            says = f"allow {format_count(limit.max, 'eviction')} {where} in {duration_text(window)}"
            yield Barrier(name=f"{section}.limits", allowed=str(limit.max), enough=str(count), says=says)

    def _jobs(self) -> Iterator[Barrier]:
        context = self.context
        found = dict[str, list[tuple[str, str]]]()
        for victim in self.victims:
            if job := job_of(victim.pod, context.cluster):  # its last pod needs the most retries
                found[str(job)] = [*job_obstacles(victim.pod, job, context)] or found.get(str(job), [])
            context = context.plus(Victim(candidate=victim, destination=None))
        for name, obstacles in found.items():
            yield from (Barrier(name=name, allowed="0", enough=change, says=says) for says, change in obstacles)

    def _pdbs(self) -> Iterator[Barrier]:
        drawn = Counter(
            (str(pdb), pdb.disruptions_allowed or 0)
            for victim in self.victims
            for pdb in self.context.view.pdbs_of(victim.pod)
            if not (victim.surge or exempt_from_pdb(victim.pod, pdb))
        )
        for (name, allowed), count in sorted(drawn.items()):
            if count > allowed:
                yield Barrier(
                    name=f"PDB {name}",
                    allowed=str(allowed),
                    enough=str(count),
                    says=f"allows {format_count(allowed, 'disruption')}",
                )

    def _left_ready(self) -> int:
        """Return the fewest Ready replicas that any disrupted workload keeps."""
        ready = self.context.view.ready_of
        gone = Counter(self.context.ref(victim) for victim in self._replicas if victim.pod.ready and not victim.surge)
        return min((len(ready.get(ref, ())) - count for ref, count in gone.items()), default=_PLENTY)

    def _together(self) -> int:
        """Return the lowest `victimsPerWorkload` that would allow the plan.

        It is at least 2 if a replica that is still starting would block an eviction.
        """
        freely = replace(self.context, per_workload=math.inf)
        gone = Counter(self.context.ref(victim) for victim in self.victims)
        most = 0
        for victim in self.victims:
            ref = self.context.ref(victim)
            if ref is None or traits_of(ref).ordered or moves_with_siblings(victim.pod, self.context):
                continue
            if victim.surge and max_in_flight.is_paced(victim, self.context):
                continue
            moving = max(sum(1 for _ in history.in_flight(ref, freely)), len(history.starting_siblings(victim, freely)))
            pinned = bool(history.starting_siblings(victim, replace(self.context, per_workload=1)))
            most = max(most, gone[ref] + moving, 1 + pinned)
        return most


def _above(name: str, most: int | str, needed: int) -> Iterator[Barrier]:
    if isinstance(most, int) and needed > most:
        yield Barrier(name=name, allowed=str(most), enough=str(needed))


def _spans(name: str, allowed: float, enough: float) -> Barrier:
    return Barrier(name=name, allowed=duration_text(allowed), enough=duration_text(enough))
