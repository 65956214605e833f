"""Follows each pod through its moves, to check the rolling limits and that no move undoes another.

Moves are read from what happens to pods. Bayplan's records and plans only say which limits a move claims.
"""

import math
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import Final, Literal

from controlplane.findings import Finding, Violation
from controlplane.objects import Object
from controlplane.observer import Key, ObjectRevision, ReplayedState, controller, is_active_pod, replica_set_of
from controlplane.soak.leftovers import is_open
from controlplane.surges import is_marked_for_drain

SINGLE: Final = "single"
PLAN: Final = "plan"
CONSOLIDATION: Final = "consolidation"
RELIEF: Final = "relief"
NO_RULE: Final = "no rule"
_MEMORY_RULE: Final = "memory"
_FOR_RULE: Final = "forRule."
_REPLACED_WITHIN: Final = 90.0  # seconds after an eviction; a later pod is there for another reason
_MAX_SURGE: Final = 0.25
_ROUNDING: Final = 1.0  # records have whole seconds


@dataclass(frozen=True, slots=True)
class Limit:
    """At most `most` moves may begin within `window` seconds in one workload, namespace, node or the cluster.

    With `or_replicas`, as many as the workload has replicas, if that is more.
    """

    scope: Literal["workload", "namespace", "node", "cluster"]
    most: int
    window: float
    or_replicas: bool = False


@dataclass(slots=True, kw_only=True, eq=False)
class AuditedMove:
    """An eviction by Bayplan, or a surge. `ended` is infinite while it lasts, and `done` says that the pod was evicted.

    `budget` is `SINGLE`, `PLAN` or `CONSOLIDATION`. `earlier` is the move of which this pod was the replacement.
    `asked_by` is the rule for which a relief plan made the move, or else the same as `rule`. `plan` is the open
    plan that listed the pod when the move began. `departing` has the pods that were then terminating or surging away;
    like `replacement`, they are given as `namespace/name`.
    """

    pod: str
    workload: Key
    replicas: int
    source: str
    began: float
    rule: str
    asked_by: str
    budget: str
    earlier: AuditedMove | None
    plan: Object | None
    meant_for: str | None
    departing: frozenset[str]
    ended: float = math.inf
    surged: bool = False
    done: bool = False
    target: str = ""
    replacement: str = ""

    def __str__(self) -> str:
        return f"{self.rule} moved {self.pod} from {self.source} to {self.target or 'no node'} at {clock(self.began)}"

    def counted_in(self, scope: str) -> str:
        """Return the name under which a limit of this scope counts the move."""
        _, namespace, name = self.workload
        return {"workload": f"{namespace}/{name}", "namespace": namespace, "node": self.source}.get(scope, "")


def clock(at: float) -> str:
    """Return the time of day of Unix seconds."""
    return f"{datetime.fromtimestamp(at, UTC):%H:%M:%S}"


@dataclass
class _Tracer:
    evicted: Container[str]
    held: Container[str]
    state: ReplayedState = field(default_factory=ReplayedState)
    moves: list[AuditedMove] = field(default_factory=list)
    records: dict[str, Object] = field(default_factory=dict)  # their specs by pod UID, like the next two
    surging: dict[str, AuditedMove] = field(default_factory=dict)
    origins: dict[str, AuditedMove] = field(default_factory=dict)
    unreplaced: dict[AuditedMove, str] = field(default_factory=dict)  # with the `_seat` that is empty

    def step(self, change: ObjectRevision) -> None:
        body = change.body
        if change.kind == "EvictionRecord":
            self.records[body["spec"]["pod"]["uid"]] = body["spec"]
        elif change.kind == "Pod":
            before = self.state.find("Pod", body["metadata"]["namespace"], body["metadata"]["name"])
            if before is None:
                self._created(body, change.at)
            elif is_active_pod(before):
                self._changed(before, change)
            if origin := self.origins.get(body["metadata"]["uid"]):
                origin.target, origin.replacement = body["spec"].get("nodeName", ""), _name(body)
        self.state.apply(change)

    def _created(self, pod: Object, at: float) -> None:
        for move, seat in self.unreplaced.items():
            if seat == _seat(pod) and at <= move.ended + _REPLACED_WITHIN * move.done:
                self.origins[pod["metadata"]["uid"]] = move
                del self.unreplaced[move]
                return

    def _changed(self, before: Object, change: ObjectRevision) -> None:
        uid, after = before["metadata"]["uid"], change.body
        if change.gone or not is_active_pod(after):
            move = self.surging.pop(uid, None)
            if move is None and uid in self.evicted and not is_marked_for_drain(before):
                move = self._begin(replace(change, body=before))
            if move is not None:
                move.ended, move.done = change.at, uid in self.evicted
        elif replica_set_of(before) and not replica_set_of(after):
            if not (uid in self.held and is_marked_for_drain(after)):
                self.surging[uid] = self._begin(replace(change, body=before))
                self.surging[uid].surged = True
        elif replica_set_of(after) and uid in self.surging:
            self.surging.pop(uid).ended = change.at

    def _begin(self, seen: ObjectRevision) -> AuditedMove:
        pod, metadata = seen.body, seen.body["metadata"]
        record = self.records.get(metadata["uid"], {})
        rule, evidence = record.get("rule", NO_RULE), record.get("evidence") or ()
        plan, entry = self._find_plan(metadata["uid"])
        planned = plan is not None
        pods = (body for (kind, _, _), body in self.state.objects.items() if kind == "Pod")
        departing = (one for one in pods if not is_active_pod(one) or one["metadata"]["uid"] in self.surging)
        workload = self.state.workload(pod) or ("Pod", metadata["namespace"], metadata["name"])
        move = AuditedMove(
            pod=metadata["name"],
            workload=workload,
            replicas=self.state.objects.get(workload, {}).get("spec", {}).get("replicas", 1),
            source=pod["spec"].get("nodeName", ""),
            began=seen.at,
            rule=rule,
            asked_by=next((key.removeprefix(_FOR_RULE) for key in evidence if key.startswith(_FOR_RULE)), rule),
            budget=CONSOLIDATION if rule == CONSOLIDATION else PLAN if planned else SINGLE,
            plan=plan,
            meant_for=entry.get("target") or record.get("destination"),
            departing=frozenset(map(_name, departing)),
            earlier=self.origins.get(metadata["uid"]),
        )
        self.moves.append(move)
        self.unreplaced[move] = _seat(pod)
        return move

    def _find_plan(self, uid: str) -> tuple[Object | None, Object]:
        """Return the open plan that lists a pod, and that entry."""
        objects = self.state.objects.items()
        plans = (body for (kind, _, _), body in objects if kind == "PlacementPlan" and is_open(kind, body))
        for plan in plans:
            for entry in plan["spec"].get("entries") or ():
                if entry.get("uid") == uid:
                    return plan, entry
        return None, {}


def _name(pod: Object) -> str:
    return f"{pod['metadata']['namespace']}/{pod['metadata']['name']}"


def _seat(pod: Object) -> str:
    """Return what a pod shares with its replacement: its ReplicaSet, or in a StatefulSet its name."""
    owner, metadata = controller(pod) or {}, pod["metadata"]
    return f"{metadata['namespace']}/{owner['name'] if owner.get('kind') == 'ReplicaSet' else metadata['name']}"


def trace_moves(
    changes: Sequence[ObjectRevision], *, evicted: Container[str], held: Container[str]
) -> list[AuditedMove]:
    """Return the moves in the order of their start. A surge for a drain is none.

    `evicted` has the UIDs of the pods that Bayplan evicted, and `held` of those for which a drain has waited.
    """
    tracer = _Tracer(evicted, held)
    for change in changes:
        tracer.step(change)
    return tracer.moves


def over_limits(moves: Sequence[AuditedMove], limits: Mapping[str, Sequence[Limit]]) -> Iterator[str]:
    """Yield each move that began although one of its limits was used up. Consolidation is counted apart."""
    for at, move in enumerate(moves):
        peers = [one for one in moves[: at + 1] if (one.budget == CONSOLIDATION) == (move.budget == CONSOLIDATION)]
        yield from _exceeded(move, peers, limits[move.budget], "the limit")


def over_rule_limits(moves: Sequence[AuditedMove], limits: Mapping[str, Sequence[Limit]]) -> Iterator[str]:
    """Yield each move that began although a limit of the rule that asked for it was used up."""
    for at, move in enumerate(moves):
        peers = [one for one in moves[: at + 1] if one.asked_by == move.asked_by]
        yield from _exceeded(move, peers, limits.get(move.asked_by, ()), f"the limit of {move.asked_by}")


def _exceeded(move: AuditedMove, peers: Sequence[AuditedMove], limits: Sequence[Limit], name: str) -> Iterator[str]:
    for limit in limits:
        where, since = move.counted_in(limit.scope), move.began - limit.window + _ROUNDING
        count = sum(one.began > since and one.counted_in(limit.scope) == where for one in peers)
        if count > (most := max(limit.most, move.replicas * limit.or_replicas)):
            place = f"{limit.scope} {where}".strip()
            yield f"{move}: {count} moves within {limit.window:g} s in the {place}; {name} is {most}"


def over_max_surge(moves: Sequence[AuditedMove]) -> Iterator[str]:
    """Yield each surge beyond what the default rolling update has at once."""
    surges = [one for one in moves if one.ended > one.began]
    for at, move in enumerate(surges):
        count = sum(one.workload == move.workload and one.ended > move.began for one in surges[: at + 1])
        if count > (most := max(1, math.ceil(_MAX_SURGE * move.replicas))):
            yield f"{move}: {count} of {move.replicas} replicas surge at once, expected at most {most}"


def sent_back(moves: Sequence[AuditedMove], *, within: float) -> Iterator[Finding]:
    """Yield each move whose replacement landed on a node that the pod, or a predecessor, was moved off lately.

    A pod that flees a node without memory may return to an earlier one, since it would otherwise be killed.
    """
    for move in moves:
        if move.asked_by == _MEMORY_RULE and move.target != move.source:
            continue
        earlier = move if move.done else None
        while earlier is not None and move.began - earlier.ended < within:
            if earlier.done and earlier.source == move.target:
                text = f"{move}, " + ("where it was" if earlier is move else f"although {earlier}")
                yield Finding(text, Violation.SENT_BACK)
                break
            earlier = earlier.earlier
