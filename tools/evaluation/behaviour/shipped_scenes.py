"""Random clusters under the shipped preset `recommended-v2`.

A scene must not change the preset's settings. It chooses only what an operator does: `enforce`, layout and source.
"""

import random
from collections.abc import Mapping, Sequence
from typing import Final

import yaml

from evaluation.behaviour.scenes import Scene, add_nodes, disturb
from evaluation.crashes.drains import DRAIN
from evaluation.stage import HOST, ZONE, Stage, make_node
from simulator.drains import SimulatedDrain
from simulator.kube.objects import Raw
from simulator.webhooks import SimulatedWebhook

_AGE: Final = 900.0  # of pods and nodes when Bayplan starts: old enough to move
_WAIT: Final = 180  # seconds that an overload or a pile must last, and after which a node counts as stuck
_LISTED: Final = "shop"
_OBSERVED: Final = "blog"
# What the chart adds to the preset in each layout.
_LAYOUTS: Final[Mapping[str, Raw]] = {
    "base": {},
    "control-plane-host": {"scope": {"schedulerNames": ["default-scheduler"], "enrolment": False}},
    "webhook": {
        "scope": {"schedulerNames": ["default-scheduler", "gke.io/optimize-utilization-scheduler"]},
        "steering": {"by": "webhook", "reserveDestination": True},
    },
}
_WITH_EXTENDER: Final = ("base", "control-plane-host")
_MANY_NODES: Final = 400


def _install(stage: Stage, layout: str, *, enforce: Sequence[str] = (_LISTED,), source: str = "prometheus") -> None:
    """Let the cluster age, and install Bayplan as the chart would."""
    policy = {"preset": "recommended-v2", "enforce": list(enforce), "signals": {"source": source}}
    stage.install(yaml.safe_dump(policy | _LAYOUTS[layout]), after=_AGE)
    if layout == "control-plane-host":
        stage.offer_all_nodes()


def _any_layout(dice: random.Random) -> str:
    return dice.choice(list(_LAYOUTS))


def _run_with_mishap(stage: Stage, dice: random.Random, seconds: int) -> None:
    """Run for `seconds`. A third of the runs are disturbed soon after the first move begins."""
    ends = stage.clock.monotonic() + seconds
    while not stage.server.all("evictionrecords") and stage.clock.monotonic() < ends:
        stage.run(2)
    records = stage.server.all("evictionrecords")
    if records and dice.randrange(3) == 0:
        disturb(stage, dice, records[0]["spec"], extender=True)
    stage.run(ends - stage.clock.monotonic())


def _overload(stage: Stage, dice: random.Random, node: str, movable: Mapping[str, str]) -> None:
    """Bring a node to over 100%. `movable` gives the namespace of each app whose pod there may move."""
    stage.deploy(f"hog{len(stage.namespaces)}", [node], cores=1, uses=dice.uniform(5.6, 6.0), pinned=True)
    for app, namespace in movable.items():
        uses = dice.uniform(2.8, 3.2) / len(movable)
        stage.deploy(app, [node], cores=1, uses=uses, namespace=namespace)


def _set_objective(stage: Stage, app: str, objective: str) -> None:
    annotations = {"bayplan.dev/latency": objective}
    stage.patch("deployments", app, {"metadata": {"annotations": annotations}}, stage.namespaces[app])


def objectives(stage: Stage, dice: random.Random) -> None:
    """An annotated service misses its objective on a busy node. Its own pod moves, or else its neighbour."""
    busy, *others = add_nodes(stage, dice, dice.randint(3, 4))
    is_pinned = dice.choice((False, True))
    stage.deploy("front", [busy], pinned=is_pinned)
    stage.set_load("front", 1, latency=0.03)
    _set_objective(stage, "front", "p99 <= 250ms")
    stage.deploy("base", [busy], cores=1, uses=0.2, pinned=True)
    stage.deploy("reports", [busy], cores=1, uses=dice.uniform(2.5, 2.8))
    stage.deploy("typo", others[:1])
    _set_objective(stage, "typo", "p99 <= 250")
    _install(stage, _any_layout(dice))
    # A neighbour moves only for a service that was seen to do well on a quieter node.
    stage.run(60)
    stage.set_load("base", 3.2)
    _run_with_mishap(stage, dice, 320)


def listed(stage: Stage, dice: random.Random) -> None:
    """One overloaded node has pods of a listed and of an observed namespace, and another only of the observed one."""
    shared, observed, *_ = add_nodes(stage, dice, dice.randint(4, 5))
    _overload(stage, dice, shared, {"cart": _LISTED, "posts": _OBSERVED})
    _overload(stage, dice, observed, {"comments": _OBSERVED})
    enforce = dice.choice(([_LISTED], [_LISTED], [], ["*"]))
    source = dice.choice(("prometheus", "metrics-server"))
    _install(stage, _any_layout(dice), enforce=enforce, source=source)
    _run_with_mishap(stage, dice, _WAIT + 100)


def evening(stage: Stage, dice: random.Random) -> None:
    """A Deployment is piled up on one or two nodes, and the others are empty."""
    nodes = add_nodes(stage, dice, dice.randint(3, 4))
    piled_on = nodes[: dice.randint(1, 2)]
    stage.deploy("web", piled_on * dice.randint(6, 8), cores=0.2)
    _install(stage, _any_layout(dice))
    _run_with_mishap(stage, dice, _WAIT + 130)


def stuck(stage: Stage, dice: random.Random) -> None:
    """No node suits an overloaded node's pod, or a Pending pod. Bayplan looks less often, until there is room."""
    hot, *others = add_nodes(stage, dice, 3)
    _overload(stage, dice, hot, {"api": _LISTED})
    stage.deploy("base", others, cores=4, uses=5.5, pinned=True)
    stage.deploy("small", others, cores=1, uses=0.01)
    _install(stage, _any_layout(dice))
    stage.run(10)
    stage.deploy("large", [None], cores=7.5)
    # Each pod that comes or goes could start another search for the large one.
    for replicas in [3, 2] * 6:
        stage.run(10)
        stage.scale("small", replicas)
    stage.run(_WAIT + dice.randint(0, 30))
    stage.set_load("base", 2)
    stage.server.put(make_node("n4"))
    stage.run(120)


def steered(stage: Stage, dice: random.Random) -> None:
    """kube-scheduler prefers a busy node with few requests, so the webhook must steer a replacement to the calm one."""
    hot, busy, calm = add_nodes(stage, dice, 3)
    _overload(stage, dice, hot, {"web": _LISTED})
    stage.deploy("miner", [busy], cores=0.1, uses=6, pinned=True)
    stage.deploy("sleeper", [calm], cores=dice.choice((4, 6)), uses=0.5, pinned=True)
    _install(stage, "webhook", source=dice.choice(("prometheus", "metrics-server")))
    _run_with_mishap(stage, dice, _WAIT + 100)


def _crowd_out_a_large_pod(stage: Stage, dice: random.Random) -> None:
    """Leave room for seven cores only on n1, and only once both of its pods have left."""
    freed, *others = add_nodes(stage, dice, 3)
    for app in ("left", "right"):
        stage.deploy(app, [freed], cores=2, uses=0.1, starts_in=dice.choice((5, 15)))
    stage.deploy("fixed", others, cores=5, uses=0.1, pinned=True)


def unreserved(stage: Stage, dice: random.Random) -> None:
    """No extender holds the room that a plan frees, and a rival comes that may take it."""
    _crowd_out_a_large_pod(stage, dice)
    _install(stage, "webhook")
    stage.deploy("large", [None], cores=7)
    for _ in range(90):
        stage.run(1)
        if stage.server.all("evictionrecords"):
            break
    rival_cores = dice.choice((5, 9))  # it fits only where the room is made, or nowhere
    stage.deploy("rival", [None], cores=rival_cores)
    stage.run(120)


def seated(stage: Stage, dice: random.Random) -> None:
    """A plan makes room for a large pod, and the extender holds it."""
    _crowd_out_a_large_pod(stage, dice)
    _install(stage, dice.choice(_WITH_EXTENDER))
    stage.run(20)
    stage.deploy("large", [None], cores=7)
    _run_with_mishap(stage, dice, 180)


def drained(stage: Stage, dice: random.Random) -> None:
    """A drain meets single replicas of a listed and of an observed namespace."""
    node, *others = add_nodes(stage, dice, 3)
    stage.deploy("cart", [node], starts_in=dice.choice((5, 20)))
    stage.deploy("web", [node, *others])
    stage.deploy("posts", [node], namespace=_OBSERVED)
    _install(stage, _any_layout(dice))
    stage.cluster.admission = [SimulatedWebhook(stage.server, stage.policy)]
    stage.run(20)
    SimulatedDrain(server=stage.server, node=node, user=DRAIN)
    stage.run(90)


def burst(stage: Stage, dice: random.Random) -> None:
    """New Deployments arrive at once among calm, busy and overloaded nodes, which the extender scores by risk."""
    nodes = add_nodes(stage, dice, 6)
    loads = [0.5, 2, 5, 6.3, 6.8, 8.5]
    dice.shuffle(loads)
    for node, uses in zip(nodes, loads, strict=True):
        stage.deploy(f"on{node}", [node], cores=1, uses=uses, pinned=True)
    stage.taint(dice.choice(nodes), "spot", "PreferNoSchedule")
    _install(stage, dice.choice(_WITH_EXTENDER))
    for app in ("web", "api", "queue"):
        stage.run(20)
        stage.deploy(app, [None] * dice.randint(2, 6), cores=dice.choice((0.3, 1)))
    stage.run(20)


def vetoed(stage: Stage, dice: random.Random) -> None:
    """A second replica can run only by preempting on an overloaded node. It is woken when the overload ends."""
    retired, hot = add_nodes(stage, dice, 2)
    priority_class = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "high"}}
    stage.server.put(priority_class | {"value": 9})
    high = {"priorityClassName": "high"}
    stage.deploy("hog", [hot], cores=4, uses=dice.uniform(7.5, 7.8), pinned=True, spec=high)
    stage.deploy("batch", [hot, hot], cores=2, uses=0.05, spec={"nodeSelector": {HOST: hot}})
    stage.deploy("db", [retired], cores=2, uses=0.1, pinned=True, spec=high)
    _install(stage, dice.choice(_WITH_EXTENDER))
    stage.run(20)
    stage.taint(retired, "retired")
    stage.scale("db", 2)
    stage.run(dice.randint(10, 30))
    stage.set_load("hog", 2)
    stage.run(80)


def _add_many_nodes(stage: Stage, dice: random.Random) -> list[str]:
    """Add hundreds of nodes, some of them busy, and return the names of the empty ones."""
    # The names are long, because the extender packs only a request of 20 kB or more.
    names = [f"gke-production-europe-west4-general-purpose-5f3c9a1e-{number:04}" for number in range(_MANY_NODES)]
    stage.server.put(*(make_node(name, {ZONE: dice.choice("abc")}) for name in names))
    dice.shuffle(names)
    stage.deploy("hog", names[:5], cores=0.1, uses=7.6, pinned=True)
    stage.deploy("miner", names[5:20], cores=0.1, uses=6.3, pinned=True)
    return names[20:]


def packed(stage: Stage, dice: random.Random) -> None:
    """kube-scheduler offers all nodes of a large cluster for each new pod."""
    _add_many_nodes(stage, dice)
    _install(stage, "control-plane-host")
    stage.run(20)
    stage.deploy("web", [None] * dice.randint(3, 5), cores=1)
    stage.run(10)


def sampled(stage: Stage, dice: random.Random) -> None:
    """bayplan-scheduler offers 100 nodes at a time, so replacements must be nominated to their destinations."""
    empty_nodes = _add_many_nodes(stage, dice)
    for app in ("web", "api", "queue"):
        _overload(stage, dice, empty_nodes.pop(), {app: _LISTED})
    _install(stage, "base")
    stage.run(60)


# Their number is no multiple of five, so that every fifth seed samples them all.
SCENES: Final[Sequence[Scene]] = (
    objectives,
    listed,
    evening,
    stuck,
    steered,
    unreserved,
    seated,
    drained,
    burst,
    vetoed,
    packed,
    sampled,
)
