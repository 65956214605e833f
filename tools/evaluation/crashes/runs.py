"""One seeded run: two overloaded nodes of small Deployments, failing deschedulers, disturbances, and the audit."""

import math
import random
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import closing
from copy import deepcopy
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Final

import yaml

from controlplane.findings import Finding, Violation
from controlplane.holds import HOLD_KINDS, HoldRules, audit_holds, held_pods
from controlplane.incidents.collecting import excusing
from controlplane.judge import AuditRules, audit_evictions
from controlplane.observer import ObjectRevision
from controlplane.soak.leftovers import is_open
from controlplane.surges import AuditedSurge
from evaluation.crashes.autoscalers import MemoryAutoscalers
from evaluation.crashes.disturbances import LASTS, Disturbances
from evaluation.crashes.drains import DRAINERS, Drainer
from evaluation.crashes.late_undos import GIVE_BACK
from evaluation.crashes.processes import EXPLAINED_BY_DEATH, LONGEST_OUTAGE, MOST_WRITES, Deschedulers, RequestLog
from evaluation.crashes.webhooks import Webhooks
from policies.eviction.reservations import landed_on
from simulator.clock import ManualClock
from simulator.cluster import SimulatedCluster, budget, deployment, node, service
from simulator.controllers.budgets import DisruptionController
from simulator.controllers.standard import Kubelets, QuotaController
from simulator.controllers.workloads import Deployments, GarbageCollectorController, ReplicaSets
from simulator.kube.objects import Raw, merged
from simulator.kube.server import ApiServer, SimulatedController
from simulator.kube.store import StoreChange
from simulator.kube.writes import Writer
from simulator.loads import DemandModel, Machine, Profile
from simulator.services import SolvePace, policy_file
from sources.kube.custom_resources import decode_plan, decode_record
from sources.policy_file import PolicyFile

_NODES: Final = ("hot-1", "hot-2", "calm-1", "calm-2", "calm-3")
_APPS: Final = tuple(f"app-{number}" for number in range(8))
_CORES: Final = 4
_TICK: Final = 2.5  # seconds by which watches and kube-scheduler may lag; polling them is most of the cost
_PLAN_TICK: Final = 1.0  # a plan stops unless it sees the extender renew its Lease every few seconds
_PLAN_WRITES: Final = 30  # between two failures at most; a whole plan takes about 20
_TROUBLE: Final = 120.0  # seconds in which deschedulers fail and surges are disturbed
_LANDING_TIMEOUT: Final = 40
_LIMITS: Final = {"workload": 1, "node": 2, "cluster": 3}
_WINDOW: Final = 60
_SHARED_WITH_PLANS: Final = ("limits", "minPodAge", "coolDown")
_AUDITED: Final = frozenset({"Pod", "ReplicaSet", "Deployment", "PodDisruptionBudget"})
# A surge may outlast its deadline by the outages of several deschedulers in a row.
_LONGEST_SURGE: Final = _LANDING_TIMEOUT + 4 * LONGEST_OUTAGE
_HOLDS: Final = HoldRules(deadline=45, long_deadline=90, longest_stall=30)
_LONGEST_HOLD: Final = _HOLDS.long_deadline + 90  # a drainer's silence is believed after 90 s
_DRAIN_TIMEOUTS: Final = (5, 20, 120, 120)  # the short ones cancel their drain
_FAILING_NOTES: Final = 0.1  # of the webhook's writes
_RECORDED: Final = _AUDITED | HOLD_KINDS | {"EvictionRecord"}
_PDBS: Final = (None, None, {"minAvailable": 1}, {"maxUnavailable": 1}, {"minAvailable": "50%"})


@dataclass(frozen=True, slots=True)
class CrashRun:
    """What the auditor found in a run, and counts of what happened in it."""

    seed: int
    findings: tuple[str, ...]
    counts: Counter[str]


@dataclass(frozen=True, slots=True)
class _Lagging:
    """A controller that sees each change `seconds` late."""

    controller: SimulatedController
    seconds: float

    def react(self, change: StoreChange, writer: Writer) -> None:
        if change.kind.name in _AUDITED:
            writer.later(self.seconds, partial(self.controller.react, change, writer))


@dataclass(frozen=True, slots=True)
class _History:
    clock: ManualClock
    changes: list[ObjectRevision]

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # the controller protocol
        own = change.kind.name in _AUDITED and not change.now["metadata"]["namespace"].startswith("app-")
        if change.kind.name in _RECORDED and not own:
            gone = change.type == "DELETED"
            self.changes.append(ObjectRevision(change.version, change.kind.name, change.now, gone, self.clock.now()))


@excusing(*EXPLAINED_BY_DEATH)
def run(seed: int, *, relief: bool = False, full_capacity: bool = False) -> CrashRun:
    """Run until the trouble has passed and the cluster is at rest, then audit all that happened.

    With `relief`, destinations are reserved, and the other nodes are so busy that most pods must trade places.
    Even seeds hold drains, except with `relief`, which those would crowd out.
    Every other one of them sets `drains.fullCapacity`, under which more pods are held; with `full_capacity`, all do.
    """
    holding, full = seed % 2 == 0 and not relief, full_capacity or seed % 4 != 0
    policy, tick = partial(_policy, relief=relief, drains=holding, full_capacity=full), _PLAN_TICK if relief else _TICK
    most_writes = _PLAN_WRITES if relief else MOST_WRITES
    dice = random.Random(seed)  # noqa: S311  # repeatable by design
    loads, pace = DemandModel(profiles={}), SolvePace(resident=False)
    with closing(SimulatedCluster(seed=seed, machine=Machine(cores=_CORES), loads=loads, solve_pace=pace)) as cluster:
        server, history = cluster.server, _History(cluster.clock, [])
        log, autoscalers = RequestLog(server), MemoryAutoscalers(server)
        drainer = Drainer(server)
        disturbances, lag = Disturbances(cluster, dice, drainer), dice.choice((0.0, 0.3, 2.0))
        workloads = (_Lagging(one, lag) for one in (Deployments(), ReplicaSets(), GarbageCollectorController()))
        kubelets = Kubelets(start_after=2.0, gets_ready=disturbances.gets_ready)
        others = kubelets, DisruptionController(), QuotaController(), cluster.kube_scheduler
        server.replace_controllers(history, disturbances, *workloads, *others)
        _populate(cluster, dice, cores=(2.1, 2.1, 0.0, 0.0) if relief else (1.4,) * 4)
        if relief:
            _fill_calm_nodes(cluster, dice)
        cluster.install_extender(policy())
        for app in dice.sample(_APPS, 2):
            autoscalers.add(app, app, phase=dice.random())
        for user in (*DRAINERS, GIVE_BACK):
            server.faults.add(log, user=user, times=math.inf)
        successors = *[policy()] * 5, policy(enforces=False), policy(paused=True), policy(surges=False)
        with closing(Deschedulers(cluster, successors, dice, log, most_writes=most_writes)) as deschedulers:
            if holding:
                deschedulers.on_policy = _hold_drains(server, drainer, policy(), dice).set_policy
            _advance(cluster, deschedulers, _TROUBLE, tick=tick)
            deschedulers.immortal = disturbances.stopped = True
            loads.surges = {}
            ends = cluster.clock.monotonic() + _LONGEST_SURGE + _LONGEST_HOLD * holding
            while True:
                _advance(cluster, deschedulers, LASTS, tick=tick)
                unfinished, overdue = [*_unfinished(server)], cluster.clock.monotonic() >= ends
                if (unfinished or drainer.busy) and not overdue:
                    continue
                rules = _rules(frozenset({*deschedulers.lives, GIVE_BACK}), held_pods(drainer.requests))
                audit = audit_evictions(history.changes, log.requests, rules)
                if overdue or not audit.findings:
                    break
    holds = audit_holds(history.changes, drainer.requests, replace(_HOLDS, full_capacity=full))
    findings = tuple(one.text for one in (*audit.violations, *holds.findings, *unfinished))
    counts = Counter(map(_describe, audit.surges))
    counts += autoscalers.counts + Counter("replacements evicted" for one in audit.surges for _ in one.withdrawn)
    counts += _count_moves(server) if relief else Counter()
    counts += holds.counts + drainer.counts + drainer.webhooks.counts if drainer.webhooks else Counter()
    return CrashRun(seed, findings, counts + deschedulers.counts + disturbances.counts)


def _describe(surge: AuditedSurge) -> str:
    end = "drained or deleted" if surge.end == "deleted" else surge.end or "left detached"
    return f"surges for drains {end}" if surge.for_drain else f"surges {end}"


def _hold_drains(server: ApiServer, drainer: Drainer, policy: PolicyFile, dice: random.Random) -> Webhooks:
    """Start the webhook, and schedule one drain beside those that disturb surges."""
    webhooks = drainer.webhooks = Webhooks(server, policy, dice, failing=_FAILING_NOTES)
    name, timeout, by_hand = dice.choice(_NODES), dice.choice(_DRAIN_TIMEOUTS), dice.choice((True, True, False))
    server.clock.call_after(
        dice.uniform(0, _TROUBLE - LASTS), partial(drainer.drain, name, timeout=timeout, by_hand=by_hand)
    )
    return webhooks


def _advance(cluster: SimulatedCluster, deschedulers: Deschedulers, seconds: float, *, tick: float) -> None:
    for _ in range(round(seconds / tick)):
        cluster.step()
        deschedulers.step()
        cluster.clock.advance(tick)


def _unfinished(server: ApiServer) -> Iterator[Finding]:
    for kind in ("EvictionRecord", "PlacementPlan", "EvictionHold"):
        for raw in server.peek(f"{kind.lower()}s"):
            if is_open(kind, raw):
                yield Finding(f"{kind} {raw['metadata']['name']} is still open", Violation.LEFT_BEHIND)


def _count_moves(server: ApiServer) -> Counter[str]:
    """Count the plans by their end, and the reserved moves by where their replacements landed."""
    plans, records = map(decode_plan, server.all("placementplans")), map(decode_record, server.all("evictionrecords"))
    ends = Counter(f"plans {plan.phase.lower()}" for plan in plans if not plan.observing)
    landings = (landed_on(one, one.verification) for one in records if one.reserved_for is not None)
    return ends + Counter(f"reserved moves landed on: {node}" for node in landings if node is not None)


def _rules(users: frozenset[str], held: frozenset[str]) -> AuditRules:
    return AuditRules(
        workload=_LIMITS["workload"],
        node=_LIMITS["node"],
        cluster=_LIMITS["cluster"],
        window=_WINDOW - 1,  # records have whole seconds
        users=users,
        outsiders=DRAINERS,
        longest_surge=_LONGEST_SURGE,
        held=held,
        longest_hold=_LONGEST_HOLD,
    )


def _populate(cluster: SimulatedCluster, dice: random.Random, *, cores: Sequence[float]) -> None:
    """Put the first pods of four Deployments on each `hot-` node, using these `cores`, and their siblings elsewhere."""
    server = cluster.server
    server.put(*(node(name, cores=_CORES) for name in _NODES))
    for app in _APPS:
        server.put(*_workload(app, dice))
    cluster.clock.advance(5)
    for number, app in enumerate(_APPS):
        first, *siblings = (pod["metadata"]["name"] for pod in server.all("pods", app))
        server.bind(first, _NODES[number % 2], app)
        homes = dice.sample(_NODES[2:], dice.choice((1, 3)))  # a ReplicaSet first deletes pods that share a node
        for name in siblings:
            server.bind(name, dice.choice(homes), app)
        cluster.loads.surges[f"{app}/{first}"] = Profile(cores=cores[number // 2], cache=0, bandwidth=0)
    cluster.loads.profiles = dict.fromkeys(_APPS, Profile(cores=0.1, cache=0, bandwidth=0))
    cluster.clock.advance(60)


def _fill_calm_nodes(cluster: SimulatedCluster, dice: random.Random) -> None:
    """Give each calm node two busy pods, so that at most one of these nodes has headroom for a moved pod."""
    server, profiles = cluster.server, dict(cluster.loads.profiles)
    for name, cores in zip(_NODES[2:], (dice.choice((0.1, 1.0, 1.0, 1.0)), 1.0, 1.0), strict=True):
        for role in "ab":
            app = f"app-{name}-{role}"
            server.put(*_workload(app, dice))
            cluster.clock.advance(5)
            first, *siblings = (pod["metadata"]["name"] for pod in server.all("pods", app))
            server.bind(first, name, app)
            for sibling in siblings:
                server.bind(sibling, dice.choice(_NODES[:2]), app)
            profiles[app] = Profile(cores=0.01, cache=0, bandwidth=0)
            cluster.loads.surges[f"{app}/{first}"] = Profile(cores=cores, cache=0, bandwidth=0)
    cluster.loads.profiles = profiles
    cluster.clock.advance(60)


def _workload(app: str, dice: random.Random) -> list[Raw]:
    probe = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": dice.choice((0, 5, 15))}
    container = {"name": "main", "resources": {"requests": {"cpu": "100m"}}, "readinessProbe": probe}
    pod = {"containers": [container], "terminationGracePeriodSeconds": 5}
    made = deployment(app, namespace=app, replicas=dice.choice((1, 1, 1, 2, 2, 3, 4)), cores=0, spec=pod)
    spec = {"minReadySeconds": dice.choice((0, 0, 15)), "revisionHistoryLimit": dice.choice((0, 10))}
    objects = [service(app, namespace=app), merged(made, {"spec": spec})]
    if limit := dice.choice(_PDBS):
        objects.append(merged(budget(app, namespace=app), {"spec": {"maxUnavailable": None} | limit}))
    return objects


@cache
def _policy(  # the settings that vary
    *, enforces: bool = True, paused: bool = False, surges: bool = True, relief: bool, drains: bool, full_capacity: bool
) -> PolicyFile:
    cpu = {"node": "schedstat", "pod": "pod_cpu", "age": "node_age", "podAge": "pod_age", "podPer": "allocatable"}
    eviction = {
        "paused": paused,
        "surge": {"enabled": surges},
        "limits": [{"scope": scope, "max": most, "window": f"{_WINDOW}s"} for scope, most in _LIMITS.items()],
        "minPodAge": "0s",
        "readyFor": "5s",
        "landingTimeout": f"{_LANDING_TIMEOUT}s",
        "coolDown": {"initial": "30s", "max": "1m"},
        "minRelief": "50%" if relief else "0%",
    }
    signals = {
        "prometheus": {"url": "http://prometheus.invalid"},
        "step": "15s",
        "resources": {"cpu": cpu | {"rateWindow": "0s", "additive": True}},
    }
    policy = {
        "apiVersion": "bayplan.dev/v1alpha1",
        "kind": "Policy",
        "enforce": ["*"] if enforces else [],
        "scope": {"schedulerNames": ["default-scheduler"]},
        "signals": signals,
        "buoyancy": {"descheduleAfter": "15s"},
        "eviction": eviction,
    }
    if drains:
        policy["drains"] = {
            "enabled": True,
            "fullCapacity": full_capacity,
            "deadline": f"{_HOLDS.deadline}s",
            "longDeadline": f"{_HOLDS.long_deadline}s",
        }
    if relief:
        policy |= {"rules": {"expectedOverload": {}}, "steering": {"reserveDestination": True}}
        policy["plan"] = {"relief": True, "eviction": {key: deepcopy(eviction[key]) for key in _SHARED_WITH_PLANS}}
    return policy_file(yaml.safe_dump(policy))
