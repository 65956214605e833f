"""Draws a cluster and those who evict in it. It must not import what Bayplan believes about them."""

import math
import random
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, Literal

from simulator.kube.objects import Raw

NAMESPACE: Final = "shop"
NEWCOMER: Final = "new"
ANONYMOUS: Final = "anonymous"
PRESET: Final = "recommended-v2"
_ACCOUNT: Final = "system:serviceaccount:kube-system:"
_AUTOSCALERS: Final = frozenset({"Cluster Autoscaler", "Karpenter"})
_PDBS: Final[tuple[Raw, ...]] = ({}, {"minAvailable": 1}, {"maxUnavailable": 1}, {"minAvailable": "50%"})


@dataclass(frozen=True, slots=True, kw_only=True)
class Workload:
    """A Deployment with one pod for each entry of `nodes`."""

    name: str
    nodes: tuple[str, ...]
    cores: int = 1
    start: int = 10  # seconds from a pod's binding until it is Ready
    grace: int = 30
    pdb: Raw = field(default_factory=dict)
    apart: bool = False  # a required anti-affinity gives each pod its own node
    recreate: bool = False
    objective: bool = False  # for its latency
    worker: bool = False  # no Service selects its pods


@dataclass(frozen=True, slots=True, kw_only=True)
class Actor:
    """Somebody who evicts the pods of a `node`, or else those of a `workload`, in rounds."""

    kind: str
    user: str
    node: str = ""
    workload: str = ""
    begins: int = 0
    cordons_as: str = ""  # the field manager
    taint: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)  # what its node carries from the start
    every: int = 5  # seconds between rounds
    rounds: float = math.inf
    timeout: float = math.inf
    reopens: bool = False  # whether it opens the node when it gives up
    returns_after: float = math.inf  # seconds from its success until it opens the node
    parallel: float = math.inf  # a round ends at so many refusals
    burst: bool = False  # whether a round is over before any cache has seen its first eviction
    per_round: float = math.inf  # accepted evictions
    per_workload: float = math.inf  # the same, for each workload
    keeps_half: Literal["", "Ready, by label", "Running, by controller"] = ""
    adds_cores: int = 0  # to the requests of the workload's new pods
    notice: float = math.inf  # seconds until the node is switched off


@dataclass(frozen=True, slots=True, kw_only=True)
class Scene:
    """All that the two runs of a seed share."""

    free: Mapping[str, int]  # by node, the cores that no pod requests
    workloads: tuple[Workload, ...]
    actors: tuple[Actor, ...]
    boot_time: int = 0  # of the nodes that an autoscaler adds; 0 if there is none
    settings: Raw = field(default_factory=dict)  # of the policy's section `drains`
    whole_preset: bool = False  # or else the policy only holds drains


def draw_scene(seed: int) -> Scene:
    """Return the scene of a seed."""
    dice = random.Random(seed)  # noqa: S311  # repeatable by design
    nodes = [f"n{number}" for number in range(1, dice.randint(3, 5) + 1)]
    pdbs = dice.choice((_PDBS, _PDBS[:1]))
    workloads = tuple(_draw_workload(name, nodes, pdbs, dice) for name in "abcd"[: dice.randint(2, 4)])
    workloads = _with_workers(workloads, seed)
    largest = max(workloads, key=lambda one: len(one.nodes)).name
    actors = [_draw_actor("n1", largest, dice)]
    if dice.choice((True, False, False, False)):
        second = _draw_actor(dice.choice(("n1", "n2", "n2", "n2")), largest, dice)
        if not (second.labels and actors[0].labels and second.node == "n1"):  # a node is in one cloud
            actors.append(replace(second, begins=dice.choice((0, 0, 3, 20))))
    scales = any(one.kind in _AUTOSCALERS for one in actors)
    room = dice.choice((range(12, 25), range(12, 25), range(3), range(1)))
    scene = Scene(
        free={name: dice.choice(room) for name in nodes},
        workloads=workloads,
        actors=tuple(actors),
        boot_time=dice.choice((40, 90) if scales else (0, 0, 0, 60)),
    )
    dice.randrange(4), dice.randrange(4)  # unused, but without them each seed would name another scene
    if dice.randrange(5):
        return scene
    # Only some replacements fit, so it matters which of them come first.
    needed = sum(one.cores * one.nodes.count("n1") for one in workloads)
    return replace(scene, free=dict.fromkeys(nodes, 0) | {nodes[-1]: dice.randrange(1, needed)})


def draw_preset_scene(seed: int) -> Scene:
    """Return the scene of a seed for the whole preset, with a node that returns and an objective."""
    scene, dice = draw_scene(seed), random.Random(f"{PRESET} {seed}")  # noqa: S311  # repeatable by design
    first, *others = scene.workloads
    if not dice.randrange(3):
        others.append(Workload(name="wide", nodes=("n1", "n2", "n3") * 4))
    returns = dice.choice((math.inf, 20, 60)) if len(scene.actors) == 1 else math.inf
    if scene.actors[0].kind in _AUTOSCALERS:  # they delete the nodes that they have drained
        returns = math.inf
    return replace(
        scene,
        whole_preset=True,
        workloads=(replace(first, objective=True, worker=False), *others),
        actors=tuple(replace(one, returns_after=returns) if one.notice == math.inf else one for one in scene.actors),
    )


def _draw_workload(name: str, nodes: Sequence[str], pdbs: Sequence[Raw], dice: random.Random) -> Workload:
    siblings, apart = dice.choice((0, 0, 0, 1, 1, 2, 3)), dice.choice((True, False, False, False))
    homes = dice.choice((nodes, nodes[:2], nodes[:1]))
    others = dice.sample(nodes[1:], min(siblings, len(nodes) - 1)) if apart else dice.choices(homes, k=siblings)
    return Workload(
        name=name,
        nodes=(nodes[0], *others),
        cores=dice.choice((1, 1, 2)),
        start=dice.choice((3, 3, 10, 10, 25, 45, 100)),
        grace=dice.choice((5, 10, 30, 30, 60, 110)),
        pdb=dice.choice(pdbs),
        apart=apart,
        recreate=not dice.randrange(10),
    )


def _with_workers(workloads: Sequence[Workload], seed: int) -> tuple[Workload, ...]:
    """Take the Service from about one workload in five."""
    dice = random.Random(f"workers {seed}")  # noqa: S311  # repeatable by design
    return tuple(replace(one, worker=not dice.randrange(5)) for one in workloads)


def _draw_actor(node: str, workload: str, dice: random.Random) -> Actor:
    if dice.choice((True, False, False)):
        return _draw_anonymous(node, workload, dice)
    kubectl = Actor(kind="kubectl", user="admin", node=node, cordons_as="kubectl", burst=dice.choice((True, False)))
    ansible = Actor(kind="Ansible", user="admin", node=node, cordons_as="OpenAPI-Generator", parallel=1, rounds=1)
    karpenter = Actor(
        kind="Karpenter", user=f"{_ACCOUNT}karpenter", node=node, taint="karpenter.sh/disrupted", every=10
    )
    known = (
        kubectl,
        replace(kubectl, timeout=dice.choice((60, 120, 600))),
        ansible,
        replace(ansible, kind="Ansible with reruns", rounds=dice.choice((2, 4, 11)), every=dice.choice((5, 30, 120))),
        karpenter,
        replace(karpenter, kind="Karpenter on spot", labels={"karpenter.sh/capacity-type": "spot"}, notice=120),
        Actor(
            kind="Cluster Autoscaler",
            user=f"{_ACCOUNT}cluster-autoscaler",
            node=node,
            cordons_as=dice.choice(("", "cluster-autoscaler")),
            taint="ToBeDeletedByClusterAutoscaler",
            every=10,
            timeout=120,
            reopens=True,
            burst=True,
        ),
        Actor(
            kind="VPA",
            user=f"{_ACCOUNT}vpa-updater",
            workload=workload,
            every=60,
            keeps_half="Running, by controller",
            adds_cores=dice.choice((1, 99)),
        ),
        Actor(
            kind="descheduler",
            user=_ACCOUNT + dice.choice(("descheduler", "descheduler-sa")),
            node=node,
            every=120,
            per_round=dice.choice((1, 2, 3)),
        ),
        *_draw_spot_handlers(node, dice),
    )
    return dice.choice(known)


def _draw_spot_handlers(node: str, dice: random.Random) -> tuple[Actor, ...]:
    handler = Actor(kind="", user=f"{_ACCOUNT}node-termination-handler", node=node, cordons_as="handler", notice=30)
    aws = replace(
        handler,
        kind="spot on AWS",
        labels={"eks.amazonaws.com/capacityType": "SPOT"},
        taint=dice.choice(("", "aws-node-termination-handler/spot-itn")),
        user=dice.choice((handler.user, "eks:node-manager")),
        notice=120,
    )
    azure = replace(
        handler,
        kind="spot on Azure",
        labels={"kubernetes.azure.com/" + dice.choice(("priority", "scalesetpriority")): "spot"},
        taint=dice.choice(("", "remediator.kubernetes.azure.com/unschedulable")),
        user=dice.choice((handler.user, "aksService")),
    )
    gke = replace(
        handler,
        kind="spot on GKE",
        labels={"cloud.google.com/" + dice.choice(("gke-spot", "gke-preemptible")): "true"},
        taint=dice.choice(("", "cloud.google.com/impending-node-termination")),
    )
    return aws, azure, gke


def _draw_anonymous(node: str, workload: str, dice: random.Random) -> Actor:
    def now_and_then(*values: float) -> float:
        return math.inf if dice.randrange(4) else dice.choice(values)

    actor = Actor(
        kind=ANONYMOUS,
        user=dice.choice(("robot", "system:serviceaccount:tools:janitor")),
        node=node,
        every=dice.choice((2, 5, 5, 20, 60, 120)),
        rounds=now_and_then(1, 2, 5),
        timeout=now_and_then(30, 120, 300),
        parallel=dice.choice((1, 2, math.inf, math.inf)),
        burst=dice.choice((True, False)),
        per_round=now_and_then(1, 2),
        per_workload=now_and_then(1),
        keeps_half=dice.choice(("", "", "", "Ready, by label", "Running, by controller")),
    )
    draining = replace(actor, cordons_as="janitor", reopens=dice.choice((True, False)), notice=now_and_then(30, 120))
    resizing = replace(actor, node="", workload=workload, adds_cores=dice.choice((0, 1, 99)))
    return dice.choice((actor, resizing, draining, draining, draining, draining))
