"""The soak's cluster and policies."""

import random
from collections.abc import Mapping, Sequence
from typing import Final

import yaml

from controlplane.holds import HoldRules
from controlplane.soak.headroom import HeadroomRules
from controlplane.soak.moves import CONSOLIDATION, PLAN, SINGLE, Limit
from evaluation.stage import CORES, FURTHER_RULES, GIB, HOST, ZONE, Stage, make_node
from simulator.autoscaling.nodes import NodeGroup
from simulator.cluster import budget
from simulator.kube.objects import Raw, merged

# Each has a pinned pod, so it exists under every policy and can host the same emergency.
FIXED_NODES: Final = ("node-1", "node-2", "node-3")
NAMESPACES: Final = ("shop", "search", "billing")
_NODES: Final = 10
_APPS: Final = 18
_SCAN_INTERVAL: Final = 10
_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"

_RULES: Final[Raw] = {
    # The policy refuses to even out and to empty the same nodes.
    "lowNodeUtilization": {"scope": {"nodeSelector": {"matchLabels": {"pool": "fixed"}}}},
    "duplicates": {"limits": [{"scope": "cluster", "max": 3, "window": "10m"}]},
    "objectives": {},
    "expectedOverload": {"limits": [{"scope": "cluster", "max": 4, "window": "10m"}]},
}
_OPTIONAL: Final[Raw] = {
    "rules": FURTHER_RULES | _RULES,
    "plan": {
        "violations": True,
        "keepRoom": [{"requests": {"cpu": "5", "memory": "5Gi"}}],
        "consolidation": {"mode": "enforce", "nodeSelector": {"matchLabels": {"pool": "elastic"}}},
    },
}
_BY_WEBHOOK: Final[Raw] = {
    "steering": {"by": "webhook"},
    "scope": {"schedulerNames": ["default-scheduler"]},
    "plan": dict.fromkeys(("violations", "keepRoom")),  # as the preset has them
}
STEERINGS: Final[Mapping[str, Raw]] = {
    "extender": {},
    "webhook": _BY_WEBHOOK,
    "gates": merged(_BY_WEBHOOK, {"steering": {"gates": True}}),
}
# Restated from the preset and the defaults, so that the auditor does not take Bayplan's word for them.
_PLANS: Final = (Limit("workload", 8, 600, or_replicas=True), Limit("node", 16, 600), Limit("cluster", 40, 600))
LIMITS: Final[Mapping[str, Sequence[Limit]]] = {
    SINGLE: (Limit("workload", 1, 600), Limit("namespace", 5, 600), Limit("node", 1, 180), Limit("cluster", 10, 600)),
    PLAN: _PLANS,
    CONSOLIDATION: (Limit("workload", 3, 600), Limit("cluster", 60, 600)),
}
APART: Final[Mapping[str, Sequence[Limit]]] = {"plan": _PLANS, "evenOut": (Limit("cluster", 50, 600),)}
FIXES: Final[Mapping[str, Sequence[Limit]]] = dict.fromkeys(
    ("nodeTaints", "nodeAffinity", "podAffinity", "podAntiAffinity", "topologySpread"), (Limit("cluster", 50, 600),)
)
RULE_LIMITS: Final[Mapping[str, Sequence[Limit]]] = {
    "duplicates": (Limit("cluster", 3, 600),),
    "expectedOverload": (Limit("cluster", 4, 600),),
}
HEADROOM: Final = HeadroomRules(
    full={"CPU": CORES, "memory": 0.95 * 4 * CORES * GIB},
    keep=0.1,
    known_after=90,  # the rate's window, a scrape and a cycle
    repairs=frozenset(
        {"nodeTaints", "nodeAffinity", "nodeConditions", "podAffinity", "podAntiAffinity", "topologySpread"}
        | {"tooManyRestarts", "podLifetime", "failedPods"}  # restarts
    ),
)
HOLDS: Final = HoldRules(deadline=90, long_deadline=300, longest_stall=60)


def unlisted_in(seed: int) -> Sequence[str]:
    """Return the namespaces that a run only observes. Never `shop`, whose pods relieve the emergencies."""
    return (("search",), (), ("billing",), ())[seed % 4]


def enforcing(unlisted: Sequence[str]) -> Raw:
    """Return the shipped preset as its users switch it on."""
    return {"preset": "recommended-v2", "enforce": [name for name in NAMESPACES if name not in unlisted]}


def policy(alone: Raw, *, optional: bool, drains: bool, steering: str = "extender", full_capacity: bool = False) -> str:
    """Return the text of a policy, with or without every optional feature."""
    chosen = merged(merged(alone, _OPTIONAL) if optional else alone, STEERINGS[steering])
    return yaml.safe_dump(chosen | {"drains": {"enabled": drains, "fullCapacity": drains and full_capacity}})


def _node(name: str, kind: int) -> Raw:
    pool = "fixed" if name in FIXED_NODES else "elastic"
    return make_node(name, {ZONE: "abc"[kind % 3], "disk": ("ssd", "hdd")[kind % 2], "pool": pool})


def autoscale(stage: Stage) -> None:
    """Start an autoscaler that removes only empty nodes, as docs/tasks/run-fewer-nodes.md advises.

    It has one group, so each scan offers another zone and disk, lest a constrained pod wait forever.
    """
    kinds: dict[str, int] = {}

    def template(name: str) -> Raw:
        if int(name.removeprefix("node-")) > _NODES + len(autoscaler.log.ordered):
            kinds[name] = int(stage.clock.monotonic() // _SCAN_INTERVAL)
        return _node(name, kinds[name])

    autoscaler = stage.autoscale(NodeGroup(template=template, threshold=0.01, max_size=2 * _NODES))


def populate(stage: Stage, dice: random.Random) -> list[str]:
    """Let kube-scheduler place workloads that request about half of the nodes, and return the Deployments' names."""
    stage.server.put(*(_node(f"node-{number}", number) for number in range(1, _NODES + 1)))
    stage.deploy("db", FIXED_NODES, cores=1, pinned=True, kind="StatefulSet", spec={"nodeSelector": {"pool": "fixed"}})
    # A StatefulSet keeps its nodes, and so does a pod with an HPA on memory. Some must be left that can be emptied.
    for app, nodes in {"queue": [None] * 3, "index": FIXED_NODES}.items():
        stage.deploy(app, nodes, cores=1, starts_in=30, namespace="search", kind="StatefulSet")
    apps = [f"app{number}" for number in range(_APPS)]
    for number, app in enumerate(apps):
        namespace, cores = NAMESPACES[number % len(NAMESPACES)], dice.choice((0.25, 0.5, 1, 1, 2))
        stage.deploy(
            app,
            [None] * dice.choice((1, 1, 2, 3, 4)),
            cores=cores,
            uses=cores * dice.uniform(0.2, 0.8),
            gib=cores * dice.uniform(0.5, 2),
            starts_in=dice.choice((5, 5, 10, 20, 60, 180, 480)),
            namespace=namespace,
            spec={"terminationGracePeriodSeconds": 30} | _constraint(dice, app, apps[number % len(NAMESPACES)]),
        )
        stage.server.put(*[budget(app, namespace=namespace)] * dice.randint(0, 1))
    return apps


def add_crowded_apps(stage: Stage, dice: random.Random) -> None:
    """Add small Deployments of which two replicas share a node. Their ReplicaSets delete one of those first."""
    for number, namespace in enumerate(NAMESPACES):
        shared, other = dice.sample(stage.nodes(), 2)
        stage.deploy(f"crowded{number}", [shared, shared, other], cores=0.1, namespace=namespace)


def add_workers(stage: Stage) -> None:
    """Add Deployments without a Service or a probe: busy replicas, idle replicas, and a single idle one.

    Those that may not move start on the fixed nodes. Elsewhere, they would leave no node that could be emptied.
    """
    for number, (nodes, uses) in enumerate(((FIXED_NODES, 0.5), ([None] * 3, 0.001), (FIXED_NODES[:1], 0.001))):
        stage.deploy(f"invoicer{number}", nodes, uses=uses, starts_in=None)


def _constraint(dice: random.Random, app: str, friend: str) -> Raw:
    own, theirs = ({"labelSelector": {"matchLabels": {"app": name}}} for name in (app, friend))
    fast = {"matchExpressions": [{"key": "disk", "operator": "In", "values": ["ssd"]}]}
    spread = own | {"topologyKey": ZONE, "maxSkew": 1}
    kinds: Sequence[Raw] = (
        {"topologySpreadConstraints": [spread | {"whenUnsatisfiable": "DoNotSchedule"}]},
        {"topologySpreadConstraints": [spread | {"whenUnsatisfiable": "ScheduleAnyway"}]},
        {"affinity": {"podAntiAffinity": {_REQUIRED: [own | {"topologyKey": HOST}]}}},
        {"affinity": {"podAffinity": {_REQUIRED: [theirs | {"topologyKey": ZONE}]}}},
        {
            "affinity": {
                "podAffinity": {_PREFERRED: [{"weight": 50, "podAffinityTerm": theirs | {"topologyKey": ZONE}}]}
            }
        },
        {"affinity": {"nodeAffinity": {_PREFERRED: [{"weight": 50, "preference": fast}]}}},
        {"nodeSelector": {"disk": "ssd"}},
    )
    return dice.choice(kinds) if app != friend and dice.randrange(2) else {}
