"""One seeded soak and its audit."""

import math
import random
from collections import Counter
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final

from controlplane.holds import HOLD_KINDS, audit_holds, held_pods
from controlplane.observer import ObjectRevision
from controlplane.soak.audit import AUDITED_KINDS, SoakRules, audit_soak
from controlplane.soak.headroom import UseSample, overloading
from controlplane.soak.leftovers import is_open
from controlplane.soak.moves import AuditedMove, clock
from controlplane.soak.unlisted import Unlisted
from evaluation.crashes.autoscalers import MemoryAutoscalers
from evaluation.crashes.drains import DRAINERS, Drainer
from evaluation.crashes.late_undos import GIVE_BACK
from evaluation.crashes.processes import RequestLog
from evaluation.crashes.webhooks import Webhooks
from evaluation.soak.achievements import count_observed, count_plans, node_minutes
from evaluation.soak.disturbances import Disturbances, Emergency
from evaluation.soak.replicas import UnevenReplicas
from evaluation.soak.setting import (
    APART,
    FIXES,
    HEADROOM,
    HOLDS,
    LIMITS,
    RULE_LIMITS,
    add_crowded_apps,
    add_workers,
    autoscale,
    enforcing,
    policy,
    populate,
    unlisted_in,
)
from evaluation.stage import Stage, app_of
from simulator.clock import START
from simulator.kube.store import StoreChange
from simulator.kube.writes import is_ready
from simulator.loads import CPU
from simulator.memory import WORKING_SET, MemoryEnforcer

CYCLE: Final = 15.0  # the preset's `signals.step`
_AGE: Final = 900.0  # of the cluster when Bayplan starts, so that pods may move and nodes may close
_HEAD_START: Final = 70.0  # seconds until the first disturbance, so that it meets optional work
_SUSTAINED: Final = {"load": 180.0, "memory": 45.0}  # seconds for which the preset lets a node be over its limit
_LONGEST_CALM: Final = 3600.0  # seconds in which the cluster must come to rest after the last disturbance
_AUTOSCALED: Final = 3  # Deployments with an HPA on memory
_FAILING_NOTES: Final = 0.02  # of the webhook's writes
_RECORDED: Final = AUDITED_KINDS | HOLD_KINDS
_URGENT_RULES: Final = frozenset({"expectedOverload", "buoyancy", "memory", "relief"})


@dataclass(frozen=True, slots=True, kw_only=True)
class Relief:
    """For how many seconds a node was over its limit until an urgent move began, or the trouble ended otherwise.

    Only a move that ended in an eviction counts. How long its replacement took to start is left out. Relief is
    `regular` unless luck brought it early: a pod left for another reason, or a jump in use hurried the rule.
    It is `missed` if it was due, but had not come when the emergency's pods were removed.
    """

    kind: str
    waited: float
    regular: bool
    missed: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Soak:
    """What the auditor found in a run, and what happened in it.

    `reliefs` is keyed by emergency. `lost` has the pods that the kubelet evicted or the kernel killed for memory.
    """

    findings: tuple[str, ...]
    reliefs: dict[str, Relief]
    lost: tuple[str, ...]
    counts: Counter[str]
    story: tuple[str, ...]


class _History:
    """Keeps what a watch would see and what the pods use, and tells of nodes, plans, holds and refused relief."""

    def __init__(self, stage: Stage) -> None:
        self.changes: list[ObjectRevision] = []
        self.story: list[tuple[float, str]] = []
        self.unfinished: set[tuple[str, str]] = set()
        self.samples: list[UseSample] = []
        self._clock, self._scraper = stage.clock, stage.cluster.scraper
        self._refused: set[tuple[str, str, str]] = set()
        stage.server.join(self)
        stage.on_start = lambda descheduler: descheduler.on_cycle(self._note_refusals)
        self._keep_sampling()

    def _keep_sampling(self) -> None:
        """Copy each scrape's use, which is the truth since the soak has no noise."""
        scrape = self._scraper.scrapes[-1]
        use = {"CPU": scrape.values[f"{CPU}.pod"], "memory": scrape.values[f"{WORKING_SET}.pod"]}
        self.samples.append(UseSample(scrape.at, scrape.places, use))
        self._clock.call_after(self._scraper.interval, self._keep_sampling)

    def _note_refusals(self, result: Any) -> None:  # noqa: ANN401  # naming its class would tie this to a module
        urgent = (one for one in result.decisions if one.rule in _URGENT_RULES and one.check not in {"", "veto"})
        refused = {(one.rule, str(one.node), one.check): f"{one.pod or 'any pod'}: {one.message}" for one in urgent}
        for rule, node, check in refused.keys() - self._refused:
            self.story.append(
                (self._clock.now(), f"{rule} on {node} is refused by {check} for {refused[rule, node, check]}")
            )
        self._refused = set(refused)

    def react(self, change: StoreChange, writer: object) -> None:  # noqa: ARG002  # the controller protocol
        kind, raw, gone = change.kind.name, change.now, change.type == "DELETED"
        if kind not in _RECORDED or (kind == "Pod" and not app_of(raw)):
            return
        self.changes.append(ObjectRevision(change.version, kind, raw, gone, self._clock.now()))
        key, begun = (kind, raw["metadata"]["name"]), not gone and is_open(kind, raw)
        changed = begun != (key in self.unfinished)
        self.unfinished = self.unfinished | {key} if begun else self.unfinished - {key}
        if kind == "Node" and (changed or change.type != "MODIFIED"):
            why = (raw["metadata"].get("annotations") or {}).get("bayplan.dev/opened-because")
            what = {"ADDED": "added", "DELETED": "removed"}.get(change.type, "closed" if begun else f"opened: {why}")
            self.story.append((self._clock.now(), f"{key[1]} is {what}"))
        elif kind == "PlacementPlan" and changed:
            what = "begins" if begun else f"ends: {raw['status'].get('reason')}"
            self.story.append((self._clock.now(), f"a plan ({raw['spec']['trigger']}) {what}"))
        elif kind == "EvictionHold" and changed:
            what = "begins" if begun else f"ends: {raw['status'].get('message')}"
            self.story.append((self._clock.now(), f"the hold of {raw['spec']['pod']['name']} {what}"))


def run(
    seed: int,
    *,
    minutes: float,
    optional: bool = True,
    steering: str = "extender",
    full_capacity: bool = False,
    waiting: bool = True,
) -> Soak:
    """Disturb a cluster for `minutes`, let it come to rest, and audit all that happened.

    In every fourth seed, drains are not held.
    `waiting` adds the disturbances of `WaitingPods`.
    """
    holding, unlisted = optional and (seed + 1) % 4 != 0, unlisted_in(seed)
    alone = enforcing(unlisted)
    text = policy(alone, optional=optional, drains=holding, steering=steering, full_capacity=full_capacity)
    dice = random.Random(seed)  # noqa: S311  # repeatable by design
    with closing(Stage(seed)) as stage:
        stage.cluster.scraper.noise = 0.0  # or it would decide which run first sees a node pass its limit
        log = RequestLog(stage.server)
        autoscalers, drainer, history = MemoryAutoscalers(stage.server), Drainer(stage.server), _History(stage)
        stage.on_call = partial(log.meet, clock=stage.clock, timeout=0.0)
        for user in (*DRAINERS, GIVE_BACK):
            stage.server.faults.add(log, user=user, times=math.inf)
        apps = populate(stage, dice)
        disturbances = Disturbances(stage, apps, drainer)
        disturbances.schedule(dice, first=_AGE + _HEAD_START, last=_AGE + 60 * minutes, waiting=waiting)
        for app in dice.sample(apps, _AUTOSCALED):
            autoscalers.add(stage.namespaces[app], app, phase=dice.random())
        add_crowded_apps(stage, dice)
        add_workers(stage)
        UnevenReplicas(stage, apps, dice)
        kubelets = MemoryEnforcer(stage.server, stage.cluster.memory)
        stage.install(text, after=_AGE)
        if holding:
            drainer.webhooks = Webhooks(stage.server, stage.policy, dice, failing=_FAILING_NOTES)
        autoscale(stage)
        while stage.clock.monotonic() < _AGE + 60 * minutes or not disturbances.passed:
            stage.run(CYCLE)
        ends = stage.clock.now() + _LONGEST_CALM
        while (history.unfinished or not _is_at_rest(stage)) and stage.clock.now() < ends:
            stage.run(CYCLE)
        rules = _rules(stage, drainer, optional=optional)
        audit = audit_soak(history.changes, log.requests, rules, until=stage.clock.now())
    written = {one.revision for one in log.writes if one.user in rules.users}
    outside = Unlisted(namespaces=unlisted, users=rules.users, written=written)
    touched = outside.audit(history.changes, log.requests, drainer.requests)
    served = [one for one in drainer.requests if one.pod["metadata"]["namespace"] not in unlisted]
    holds = audit_holds(history.changes, served, replace(HOLDS, full_capacity=full_capacity))
    overloads = overloading(audit.moves, history.samples, HEADROOM)
    findings = tuple(one.text for one in (*audit.violations, *overloads, *holds.findings, *touched))
    acute = (one for one in disturbances.emergencies if math.isfinite(one.since))
    story = sorted([*disturbances.story, *history.story, *((move.began, _tell(move)) for move in audit.moves)])
    # Not until the run ends, since that depends on the policy.
    paid = node_minutes(history.changes, since=START + _AGE, until=START + _AGE + 60 * minutes)
    return Soak(
        findings=findings,
        reliefs={f"{one.kind} on {one.node} at {clock(one.began)}": _relief(one, audit.moves) for one in acute},
        lost=tuple(dict.fromkeys((*kubelets.evicted, *kubelets.killed))),
        counts=Counter(f"moves by {move.rule}" if move.done else "surges undone" for move in audit.moves)
        + count_plans(history.changes)
        + count_observed(history.changes)
        + Counter({"node-minutes": paid})
        + autoscalers.counts
        + disturbances.counts
        + (holds.counts + drainer.counts + drainer.webhooks.counts if drainer.webhooks else Counter()),
        story=tuple(f"{clock(at)} {text}" for at, text in story if at > START),
    )


def _rules(stage: Stage, drainer: Drainer, *, optional: bool) -> SoakRules:
    return SoakRules(
        limits=LIMITS,
        apart=APART,
        fixes=FIXES,
        rule_limits=RULE_LIMITS if optional else {},
        users=frozenset({*stage.users, GIVE_BACK}),
        outsiders=DRAINERS,
        held=held_pods(drainer.requests),
        longest_hold=HOLDS.long_deadline,
    )


def _is_at_rest(stage: Stage) -> bool:
    """Return whether every workload has its pods, and all are Ready."""
    workloads = (one for kind in ("deployments", "statefulsets") for one in stage.server.peek(kind))
    wanted, pods = Counter({one["metadata"]["name"]: one["spec"]["replicas"] for one in workloads}), stage.pods()
    return all(map(is_ready, pods)) and Counter(map(app_of, pods)) == wanted


def _tell(move: AuditedMove) -> str:
    if math.isinf(move.ended):
        return f"{move}, unfinished"
    return f"{move}, {'evicted' if move.done else 'undone'} after {move.ended - move.began:.0f} s"


def _relief(emergency: Emergency, moves: Sequence[AuditedMove]) -> Relief:
    since, until = emergency.since, emergency.until
    urgent = (one for one in moves if one.rule in _URGENT_RULES and one.done and one.source == emergency.node)
    began = min((one.began for one in urgent if since <= one.ended and one.began < emergency.ends), default=math.inf)
    due = since + _SUSTAINED[emergency.kind]
    return Relief(
        kind=emergency.kind,
        waited=max(0.0, min(began, until, emergency.ends) - since),
        regular=due - CYCLE <= began < until,
        missed=due + CYCLE < emergency.ends <= min(began, until),
    )
