"""Benchmark inputs: the policy, the stub Prometheus' answers to its queries, and an active placement plan."""

import random
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

import yaml

from bench import population
from bench.population import ClusterSize
from launching.cluster_objects import OWN
from policies.model.loading import dump, load
from policies.values.cluster import WorkloadRef
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase, PlanSlot, Quota
from policies.values.resources import Resources
from sources.kube.custom_resources import encode_plan, encode_slot
from sources.signals import queries

Labels = Mapping[str, str]
# Draws the value of one series: the query's name, its series' number, a generator.
Draw = Callable[[str, int, random.Random], float]
PRESET: Final = "recommended-v2"  # spelled out, because a pair also runs this with another commit's packages
_HEAD: Final[dict[str, object]] = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy"}

_UID: Final = "bench-plan"
_PLACED: Final = 120
_MOVED: Final = 60
_EVICTED: Final = 20
ENTRIES: Final = _PLACED + _MOVED + _EVICTED
# A node of the population has 32 cores, 30 pods of half a core on it: no other pod fits beside this one.
_LARGE: Final = Resources({"cpu": 16_900, "memory": 2**30})
_ORDINARY: Final = Resources({"cpu": 500, "memory": 2**30})
_FIRST_MOVED: Final = 1_000
_STARTED: Final = "2026-01-01T00:00:00Z"


@dataclass(frozen=True, slots=True, kw_only=True)
class StubSeries:
    """The label sets of the series for nodes, workloads, pods, pods with an objective, and pods with their node."""

    nodes: Sequence[Labels]
    workloads: Sequence[Labels] = ()
    pods: Sequence[Labels] = ()
    served: Sequence[Labels] = ()
    placed: Sequence[Labels] = ()


def stub_series(sizes: ClusterSize) -> StubSeries:
    """Return the series that every node and every workload of a population has."""
    return StubSeries(
        nodes=[{"instance": f"{population.address(number)}:9100"} for number in range(sizes.nodes)],
        workloads=[
            {"namespace": population.namespace(number), "workload": population.workload_name(number)}
            for number in range(sizes.workloads)
        ],
    )


def policy(prometheus: str, **sections: object) -> str:
    """Return the preset for this Prometheus, with `sections` laid over it. Without `enforce`, it only observes."""
    return yaml.safe_dump({"preset": PRESET, "signals": {"prometheus": {"url": prometheus}}, **sections})


def measured_policy(prometheus: str, **sections: object) -> str:
    """Return a policy with these sections and the preset's signals, which reads every node at every step."""
    signals = yaml.safe_load(dump(load(policy(prometheus), file="bench").policy))["signals"]
    return yaml.safe_dump(_HEAD | {"signals": signals | {"calmStep": "0s"}} | sections)


def unmeasured_policy(**sections: object) -> str:
    """Return a policy with these sections that reads no signals."""
    return yaml.safe_dump(_HEAD | {"signals": {"source": "none"}} | sections)


def stub_answers(policy_text: str, measured: StubSeries, draw: Draw, *, seed: int) -> dict[str, Any]:
    """Return the result of each query of a policy, in the format that `bench.loads.prometheus` reads."""
    chance = random.Random(seed)  # noqa: S311  # a repeatable load, no secret
    series = {
        "node": measured.nodes,
        "workload": measured.workloads,
        "pod": measured.pods,
        "served": measured.served,
        "placed": measured.placed,
    }
    answers: dict[str, Any] = {}
    for name, query in queries.all_queries(load(policy_text, file="bench").policy).items():
        of = _measured_by(name)
        values = [draw(name, number, chance) for number in range(len(series[of]))]
        answers[query] = {"of": of, "values": values}
    return {"series": {of: [*map(dict, labels)] for of, labels in series.items()}, "queries": answers}


def _measured_by(name: str) -> str:
    field = name.rpartition(".")[2]
    if name.startswith("slo/"):
        return "served"
    if field.startswith("pod"):
        return "pod"
    return "workload" if field in {"workload", "history"} else "node"


def draw_busy_value(name: str, _number: int, chance: random.Random) -> float:
    """Draw a value of a busy cluster: one node in twelve is above the filter's threshold."""
    if name.endswith("age"):
        return chance.uniform(1, 20)
    if name == "cpu.node":
        return chance.uniform(0.1, 0.97)
    if name == "cpu.workload":
        return chance.uniform(3, 12)
    return chance.uniform(0, 0.3)


def active_plan_objects(sizes: ClusterSize) -> dict[str, Any]:
    """Return an active PlacementPlan and its PlanSlot, keyed by resource name.

    Most entries place a pod that fills its node, so that other pods are refused there. The rest move or evict pods.
    """
    moved = [_moved(at, sizes) for at in range(_MOVED)]
    plan = Plan(
        name="bench",
        uid=_UID,
        phase=PlanPhase.REALISING,
        entries=(*map(_placed, range(_PLACED)), *(entry for entry, _ in moved), *map(_evicted, range(_EVICTED))),
        quotas=(*map(_reserved, range(_PLACED)), *(quota for _, quotas in moved for quota in quotas)),
    )
    slot = PlanSlot(plan=plan.name, plan_uid=_UID, revision=plan.revision, holder="bench", renewal=1)
    objects = {"placementplans": encode_plan(plan, OWN), "planslots": encode_slot(slot, OWN)}
    for name, uid in (("placementplans", _UID), ("planslots", "bench-slot")):
        objects[name]["metadata"] |= {"uid": uid, "creationTimestamp": _STARTED}
    return objects


def _placed(at: int) -> PlanEntry:
    return PlanEntry(
        action=PlanAction.PLACE,
        namespace=_team(at),
        pod=f"planned-{at}",
        uid=f"planned-{at}",
        target=_reserved_node(at),
        controller=_controller(f"planned-{at}", _team(at)),
        requests=_LARGE,
    )


def _reserved(at: int) -> Quota:
    controller = _controller(f"planned-{at}", _team(at))
    return Quota(controller=controller, node=_reserved_node(at), wanted=1, requests=_LARGE)


def _moved(at: int, sizes: ClusterSize) -> tuple[PlanEntry, tuple[Quota, ...]]:
    """Return the entry that moves one pod of a workload, and the quotas of its source and target nodes.

    With as many workloads as nodes, all pods of a workload are on one node.
    """
    workload = _FIRST_MOVED + at
    source, target = population.node_name(workload), population.node_name(workload + _FIRST_MOVED)
    made = population.bound_pod(workload + sizes.nodes, sizes, now=0.0, created=0.0)["metadata"]
    controller = _controller(made["ownerReferences"][0]["name"], made["namespace"])
    entry = PlanEntry(
        action=PlanAction.MOVE,
        namespace=made["namespace"],
        pod=made["name"],
        uid=made["uid"],
        source=source,
        target=target,
        controller=controller,
        requests=_ORDINARY,
    )
    stay = Quota(controller=controller, node=source, wanted=sizes.pods // sizes.nodes - 1, requests=_ORDINARY)
    come = Quota(controller=controller, node=target, wanted=1, requests=_ORDINARY)
    return entry, (stay, come)


def _evicted(at: int) -> PlanEntry:
    return PlanEntry(
        action=PlanAction.EVICT,
        namespace=_team(at),
        pod=f"evicted-{at}",
        uid=f"evicted-{at}",
        source=population.node_name(_FIRST_MOVED + at),
        controller=_controller(f"evicted-{at}", _team(at)),
        requests=_ORDINARY,
    )


def _reserved_node(at: int) -> str:
    return population.node_name(3 * _FIRST_MOVED + at)


def _team(at: int) -> str:
    return population.namespace(at)


def _controller(name: str, namespace: str) -> WorkloadRef:
    return WorkloadRef("ReplicaSet", namespace, name)
