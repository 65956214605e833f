"""Rows `rules`, `violations` and `growth`: the rules for misplaced pods, beside the peer and with ten times the pods.

The cluster is that of the row `cycle`, in three zones. Six workloads in ten have constraints or preferences, and about
one pod in a hundred is misplaced. In `violations` only hard constraints count, and no workload has two misplaced pods,
so that both programs have the same evictions to make.
"""

import gc
import time
from collections.abc import Container, Iterator
from dataclasses import replace
from statistics import median
from typing import Final

import yaml

from bench import peer, policies, population
from bench.population import ClusterSize
from bench.results import GROWTH, BenchResult, growth_result
from bench.rows import cycle
from bench.setup import BenchEnvironment
from controlplane import objects
from controlplane.objects import NodeShape, Object
from policies.eviction.choosing import choose
from policies.eviction.context import EvictionContext
from policies.model.loading import load
from policies.model.rules.catalog import RULE_TYPES
from policies.rules.registry import RuleInput, rules_for
from policies.values.cluster import Cluster, Workload, WorkloadRef
from policies.values.pods import Phase
from sources.kube.decode.objects import decode_node
from sources.kube.decode.pods import decode_pod

_ZONE: Final = "topology.kubernetes.io/zone"
_HOST: Final = "kubernetes.io/hostname"
_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"
_ROUNDS: Final = 5
# The settings that have no default.
_NEEDED: Final[dict[str, Object]] = {
    "nodeConditions": {"conditions": [{"type": "KernelDeadlock"}]},
    "podLifetime": {"olderThan": "7d"},
}
RULES: Final = {name: _NEEDED.get(name, {}) for name in RULE_TYPES}
# Otherwise the limits would spare Bayplan most searches for a destination.
_UNLIMITED: Final = {"limits": [], "victimsPerNode": 110}
_DESCHEDULE: Final[dict[str, Object]] = {
    "RemovePodsViolatingNodeTaints": {"includePreferNoSchedule": True},
    "RemovePodsViolatingNodeAffinity": {"nodeAffinityType": [_REQUIRED, _PREFERRED]},
    "RemovePodsViolatingInterPodAntiAffinity": {},
    "RemovePodsHavingTooManyRestarts": {"podRestartThreshold": 100},
    "RemoveFailedPods": {},
    "PodLifeTime": {"maxPodLifeTimeSeconds": 7 * 86_400},
}
_BALANCE: Final[dict[str, Object]] = {
    "RemovePodsViolatingTopologySpreadConstraint": {"constraints": ["DoNotSchedule", "ScheduleAnyway"]},
    "RemoveDuplicates": {},
    "LowNodeUtilization": {
        "thresholds": dict.fromkeys(("cpu", "memory", "pods"), 20),
        "targetThresholds": dict.fromkeys(("cpu", "memory", "pods"), 50),
    },
}


def all_rules_contest(sizes: ClusterSize = cycle.SIZES) -> cycle.Contest:
    """Return the cluster and the policies of the row `rules`."""
    return cycle.Contest(
        sizes=sizes, shape=_shape, pod=_pod, peer_policy=_peer_policy(), rules=RULES, eviction=_UNLIMITED
    )


def violations_contest() -> cycle.Contest:
    """Return the cluster and the policies of the row `violations`."""
    return cycle.Contest(
        sizes=cycle.SIZES,
        shape=_shape_for_violations,
        pod=_pod_for_violations,
        peer_policy=peer.VIOLATIONS_POLICY,
        rules={name: {} for name in peer.VIOLATION_RULES},
        eviction=_UNLIMITED,
        measured=False,
    )


def measure(
    stage: BenchEnvironment, _wanted: frozenset[str], sizes: ClusterSize = cycle.SIZES
) -> Iterator[BenchResult]:
    """Yield the lines of the row `rules`."""
    yield from _beside_peer(stage, all_rules_contest(sizes), row="rules", label="all rules")


def measure_violations(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the lines of the row `violations`."""
    yield from _beside_peer(stage, violations_contest(), row="violations", label="hard constraints")


def _beside_peer(stage: BenchEnvironment, contest: cycle.Contest, *, row: str, label: str) -> Iterator[BenchResult]:
    ours, theirs = yield from cycle.run_contest(stage, contest, row=row)
    if theirs.runs:
        loop = cycle.compare(f"{label}, cycle, s", ours.cycles, theirs.cycles, target=1, row=row)
        yield replace(loop, remarks=f"{loop.remarks}; {ours.by_step}")
        yield cycle.compare(f"{label}, resident memory, MiB", ours.resident, theirs.resident, target=0.5, row=row)
        yield cycle.compare(f"{label}, single run, processor time, s", ours.runs, theirs.runs, target=1, row=row)
        yield cycle.compare_work(f"{label}, pods chosen by a single run", ours, theirs, row=row)


def measure_growth(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the row `growth`: the time to propose and choose in one process, on the same nodes with more pods."""
    large = replace(cycle.SIZES, pods=cycle.SIZES.pods * GROWTH, workloads=cycle.SIZES.workloads * GROWTH)
    clusters = [snapshot(sizes) for sizes in (cycle.SIZES, large)]
    stage.side.meet("deciding")
    rounds = [[seconds_to_decide(one) for one in clusters] for _ in range(_ROUNDS)]
    few, many = map(median, zip(*rounds, strict=True))
    stage.side.report("all rules, deciding, 10,000 pods, s", few)
    stage.side.report("all rules, deciding, 100,000 pods, s", many)
    yield growth_result("growth", "all rules, deciding, s: 100,000 ÷ 10,000 pods", few=few, many=many)


def seconds_to_decide(cluster: Cluster) -> float:
    """Return the processor time for all rules to propose, and for the victims to be chosen."""
    policy = load(policies.unmeasured_policy(rules=RULES, eviction=_UNLIMITED), file="bench").policy
    gc.collect()
    gc.disable()  # as during a cycle
    began = time.process_time()
    context = EvictionContext(cluster=cluster, policy=policy, observing=True)
    given = RuleInput(cluster, policy, None, context)
    choose([one for rule in rules_for(policy) for one in rule.proposals(given)], context, {}, ())
    gc.enable()
    return time.process_time() - began


def snapshot(sizes: ClusterSize) -> Cluster:
    """Return the row's cluster, a day old, without a control plane. Nodes grow with the pods that they hold."""
    scale, created = sizes.pods // (sizes.nodes * 10), {"creationTimestamp": population.stamp(0.0)}
    nodes, pods, refs = {}, {}, {}
    for number in range(sizes.nodes):
        shape = replace(_shape(number), cpu=str(32 * scale), memory=f"{128 * scale}Gi", pods=110 * scale)
        raw = objects.node(population.node_name(number), shape)
        nodes[raw["metadata"]["name"]] = replace(decode_node(raw | {"metadata": raw["metadata"] | created}), ready=True)
    owners = [
        WorkloadRef("Deployment", population.namespace(one), population.workload_name(one))
        for one in range(sizes.workloads)
    ]
    for number in range(sizes.pods):
        raw, uid = _pod(number, sizes, f"owner-{number % sizes.workloads}", 0.0), population.uid(number)
        pod = decode_pod(raw | {"metadata": raw["metadata"] | created | {"uid": uid}})
        pods[uid] = replace(pod, phase=Phase.RUNNING, ready=True, started_at=0.0, ready_since=0.0)
        refs[uid] = owners[number % sizes.workloads]
    workloads = {ref: Workload(ref=ref, wanted=sizes.pods // sizes.workloads) for ref in owners}
    return Cluster(now=86_400.0, nodes=nodes, pods=pods, workloads=workloads, workload_of=refs)


def _shape(number: int) -> NodeShape:
    return _node(number, tainted=number % 200 == 13, ssd=number % 50 != 7)  # noqa: PLR2004


def _shape_for_violations(number: int) -> NodeShape:
    # The first fifty nodes have one pod of each workload: node 10 those of workloads 100 to 109, and so on.
    return _node(number, tainted=number in range(10, 15), ssd=number not in range(20, 40))


def _node(number: int, *, tainted: bool, ssd: bool) -> NodeShape:
    shape, disk = cycle.node_shape(number), "ssd" if ssd else "hdd"
    taints = ({"key": "example.com/repair", "effect": "NoSchedule"},) if tainted else ()
    return replace(shape, zone=f"zone-{number % 3}", labels={**shape.labels, "disk": disk}, taints=taints)


def _pod(number: int, sizes: ClusterSize, owner_uid: str, now: float) -> Object:
    return _placed(number, sizes, owner_uid, now, doubling=range(0, sizes.workloads, 7))


def _pod_for_violations(number: int, sizes: ClusterSize, owner_uid: str, now: float) -> Object:
    # Of the last hundred workloads, those with anti-affinity and those that are spread over zones.
    return _placed(number, sizes, owner_uid, now, doubling={*range(400, 500, 10), *range(401, 500, 10)})


def _placed(number: int, sizes: ClusterSize, owner_uid: str, now: float, *, doubling: Container[int]) -> Object:
    """Return a bound pod. The last replica of each workload in `doubling` is on the node of the one before it."""
    per_node, workload = sizes.pods // sizes.nodes, number % sizes.workloads
    pod = cycle.loaded_pod(number, sizes, owner_uid, now)
    doubled = number >= sizes.pods - sizes.workloads and workload in doubling
    pod["spec"]["nodeName"] = population.node_name((number - doubled * sizes.workloads) // per_node)
    pod["spec"] |= _constraints(workload)
    return pod


def _constraints(workload: int) -> Object:
    own = {"labelSelector": {"matchLabels": {"app": population.workload_name(workload)}}}
    hard, soft = (own | {"maxSkew": 1, "whenUnsatisfiable": when} for when in ("DoNotSchedule", "ScheduleAnyway"))
    ssd = {"matchExpressions": [{"key": "disk", "operator": "In", "values": ["ssd"]}]}
    kinds: list[Object] = [
        {"affinity": {"podAntiAffinity": {_REQUIRED: [own | {"topologyKey": _HOST}]}}},
        {"topologySpreadConstraints": [hard | {"topologyKey": _ZONE}]},
        {"topologySpreadConstraints": [hard | {"topologyKey": key} for key in (_ZONE, _HOST)]},
        {"affinity": {"nodeAffinity": {_REQUIRED: {"nodeSelectorTerms": [ssd]}}}},
        {"topologySpreadConstraints": [soft | {"topologyKey": _ZONE}]},
        {"affinity": {"nodeAffinity": {_PREFERRED: [{"weight": 50, "preference": ssd}]}}},
    ]
    return kinds[workload % 10] if workload % 10 < len(kinds) else {}


def _peer_policy() -> str:
    plugins = {"DefaultEvictor": {"nodeFit": True}, **_DESCHEDULE, **_BALANCE}
    profile = {
        "name": "all",
        "pluginConfig": [{"name": name, "args": arguments} for name, arguments in plugins.items()],
        "plugins": {"deschedule": {"enabled": [*_DESCHEDULE]}, "balance": {"enabled": [*_BALANCE]}},
    }
    return yaml.safe_dump({"apiVersion": "descheduler/v1alpha2", "kind": "DeschedulerPolicy", "profiles": [profile]})
