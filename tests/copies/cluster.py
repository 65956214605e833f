"""A seeded cluster in which every field of every object is set somewhere, and what the preset decides about it."""

import random
from contextlib import nullcontext
from dataclasses import replace
from functools import cache

import numpy as np

from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import propose
from descheduler.records.store import RecordList
from policies.eviction.checks.order import SAFETY_CHECKS
from policies.eviction.choosing import choose
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.feasibility.replacement import Replacements
from policies.model.loading import load
from policies.model.presets import DEFAULT_PRESET
from policies.rules.registry import rules_for
from policies.scope import workload_of
from policies.values import pods as marks
from policies.values.cluster import Cluster, NodeCondition, Pdb, Taint, Workload, WorkloadRef
from policies.values.evictions import Benefit, Candidate, Landing, RecordState, Verdict
from policies.values.health import ContainerHealth, PodCondition, PodHealth
from policies.values.jobs import JobPhase, JobState, OnEviction
from policies.values.plans import CONSOLIDATION
from policies.values.pods import (
    Constraints,
    Group,
    HostPort,
    NodeVolume,
    Owner,
    Phase,
    PodTerm,
    Preferences,
    SpreadConstraint,
    Toleration,
)
from policies.values.resources import (
    ContainerRequests,
    LabelSelector,
    NodeSelectorTerm,
    Operator,
    RequestParts,
    Requirement,
    Resources,
)
from policies.values.services import Service
from policies.values.surges import TEMPLATE_HASH, Cause, Detachment, Strategy, Surge, SurgePhase
from policies.values.templates import PodTemplate
from policies.values.volumes import (
    Attachment,
    Claim,
    CsiDriver,
    CsiNode,
    NodeStorage,
    StorageClass,
    Volume,
    VolumeAttachment,
)
from simulator.kube.server import ApiServer
from simulator.loads import DemandModel
from simulator.prometheus import Scraper, series_of, simulated_reader
from sources.snapshots.snapshot import Snapshot
from tests.builders import GIB, HOUR, NOW, make_node, make_pod, make_resources
from tests.descheduler.builders import landed, make_record

HOST, ZONE, SHOP, DRIVER = "kubernetes.io/hostname", "topology.kubernetes.io/zone", "shop", "ebs.csi.aws.com"
OLD, FEATURE = NOW - HOUR, "VolumeBindMountOptions"
WORKERS = [f"n{at}" for at in range(8)]
_ACTING = f"preset: {DEFAULT_PRESET}\nenforce: ['*']\n"
RECOMMENDED = load(_ACTING, file="policy.yaml")
WITHOUT_EVENING = load(_ACTING + "rules: {evenOut: off}", file="policy.yaml")
HOT = {"cpu": "n0", "memory": "n1"}


def of(key, *values):
    return Requirement(key, Operator.IN, values)


def app(name):
    return LabelSelector((of("app", name),))


IN_ZONE = NodeSelectorTerm((of(ZONE, "a"),), (Requirement("metadata.name", Operator.NOT_IN, ("n7",)),))
PARTS = RequestParts(
    containers=(
        ContainerRequests("proxy", make_resources(cpu=50)),
        ContainerRequests("migrate", make_resources(cpu=300), ends=True),
        ContainerRequests("main", make_resources(cpu=100)),
        ContainerRequests("exporter", make_resources(cpu=10)),
    ),
    pod_level=make_resources(memory=GIB),
    overhead=make_resources(cpu=10),
)
SOFT = Preferences(
    nodes=((5, IN_ZONE),),
    pods=((-7, PodTerm(HOST, app("plain"), frozenset({SHOP}))),),
    spread=(SpreadConstraint(ZONE, 1, app("preferring")),),
)
BY_ZONE = SpreadConstraint(ZONE, 1, app("spread"), min_domains=2, honour_affinity=False, honour_taints=True)
CRASHING = PodHealth(
    state="Unhealthy",
    containers=(
        ContainerHealth(restarts=200, state="CrashLoopBackOff", out_of_memory=True),
        ContainerHealth(role="init", state="Completed", exit_code=0),
    ),
    conditions=(
        PodCondition(type="PodScheduled", status="True", since=OLD),
        PodCondition(type="Ready", status="False", cause="ContainersNotReady", since=OLD),
    ),
)
VERSION, OTHER_VERSION = "0123456789abcdef", "fedcba9876543210"
WAITING = {"node": None, "phase": Phase.PENDING, "ready": False}
WAITING |= dict.fromkeys(("bound_at", "started_at", "ready_since"))
# Each workload shows off a few fields of its pods.
PODS = {
    "plain": {},
    "pausing": {},
    "recreating": {},
    "rolling": {},
    "budgeted": {},
    "unprobed": {},
    "edited": {"as_created": False},
    "enrolled": {"scheduler_name": "default-scheduler"},
    "composite": {"request_parts": PARTS, "requests": PARTS.total(), "container_cpu_limit": 500},
    "vetoed": {"annotations": {marks.SAFE_TO_EVICT: "false"}},
    "critical": {"priority": 2_000_000_000, "priority_class": "system-cluster-critical", "preempts": False},
    "placeholder": {"priority": -10, "pauses": True, "grace_seconds": 0.0},
    "slow": {"grace_seconds": 600.0, "start_allowance": 1200.0},
    "leaving": {"terminating": True, "grace_ends_at": NOW + 20},
    "detached": {
        "detached": Detachment(template_hash="hash", move="bayplan-system/move", deadline=NOW + 60, controlled=True)
    },
    "crashing": {"ready": False, "ready_since": None, "health": CRASHING},
    "waiting": WAITING | {"unschedulable_since": OLD + 9, "unscheduled": "Unschedulable: full", "nominated_node": "n6"},
    "gated": WAITING | {"gated": True},
    "scratch": {"local_storage": ("tmp",), "node_volumes": (NodeVolume(name="tmp", mounts=("/tmp",)),)},  # noqa: S108  # in a pod
    "local": {
        "local_storage": ("data", "host"),
        "node_volumes": (
            NodeVolume(name="data", memory=True, size_limit=GIB, mounts=("/data",)),
            NodeVolume(name="host", host_path=True),
        ),
    },
    "claiming": {"claims": ("shared",), "disks": (Attachment(DRIVER, "vol-1"),)},
    "reading": {"claims": ("shared",), "read_only_claims": ("shared",), "writable_shares": ("files",)},
    "growing": {"deferred": Resources({"cpu": 50})},
    "storing": {"data_store": "redis", "state_sign": "redis"},
    "limited": {"limits": Resources({"cpu": 2000, "memory": GIB})},
    "device": {
        "devices": ("gpu", "nic"),
        "device_claims": (marks.DeviceClaim("gpu", "one"), marks.DeviceClaim("nic", claim="fast")),
        "device_problem": "it uses a named ResourceClaim",
    },
    "gang": {"groups": (Group(kind=marks.POD_GROUP, namespace=SHOP, name="gang"),)},
    "jobs": {
        "groups": (Group(kind=marks.JOB_SET, namespace=SHOP, name="jobs", singly=False, whole=True),),
        "work_sign": "job",
    },
    "selecting": {"constraints": Constraints(node_selector=(("disk", "ssd"),), node_terms=(IN_ZONE,))},
    "tolerant": {"constraints": Constraints(tolerations=(Toleration("level", "Gt", "1", "NoSchedule"),))},
    "near": {"constraints": Constraints(affinity=(PodTerm(ZONE, app("plain"), frozenset({SHOP})),))},
    "apart": {"constraints": Constraints(anti_affinity=(PodTerm(HOST, app("apart"), frozenset(), LabelSelector()),))},
    "spread": {"constraints": Constraints(spread=(BY_ZONE,))},
    "ported": {"constraints": Constraints(host_ports=(HostPort(53, "UDP", "192.0.2.1"),), node_features=(FEATURE,))},
    "preferring": {"constraints": Constraints(preferences=SOFT), "soft_spread": True},
    "fronted": {},
    "floating": {"floating_tag": "latest"},
    "hosted": {"host_network": True},
    "versioned": {"version": VERSION},
    "mixed": {"version": VERSION},
    "near-by": {},
    "unserved": {},
    "half-crashing": {"ready": False, "ready_since": None, "health": replace(CRASHING, partly_ready=True)},
}
NODE_STORAGE = NodeStorage(node_terms=(IN_ZONE,), host_path=True, claims=("own",))
WORKLOADS = {
    "pausing": {"strategy": Strategy(paused=True, max_surge=2, max_unavailable=1, min_ready_seconds=5.0, generation=3)},
    "recreating": {"strategy": Strategy(recreate=True, max_surge=0, generation=1)},
    "rolling": {"rollout": "under way", "node_storage": (NODE_STORAGE,)},
    "vetoed": {"annotations": {marks.NO_EVICT: "true"}},
    "fronted": {"gateway": "Sablier"},
}
TEMPLATES = {"unprobed": {"probed": False}, "edited": {"node": "n2"}, "composite": {"may_serve_unprobed": True}}
NODES = {
    "n2": {"taints": (Taint("level", "3", "NoSchedule"),)},
    "n3": {
        "reserved": Resources({"cpu": 100}),
        "declared_features": (FEATURE,),
        "conditions": (NodeCondition("KernelDeadlock", "True", OLD),),
    },
    "n4": {"annotations": {marks.NO_EVICT: "true"}},
    "n5": {"taints": (Taint("node.cilium.io/agent-not-ready", "", "NoSchedule"),)},
    "cordoned": {"cordoned": True, "terminating": True},
    "down": {"ready": False, "ready_since": None},
}


def _nodes(rng):
    for at, name in enumerate({**dict.fromkeys(WORKERS), **NODES}):
        labels = {ZONE: "ab"[at % 2], "disk": rng.choice(("ssd", "hdd"))}
        usual = {"created_at": OLD, "ready_since": OLD, "addresses": (f"192.0.2.{at}",), "labels": labels}
        yield make_node(name, cpu=16_000, memory=64 * GIB, **usual | NODES.get(name, {}))


def _workload(name, rng, *, kind="Deployment", **given):
    """Return a workload with two pods, of which one is on an overloaded or tainted node, and their template."""
    ref, staged = WorkloadRef(kind, SHOP, name), kind == "Deployment"
    owner = Owner("ReplicaSet", f"{name}-hash", f"uid-{name}-hash") if staged else Owner(kind, name, f"uid-{name}")
    labels = {"app": name, **({TEMPLATE_HASH: "hash"} if staged else {"controller-revision-hash": "second"})}
    usual = {"namespace": SHOP, "owner": owner, "labels": labels, "as_created": True}
    places = rng.choice(WORKERS[:3]), rng.choice(WORKERS[3:])
    pods = [make_pod(f"{name}-{at}", **{"node": node} | usual | given) for at, node in enumerate(places)]
    pods[1] = replace(pods[1], terminating=False, grace_ends_at=None)
    if name == "mixed":
        pods[1] = replace(pods[1], version=OTHER_VERSION)
    own = {"strategy": Strategy(generation=1)} if staged else {"update_revision": "second"}
    workload = Workload(ref=ref, uid=f"uid-{name}", wanted=2, **own | WORKLOADS.get(name, {}))
    one = RequestParts(containers=(ContainerRequests("main", pods[0].requests.without({"pods"})),))
    copied = {field: getattr(pods[0], field) for field in ("labels", "scheduler_name", "constraints", "soft_spread")}
    copied |= {"claims": pods[0].claims, "request_parts": given.get("request_parts", one), "probed": True}
    copied["device_claims"] = pods[0].device_claims
    copied["empty_dirs"] = tuple(one.name for one in pods[0].node_volumes if not one.host_path)
    selector = LabelSelector((of("app", name),))
    template = PodTemplate(controller_uid=owner.uid, selector=selector, **copied | TEMPLATES.get(name, {}))
    return workload, pods, template


def _job(rng):
    workload, pods, template = _workload("train", rng, kind="Job")
    flags = dict.fromkeys(("checkpoints", "awaits_exit", "has_deadline", "has_peers"), True)
    counts = dict.fromkeys(("wanted", "backoff_limit", "backoff_limit_per_index", "failed", "terminating"), 2)
    job = JobState(
        namespace=SHOP, name="train", phase=JobPhase.DRAINING, on_eviction=OnEviction.IGNORE, **flags | counts
    )
    workload = replace(workload, wanted=None, update_revision=None, annotations={marks.CHECKPOINTS: "true"})
    return workload, pods, replace(template, job=job)


def _services(names):
    for name in names:
        if name != "unserved":
            traits = {"local": name == "near-by", "only_metrics": name == "plain"}
            yield Service(namespace=SHOP, name=name, selector=(("app", name),), **traits)


def _storage():
    claim = Claim(namespace=SHOP, name="shared", volume="disk", storage_class="fast")
    unbound = Claim(namespace=SHOP, name="own", node="n1", owners=frozenset({"uid-db-0"}), terminating=True)
    fast = StorageClass(name="fast", waits_for_first_consumer=True, driver=DRIVER)
    return {
        "claims": {"shop/shared": replace(claim, access_modes=frozenset({"ReadWriteMany"})), "shop/own": unbound},
        "volumes": {
            "disk": Volume(name="disk", node_terms=(IN_ZONE,), driver=DRIVER, handle="vol-2"),
            "near": Volume(name="near", local=True, claimed=True),
        },
        "storage_classes": {
            "fast": replace(fast, allowed_topologies=(NodeSelectorTerm((of(ZONE, "a"),)),)),
            "manual": StorageClass(name="manual", driver="kubernetes.io/no-provisioner", static=True),
        },
        "csi_nodes": {
            name: CsiNode(name=name, attachable={DRIVER: 3}, drivers=frozenset({DRIVER})) for name in WORKERS
        },
        "csi_drivers": {DRIVER: CsiDriver(name=DRIVER, needed=True, finite=True)},
        "volume_attachments": {"there": VolumeAttachment(name="there", node="n6", driver=DRIVER, volume="disk")},
    }


def _records():
    """Return earlier evictions of every kind, some of which still hold back their workloads."""

    def record(name, **changes):
        refs = {"workload": WorkloadRef("Deployment", SHOP, name)}
        refs["controller"] = WorkloadRef("ReplicaSet", SHOP, f"{name}-hash")
        usual = {"pod": f"{name}-old", "pod_uid": f"uid-{name}-old", "namespace": SHOP, "node": "n7", "at": NOW - 300}
        return make_record(f"uid-{name}-old", **usual | refs | changes)

    in_vain = Benefit(verdict=Verdict.IN_VAIN, removed={"cpu": -1.0}, seconds=60.0, at=NOW - 9, final=True)
    failed = Surge(phase=SurgePhase.UNDONE, cause=Cause.NOT_READY)
    return (
        record("near", rule="expectedOverload", verification=landed(Landing.MOVED, node="n6", benefit=in_vain)),
        record("composite", rule=CONSOLIDATION, node="n6"),
        record("tolerant", state=RecordState.REFUSED, at=NOW - 5),
        record("slow", state=RecordState.REFUSED, surge=failed),
        *(
            record(name, evidence={key: 1.0})
            for name, key in zip(("scratch", "ported"), ("action.restart", "action.cleanUp"), strict=True)
        ),
    )


@cache
def full_snapshot(seed):
    """Return the cluster and its EvictionRecords."""
    rng = random.Random(seed)
    made = [_workload(name, rng, **fields) for name, fields in PODS.items()]
    made += [_workload("db", rng, kind="StatefulSet"), _workload("alone", rng, kind="ReplicaSet"), _job(rng)]
    pods = [pod for _, own, _ in made for pod in own]
    pods.append(make_pod("static", namespace=SHOP, owner=None, static=True))
    templates = {one.controller_uid: replace(one, edited=one.controller_uid == "uid-alone") for _, _, one in made}
    gang = Group(kind=marks.POD_GROUP, namespace=SHOP, name="gang", minimum=2, singly=False)
    budget = Pdb(namespace=SHOP, name="budgeted", selector=app("budgeted"), disruptions_allowed=0, healthy=2)
    cluster = Cluster(
        now=NOW,
        nodes={node.name: node for node in _nodes(rng)},
        pods={pod.uid: pod for pod in pods},
        workloads={one.ref: replace(one, update_revision=None) if one.ref.name == "alone" else one for one, *_ in made},
        workload_of={pod.uid: one.ref for one, own, _ in made for pod in own},
        templates=templates,
        pdbs=(
            replace(budget, desired_healthy=2, always_allows_unhealthy=True, never_allows=True),
            Pdb(namespace=SHOP, name="failing", selector=app("slow"), disruptions_allowed=None, failure="SyncFailed"),
        ),
        namespace_labels={SHOP: {"team": "shop"}},
        namespace_annotations={SHOP: {marks.MOVE_FOR_LOAD: "true"}},
        services={str(one): one for one in _services(one.ref.name for one, *_ in made)},
        enrolled=frozenset({SHOP}),
        groups={str(gang): gang},
        dra_resources=frozenset({"example.org/gpu"}),
        **_storage(),
    )
    return Snapshot(cluster=cluster, records=_records())


class Load:
    """Steady use of every resource, with one node overloaded by CPU and one by memory. Series are named by `rename`."""

    def __init__(self, cluster, seed, rename):
        rng, self._rename = random.Random(seed), rename
        self._pods = [pod for pod in cluster.pods.values() if pod.node]
        self._use = {}
        for resource, size in (("cpu", 16.0), ("memory", 64.0 * GIB), ("io", 1.0)):
            levels = {name: 1.0 if name == HOT.get(resource) else rng.uniform(0.1, 0.4) for name in cluster.nodes}
            weights = {pod.uid: rng.uniform(1, 5) for pod in self._pods}
            sums = {name: sum(weights[pod.uid] for pod in self._pods if pod.node == name) for name in levels}
            pods = {pod.uid: size * levels[pod.node] * weights[pod.uid] / sums[pod.node] for pod in self._pods}
            nodes = {name: level * (size if resource == "memory" else 1) for name, level in levels.items()}
            self._use[resource] = nodes, pods, size

    def evaluate(self, name, times):
        """Return the series of the query with this name."""
        resource, _, field = name.partition(".")
        nodes, pods, size = self._use[resource]
        if field in {"pod", "pod_age"}:
            labels, values = ("namespace", "pod"), {str(pod): pods[pod.uid] for pod in self._pods}
        elif field in {"workload", "history"}:
            labels, values = ("namespace", "workload"), {workload_of(pod): pods[pod.uid] for pod in self._pods}
        else:
            derived = {"available": lambda use: size - use, "pressure": lambda use: max(0.0, use - 0.6)}
            derived["cache"] = lambda use: use / 100
            labels, values = ("node",), {node: derived.get(field, float)(use) for node, use in nodes.items()}
        found = (
            np.outer(times, np.ones(len(values))) if "age" in field else np.tile([*values.values()], (len(times), 1))
        )
        return series_of((dict(zip(labels, self._rename(one).split("/"), strict=True)) for one in values), times, found)

    def pod_nodes(self):
        """Return each pod's node."""
        return {self._rename(str(pod)): self._rename(pod.node) for pod in self._pods}


def decisions(snapshot, seed, *, rename=str, loaded=RECOMMENDED):
    """Return what the shipped preset decides about a copy of `full_snapshot(seed)`, in the original's names.

    For each pod, that is every check that refuses it and every node that can take it. For each of the rules' proposals,
    it is the candidates and the victim with its destination.
    """
    original, cluster = full_snapshot(seed).cluster, snapshot.cluster
    names = {rename(name): name for name in (*original.nodes, *(pod.name for pod in original.pods.values()))}
    scraper = Scraper(server=ApiServer(), loads=DemandModel(), replayed=Load(original, seed, rename))
    signals = CycleSignals(
        lambda _, inventory: simulated_reader(loaded.policy, scraper, lambda: inventory, scraper.server.clock),
        timed=lambda _: nullcontext(),
    )
    state = signals.score_destinations(
        signals.evaluate(cluster, RecordList(records=snapshot.records, now=NOW), loaded), loaded
    )
    context = state.context(own_namespace="bayplan-system")
    found, occupancy, replacements = {}, Occupancy(context.view), Replacements(cluster)
    for pod in cluster.pods.values():
        candidate = Candidate(
            pod=pod, node=pod.node or "", rule="", reason="", workload=cluster.workload_of.get(pod.uid)
        )
        moves = candidate, replace(candidate, surge=True)
        found["checks", names[pod.name]] = [
            {one.name for one in SAFETY_CHECKS if one.run(move, context)} for move in moves
        ]
        rows = np.flatnonzero(run_predicates(replacements.of(pod), occupancy, among=~occupancy.rows.named(())).open)
        found["fits", names[pod.name]] = {names[occupancy.rows.nodes[row].name] for row in rows}
    proposals = propose(state, rules_for(state.policy), context=context)
    for one in proposals:
        found.setdefault(("proposed", one.rule), set()).update(names[each.pod.name] for each in one.candidates)
    for outcome in choose(proposals, context, state.standings, state.recovering):
        if (victim := outcome.victim) is not None:
            found["victim", names[victim.candidate.pod.name]] = victim.candidate.surge, names.get(victim.destination)
    return found | {("rule", at): record.rule for at, record in enumerate(snapshot.records)}
