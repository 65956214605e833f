"""Short event traces, each exercising one behaviour of kube-scheduler."""

import random
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from controlplane import objects
from controlplane.objects import NodeShape, Object, PodShape

GATE: Final = {"schedulingGates": [{"name": "example.com/wait"}]}
PRIORITIES: Final[tuple[dict[str, Any], ...]] = (
    objects.priority_class("low", 10),
    objects.priority_class("middle", 100),
    objects.priority_class("high", 1000),
    objects.priority_class("polite", 1000) | {"preemptionPolicy": "Never"},
)


@dataclass(frozen=True, slots=True)
class Step:
    """Something that happens `at` seconds after the beginning: an object is made, or a pod is deleted or ungated.

    `owner` is the ReplicaSet that a pod belongs to.
    """

    at: float
    make: Object | None = None
    owner: str = ""
    delete: str = ""
    ungate: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Trace:
    """A sequence of steps, observed for `seconds` after the last one."""

    name: str
    about: str
    seconds: float
    steps: tuple[Step, ...] = field(default=())


def _nodes(shapes: Mapping[str, NodeShape], at: float = 0.0) -> Iterable[Step]:
    return (Step(at, objects.node(name, shape)) for name, shape in shapes.items())


def _pod(name: str, shape: PodShape, at: float = 0.0, *, owner: str = "") -> Step:
    made = objects.pod(name, shape)
    if owner:
        made["metadata"]["labels"] = {"app": owner}
    return Step(at, made, owner=owner)


def _of(priority: str, cpu: str) -> PodShape:
    return PodShape(cpu=cpu, spec={"priorityClassName": priority})


def _on(node: str, priority: str) -> PodShape:
    return PodShape(
        cpu="1900m", spec={"priorityClassName": priority, "nodeName": node, "terminationGracePeriodSeconds": 3}
    )


def filling(pods: int = 60) -> Trace:
    """Return pods of all sizes for nodes of several sizes: the scores decide, and hardly ever a tie."""
    drawn = random.Random(1)  # noqa: S311  # it draws sizes
    nodes = {f"n{at}": NodeShape(cpu=f"{7 + 3 * at}", memory=f"{30 + 11 * at}Gi") for at in range(5)}
    sizes = [(drawn.randrange(50, 1500, 10), drawn.randrange(100, 6000, 10)) for _ in range(pods)]
    made = (_pod(f"p{at:02}", PodShape(cpu=f"{cpu}m", memory=f"{memory}Mi")) for at, (cpu, memory) in enumerate(sizes))
    about = f"{pods} pods of all sizes come at once to 5 nodes of different sizes"
    return Trace(name="filling", about=about, seconds=4.0, steps=(*_nodes(nodes), *made))


def preempting() -> Trace:
    """Return full nodes and pods of higher priority, one of them with `preemptionPolicy: Never`."""
    nodes = {f"n{at}": NodeShape(cpu="4") for at in range(3)}
    # Start times have a resolution of one second. At equal priority the youngest pods are preempted first.
    first = [("low-c", "n1", 0.0), ("middle-a", "n1", 0.0), ("middle-b", "n2", 0.0), ("middle-c", "n2", 0.0)]
    first += [("low-a", "n0", 2.0), ("low-b", "n0", 4.0)]
    there = (_pod(name, _on(node, name.partition("-")[0]), at) for name, node, at in first)
    later = (
        _pod("high-small", _of("high", "1500m"), 6.0),
        _pod("high-big", _of("high", "3500m"), 11.0),
        _pod("high-polite", _of("polite", "1500m"), 16.0),
        _pod("low-late", _of("low", "1500m"), 16.0),
    )
    about = (
        "3 full nodes; pods of higher priority come one after the other, then one that preempts nobody, and a low one"
    )
    return Trace(name="preempting", about=about, seconds=3.0, steps=(*_nodes(nodes), *there, *later))


def spreading() -> Trace:
    """Return replicas that spread by default and by constraint over zones, with hard and soft taints in the way."""
    soft, hard = ({"key": "spot", "effect": effect} for effect in ("PreferNoSchedule", "NoSchedule"))
    nodes = {f"{zone}{at}": NodeShape(zone=zone) for zone in "abc" for at in range(2)}
    nodes |= {"a1": NodeShape(zone="a", taints=(soft,)), "c1": NodeShape(zone="c", taints=(hard,))}
    rule = {"maxSkew": 1, "topologyKey": "topology.kubernetes.io/zone", "whenUnsatisfiable": "DoNotSchedule"}
    strict = {"topologySpreadConstraints": [rule | {"labelSelector": {"matchLabels": {"app": "db"}}}]}
    sets = (Step(0.0, objects.deployment(name, 0) | {"kind": "ReplicaSet"}) for name in ("web", "db"))
    web = (_pod(f"web-{at}", PodShape(cpu="500m"), owner="web") for at in range(9))
    db = (_pod(f"db-{at}", PodShape(cpu="3", spec=strict), 1.0, owner="db") for at in range(7))
    picky = _pod("picky", PodShape(node_selector={"disk": "fast"}), 2.0)
    about = (
        "9 replicas spread by default, 7 with a hard constraint over 3 zones; one node has a soft taint, one a hard one"
    )
    return Trace(name="spreading", about=about, seconds=3.0, steps=(*_nodes(nodes), *sets, *web, *db, picky))


def waking() -> Trace:
    """Return pods that fit nowhere until a node comes or a pod goes."""
    full = _pod("old", PodShape(cpu="3500m", spec={"nodeName": "n0"}))
    waiting = (_pod(f"wait-{at}", PodShape(cpu=f"{size}m"), 1.0) for at, size in enumerate((1600, 1800, 3000, 9000)))
    steps = (*_nodes({"n0": NodeShape(cpu="4")}), full, *waiting, *_nodes({"tiny": NodeShape(cpu="1")}, 3.0))
    steps += (*_nodes({"n1": NodeShape(cpu="3500m")}, 5.0), Step(8.0, delete="old"))
    about = "4 pods fit nowhere; a tiny node comes after 2 s, a useful one after 4 s, a pod is deleted after 7 s"
    return Trace(name="waking", about=about, seconds=4.0, steps=steps)


def gated() -> Trace:
    """Return three pods with scheduling gates, two of which are later ungated."""
    pods = (_pod(f"gated-{at}", PodShape(spec=GATE), 1.0) for at in range(3))
    ungated = (Step(3.0 + at, ungate=f"gated-{at}") for at in range(2))
    about = "3 gated pods, of which 2 lose their gates after 2 and 3 s"
    return Trace(name="gated", about=about, seconds=2.0, steps=(*_nodes({"n0": NodeShape()}), *pods, *ungated))


def all_traces() -> tuple[Trace, ...]:
    """Return every trace."""
    return filling(), preempting(), spreading(), waking(), gated()
