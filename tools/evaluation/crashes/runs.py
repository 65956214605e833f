"""One seeded run: two overloaded nodes of small Deployments, failing deschedulers, disturbances, and the audit."""

import math
import random
from collections import Counter
from contextlib import closing
from dataclasses import dataclass
from functools import cache, partial
from typing import Final

import yaml

from controlplane.judge import AuditRules, audit_evictions
from controlplane.observer import ObjectRevision
from evaluation.crashes.disturbances import DRAIN, LASTS, Disturbances
from evaluation.crashes.processes import LONGEST_OUTAGE, Deschedulers, RequestLog
from simulator.clock import ManualClock
from simulator.cluster import SimulatedCluster, budget, deployment, node
from simulator.controllers.standard import DisruptionController, Kubelets, QuotaController
from simulator.controllers.workloads import Deployments, GarbageCollectorController, ReplicaSets
from simulator.kube.objects import Raw, merged
from simulator.kube.server import SimulatedController
from simulator.kube.store import StoreChange
from simulator.kube.writes import Writer
from simulator.loads import DemandModel, Machine, Profile
from simulator.services import SolvePace, policy_file
from sources.policy_file import PolicyFile

_NODES: Final = ("hot-1", "hot-2", "calm-1", "calm-2", "calm-3")
_CORES: Final = 4
_TICK: Final = 2.5  # seconds by which watches and kube-scheduler may lag; polling them is most of the cost
_TROUBLE: Final = 120.0  # seconds in which deschedulers fail and surges are disturbed
_LANDING_TIMEOUT: Final = 40
_LIMITS: Final = {"workload": 1, "node": 2, "cluster": 3}
_WINDOW: Final = 60
_AUDITED: Final = frozenset({"Pod", "ReplicaSet", "Deployment", "PodDisruptionBudget"})
# A surge may outlast its deadline by the outages of several deschedulers in a row.
_LONGEST_SURGE: Final = _LANDING_TIMEOUT + 4 * LONGEST_OUTAGE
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
        if change.kind.name in _AUDITED and change.now["metadata"]["namespace"].startswith("app-"):
            gone = change.type == "DELETED"
            self.changes.append(ObjectRevision(change.version, change.kind.name, change.now, gone, self.clock.now()))


def run(seed: int) -> CrashRun:
    """Run until the trouble has passed and the cluster is at rest, then audit all that happened."""
    dice, log = random.Random(seed), RequestLog()  # noqa: S311  # repeatable by design
    loads, pace = DemandModel(profiles={}), SolvePace(resident=False)
    with closing(SimulatedCluster(seed=seed, machine=Machine(cores=_CORES), loads=loads, solve_pace=pace)) as cluster:
        server, history = cluster.server, _History(cluster.clock, [])
        disturbances, lag = Disturbances(cluster, dice), dice.choice((0.0, 0.3, 2.0))
        workloads = (_Lagging(one, lag) for one in (Deployments(), ReplicaSets(), GarbageCollectorController()))
        kubelets = Kubelets(start_after=2.0, gets_ready=disturbances.gets_ready)
        others = kubelets, DisruptionController(), QuotaController(), cluster.kube_scheduler
        server.replace_controllers(history, disturbances, *workloads, *others)
        _populate(cluster, dice)
        cluster.install_extender(_policy())
        server.faults.add(log, user=DRAIN, times=math.inf)
        successors = *[_policy()] * 5, _policy(mode="observe"), _policy(paused=True), _policy(surges=False)
        with closing(Deschedulers(cluster, successors, dice, log)) as deschedulers:
            _advance(cluster, deschedulers, _TROUBLE)
            deschedulers.immortal = disturbances.stopped = True
            loads.surges = {}
            ends = cluster.clock.monotonic() + _LONGEST_SURGE
            while True:
                _advance(cluster, deschedulers, LASTS)
                audit = audit_evictions(history.changes, log.requests, _rules(frozenset(deschedulers.lives)))
                records = [one["metadata"]["name"] for one in server.all("evictionrecords") if _is_open(one)]
                if not (audit.findings or records) or cluster.clock.monotonic() >= ends:
                    break
    counts = Counter(f"surges {surge.end or 'left detached'}" for surge in audit.surges)
    findings = (*audit.findings, *(f"the record {name} is still open" for name in records))
    return CrashRun(seed, findings, counts + deschedulers.counts + disturbances.counts)


def _advance(cluster: SimulatedCluster, deschedulers: Deschedulers, seconds: float) -> None:
    for _ in range(round(seconds / _TICK)):
        cluster.step()
        deschedulers.step()
        cluster.clock.advance(_TICK)


def _is_open(record: Raw) -> bool:
    phase = (record["status"].get("surge") or {}).get("phase")
    return phase not in {None, "Done", "Undone", "Abandoned", "Observed"}


def _rules(users: frozenset[str]) -> AuditRules:
    return AuditRules(
        workload=_LIMITS["workload"],
        node=_LIMITS["node"],
        cluster=_LIMITS["cluster"],
        window=_WINDOW - 1,  # records have whole seconds
        users=users,
        outsiders=frozenset({DRAIN}),
        longest_surge=_LONGEST_SURGE,
    )


def _populate(cluster: SimulatedCluster, dice: random.Random) -> None:
    """Put the first pods of four Deployments on each hot node, 150 % of its CPU, and their siblings elsewhere."""
    server, apps = cluster.server, [f"app-{number}" for number in range(8)]
    server.put(*(node(name, cores=_CORES) for name in _NODES))
    for app in apps:
        server.put(*_workload(app, dice))
    cluster.clock.advance(5)
    for number, app in enumerate(apps):
        first, *siblings = (pod["metadata"]["name"] for pod in server.all("pods", app))
        server.bind(first, _NODES[number % 2], app)
        for name in siblings:
            server.bind(name, dice.choice(_NODES[2:]), app)
        cluster.loads.surges[f"{app}/{first}"] = Profile(cores=1.4, cache=0, bandwidth=0)
    cluster.loads.profiles = dict.fromkeys(apps, Profile(cores=0.1, cache=0, bandwidth=0))
    cluster.clock.advance(60)


def _workload(app: str, dice: random.Random) -> list[Raw]:
    probe = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": dice.choice((0, 5, 15))}
    container = {"name": "main", "resources": {"requests": {"cpu": "100m"}}, "readinessProbe": probe}
    pod = {"containers": [container], "terminationGracePeriodSeconds": 5}
    made = deployment(app, namespace=app, replicas=dice.choice((1, 1, 1, 2, 2, 4)), cores=0, spec=pod)
    spec = {"minReadySeconds": dice.choice((0, 0, 15)), "revisionHistoryLimit": dice.choice((0, 10))}
    objects = [merged(made, {"spec": spec})]
    if limit := dice.choice(_PDBS):
        objects.append(merged(budget(app, namespace=app), {"spec": {"maxUnavailable": None} | limit}))
    return objects


@cache
def _policy(*, mode: str = "enforce", paused: bool = False, surges: bool = True) -> PolicyFile:
    cpu = {"node": "node_cpu", "pod": "pod_cpu", "age": "node_age", "podAge": "pod_age", "podPer": "allocatable"}
    eviction = {
        "mode": mode,
        "paused": paused,
        "surge": {"enabled": surges},
        "limits": [{"scope": scope, "max": most, "window": f"{_WINDOW}s"} for scope, most in _LIMITS.items()],
        "minPodAge": "0s",
        "readyFor": "5s",
        "landingTimeout": f"{_LANDING_TIMEOUT}s",
        "coolDown": {"initial": "30s", "max": "1m"},
        "minRelief": "0%",
    }
    signals = {
        "prometheus": {"url": "http://prometheus.invalid"},
        "step": "15s",
        "resources": {"cpu": cpu | {"rateWindow": "0s", "additive": True}},
    }
    policy = {
        "apiVersion": "bayplan.dev/v1alpha1",
        "kind": "Policy",
        "scope": {"schedulerNames": ["default-scheduler"]},
        "signals": signals,
        "buoyancy": {"descheduleAfter": "15s"},
        "eviction": eviction,
    }
    return policy_file(yaml.safe_dump(policy))
