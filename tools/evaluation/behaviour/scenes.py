"""Small random clusters under variations of the shipped preset. In each, one feature has work to do within minutes."""

import random
from collections.abc import Callable, Sequence
from typing import Final

from evaluation.crashes.drains import Drainer
from evaluation.crashes.webhooks import Webhooks
from evaluation.stage import CORES, FURTHER_RULES, HOST, ZONE, Stage, make_node, recommended
from simulator.autoscaling.nodes import NodeGroup
from simulator.cluster import budget
from simulator.kube.objects import Raw, merged
from simulator.memory import MemoryEnforcer
from simulator.shards import Shards

Scene = Callable[[Stage, random.Random], None]

_AGE: Final = 330.0  # of pods and nodes when Bayplan starts: old enough to move
_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"
_BRISK: Final[Raw] = {
    "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
    "buoyancy": {"descheduleAfter": "30s"},
    "eviction": {"readyFor": "5s", "landingTimeout": "1m"},
}
_UNLIMITED: Final[Raw] = {
    "eviction": {"limits": {"replace": []}, "minReadyReplicas": 0, "minPodAge": "30s", "coolDown": {"initial": "1m"}},
    "steering": {"avoidSource": "1m"},
}
_SURGES: Final[Raw] = {"eviction": {"surge": {"enabled": True}}}
_OBJECTIVE: Final[Raw] = {
    "name": "p99",
    "indicator": "latency",
    "age": "latency_age",
    "atMost": 0.2,
    "selector": {"matchLabels": {"app": "front"}},
}


def _sometimes(dice: random.Random, share: float, change: Raw) -> Raw:
    return change if dice.random() < share else {}


def add_nodes(stage: Stage, dice: random.Random, count: int) -> list[str]:
    """Add nodes named n1, n2 and so on in three zones, and return their names."""
    for at in range(count):
        labels = {ZONE: "abc"[at % 3], "disk": dice.choice(("ssd", "hdd"))}
        stage.server.put(make_node(f"n{at + 1}", labels))
    return stage.nodes()


def _play(stage: Stage, dice: random.Random, seconds: int, *changes: Raw, extender: bool = True) -> None:
    """Install Bayplan and run. Half of the runs are disturbed soon after the first move begins."""
    plain = _sometimes(dice, 0.25, {"eviction": {"surge": {"enabled": False}}})
    unreserved = _sometimes(dice, 0.15, {"steering": {"reserveDestination": False}})
    enrolled = _sometimes(
        dice, 0.15 * extender, {"scope": {"schedulerNames": ["bayplan-scheduler"], "enrolment": True}}
    )
    stage.install(recommended(_BRISK, plain, unreserved, enrolled, *changes), after=_AGE, extender=extender)
    ends = stage.clock.monotonic() + seconds
    while not (records := stage.server.all("evictionrecords")) and stage.clock.monotonic() < ends:
        stage.run(2)
    if len(records) > 0 and dice.choice((False, True)):
        stage.run(dice.choice((0, 0, 3, 8)))
        disturb(stage, dice, records[0]["spec"], extender=extender)
    stage.run(ends - stage.clock.monotonic())


def disturb(stage: Stage, dice: random.Random, move: Raw, *, extender: bool) -> None:
    """Let one thing go wrong for a move, which is given as its record's `spec`."""
    app, target = move["pod"]["name"].split("-")[0], move.get("destination") or move["node"]
    match dice.choice(("rollout", "scaling", "image", "taint", "descheduler", "extender", "scrapes", "budget")):
        case "rollout":
            stage.roll_out(app)
        case "scaling":
            stage.scale(app, dice.randint(1, 4))
        case "image":
            stage.broken.update(stage.namespaces)
        case "taint":
            stage.taint(target, "audit")
        case "extender" if extender:
            stage.cluster.kill_extender()
            stage.clock.call_after(dice.choice((2, 30)), stage.cluster.restart_extender)
        case "scrapes":
            stage.lose_scrapes(target, 120)
        case "budget":
            stage.server.put(budget(app, namespace="shop", unavailable=0))
        case _:
            stage.kill_descheduler()
            stage.start_descheduler()


def _constraint(dice: random.Random, app: str, other: str) -> Raw:
    key = dice.choice((HOST, ZONE))
    own, theirs = ({"topologyKey": key, "labelSelector": {"matchLabels": {"app": name}}} for name in (app, other))
    fast = {"matchExpressions": [{"key": "disk", "operator": "In", "values": ["ssd"]}]}
    kinds: Sequence[Raw] = (
        {},
        {"topologySpreadConstraints": [own | {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}]},
        {"topologySpreadConstraints": [own | {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway"}]},
        {"affinity": {"podAntiAffinity": {_REQUIRED: [own]}}},
        {"affinity": {"podAffinity": {_REQUIRED: [theirs]}}},
        {"affinity": {"podAntiAffinity": {_PREFERRED: [{"weight": 50, "podAffinityTerm": own}]}}},
        {"affinity": {"podAffinity": {_PREFERRED: [{"weight": 50, "podAffinityTerm": theirs}]}}},
        {"affinity": {"nodeAffinity": {_PREFERRED: [{"weight": 50, "preference": fast}]}}},
        {"nodeSelector": {"disk": "ssd"}},
        {"tolerations": [{"operator": "Exists"}]},
    )
    return dice.choice(kinds)


def _scatter(stage: Stage, dice: random.Random, nodes: Sequence[str], *, apps: int, busy: float = 0.5) -> None:
    """Put constrained workloads on the first nodes rather than the last, with no regard to their constraints."""
    free = dict.fromkeys(nodes, float(CORES))
    for at in range(apps):
        app, cores, places = f"w{at}", dice.choice((0.2, 0.5, 1.2)), []
        for _ in range(dice.randint(1, 4)):
            places.append(min(dice.choices([name for name in nodes if free[name] >= cores], k=2)))
            free[places[-1]] -= cores
        kind = dice.choices(("Deployment", "StatefulSet"), (6, 1))[0]
        spec, pinned = _constraint(dice, app, f"w{dice.randint(0, at)}"), dice.randrange(12) == 0
        stage.deploy(app, places, cores=cores, uses=busy * cores, kind=kind, pinned=pinned, spec=spec)
        stage.server.put(*[budget(app, namespace="shop")] * dice.randint(0, 1))


def _spoil_nodes(stage: Stage, dice: random.Random) -> None:
    for name in stage.nodes():
        match dice.randrange(9):
            case 0:
                stage.taint(name, "reserved")
            case 1:
                stage.taint(name, "spot", "PreferNoSchedule")
            case 2:
                stage.set_condition(name, "KernelDeadlock")


def _overload(stage: Stage, dice: random.Random, nodes: Sequence[str]) -> None:
    """Bring the first node to over 100% with pods of which some may move."""
    stage.deploy("hog", nodes[:1], cores=1, uses=dice.uniform(3.5, 4.5), pinned=True)
    for app in ("api", "web", "queue"):
        siblings = dice.choices(nodes[1:], k=dice.choice((0, 2, 2)))
        stage.deploy(app, [nodes[0], *siblings], uses=dice.uniform(1.3, 2.0), starts_in=dice.choice((5, 20)))


def _consolidating(dice: random.Random, mode: str = "enforce") -> Raw:
    settings = {"mode": mode, "quietFor": "10s", "removeWithin": "2m", "margin": dice.choice(("0%", "10%"))}
    return {"plan": {"consolidation": settings | {"maxNodes": dice.choice((1, 2))}}}


def _autoscale(stage: Stage) -> None:
    group = NodeGroup(template=make_node, threshold=0.01, unneeded_time=30, boot_time=40)

    def start() -> None:
        stage.autoscale(group)

    stage.clock.call_after(_AGE, start)


def misplaced(stage: Stage, dice: random.Random) -> None:
    """Every rule is on, with or without limits and the extender."""
    _scatter(stage, dice, add_nodes(stage, dice, dice.randint(3, 6)), apps=6, busy=dice.choice((0.5, 1.5)))
    _spoil_nodes(stage, dice)
    repairs = _sometimes(dice, 0.3, {"plan": {"violations": True}})
    unlimited = _sometimes(dice, 0.7, _UNLIMITED)
    _play(stage, dice, 120, {"rules": FURTHER_RULES}, unlimited, repairs, extender=dice.randrange(3) > 0)


def preferences(stage: Stage, dice: random.Random) -> None:
    """Only optional rules have work."""
    nodes = add_nodes(stage, dice, dice.randint(4, 5))
    _scatter(stage, dice, nodes[:-1], apps=6)
    stage.taint(dice.choice(nodes), "spot", "PreferNoSchedule")
    hard = ("nodeAffinity", "podAntiAffinity", "podAffinity", "topologySpread")
    rules = FURTHER_RULES | {name: {"enabled": False} for name in hard}
    _play(stage, dice, 150, {"rules": rules}, _UNLIMITED)


def load(stage: Stage, dice: random.Random) -> None:
    """A node is overloaded, and another may have no signals."""
    nodes = add_nodes(stage, dice, dice.randint(3, 6))
    _overload(stage, dice, nodes)
    if dice.randrange(4) == 0:
        stage.lose_scrapes(nodes[-1], 1000)
    plain = _sometimes(dice, 0.3, {"rules": {"expectedOverload": {"enabled": False}}})
    _play(stage, dice, 200, plain, _sometimes(dice, 0.3, _UNLIMITED))


def memory(stage: Stage, dice: random.Random) -> None:
    """A node's memory fills."""
    nodes = add_nodes(stage, dice, dice.randint(3, 4))
    stage.deploy("cache", nodes[:1], cores=1, gib=dice.uniform(20, 21), pinned=True)
    stage.deploy("api", nodes[: dice.choice((1, 3))], cores=1, gib=6, starts_in=dice.choice((5, 40)))
    stage.deploy("web", nodes[:2], cores=1, gib=3)
    MemoryEnforcer(stage.server, stage.cluster.memory)
    Shards(stage.cluster)
    grower, over = stage.pods(dice.choice(("cache", "cache", "web")))[0], dice.choice((120, 300))
    stage.clock.call_after(_AGE - 60, lambda: stage.grow(grower, gib=3, over=over))
    _play(stage, dice, 180)


def exchange(stage: Stage, dice: random.Random) -> None:
    """A busy pod fits on the other node only in exchange for a small one."""
    add_nodes(stage, dice, 2)
    stage.deploy("hog", ["n1"], cores=4, uses=dice.uniform(5.6, 5.9), pinned=True)
    stage.deploy("base", ["n2"], cores=4, uses=dice.uniform(3.8, 4.1), pinned=True)
    stage.deploy("big", ["n1"], cores=1, uses=3)
    stage.deploy("small", ["n2"], cores=1, uses=1, starts_in=dice.choice((5, 20)))
    _play(stage, dice, 140, _SURGES)


def _fragment(stage: Stage, dice: random.Random) -> None:
    """Leave about three cores free on every node."""
    nodes = add_nodes(stage, dice, dice.randint(3, 4))
    stage.deploy("base", nodes, cores=2, pinned=True)
    stage.deploy("api", nodes, cores=1.5, kind=dice.choice(("Deployment", "Deployment", "StatefulSet")))
    for name in nodes:
        stage.deploy(f"on{name}", [name], cores=dice.choice((1, 1.5, 2)), starts_in=dice.choice((5, 20)))


def pending(stage: Stage, dice: random.Random) -> None:
    """A large pod fits only after others have moved."""
    _fragment(stage, dice)
    cores, count = dice.choice((4, 4.5, 5.5)), dice.choice((1, 1, 2))
    stage.clock.call_after(_AGE + 10, lambda: stage.deploy("large", [None] * count, cores=cores))
    if dice.randrange(4) == 0:
        _autoscale(stage)
    trigger = dice.choice(("periodic", "stable-queue", "scheduling-failure"))
    _play(stage, dice, 100, {"plan": {"trigger": trigger, "hold": dice.choice(("reservations", "all"))}})


def relief(stage: Stage, dice: random.Random) -> None:
    """An overloaded or tainted node's pod fits elsewhere only after an idle pod has made room."""
    nodes = add_nodes(stage, dice, dice.randint(3, 4))
    stage.deploy("hog", ["n1"], cores=4, uses=dice.uniform(5.5, 6.2), pinned=True)
    stage.deploy("big", ["n1"], cores=3, uses=3)
    stage.deploy("base", nodes[1:], cores=4, uses=0.5, pinned=True)
    for name in nodes[1:]:
        stage.deploy(f"on{name}", [name], cores=dice.choice((1.5, 2)), uses=0.2)
    if dice.randrange(3) == 0:
        stage.taint("n1", "reserved")
        stage.set_load("hog", 1)
    rules = {"rules": {"expectedOverload": {"enabled": dice.choice((True, False))}}}
    _play(stage, dice, 140, rules, {"plan": {"relief": True, "violations": True}}, _SURGES)


def kept_room(stage: Stage, dice: random.Random) -> None:
    """Room for a large pod is missing, and small pods keep arriving."""
    _fragment(stage, dice)
    size = {"requests": {"cpu": dice.choice(("4", "5")), "memory": "4Gi"}, "count": dice.choice((1, 1, 2))}
    stage.clock.call_after(_AGE + 70, lambda: stage.deploy("late", [None, None]))
    _play(stage, dice, 100, {"plan": {"keepRoom": [size], "room": {"quietFor": "10s"}}})


def consolidation(stage: Stage, dice: random.Random) -> None:
    """Constrained workloads need fewer nodes, and an autoscaler may remove the others."""
    _scatter(stage, dice, add_nodes(stage, dice, 5), apps=5)
    if dice.randrange(3):
        _autoscale(stage)
    rules = _sometimes(dice, 0.3, {"rules": FURTHER_RULES | {"lowNodeUtilization": {"enabled": False}}})
    _play(stage, dice, 160, _consolidating(dice), rules)


def ailing(stage: Stage, dice: random.Random) -> None:
    """Pods crash, fail and grow old, and one misses its objective on a busy node."""
    nodes = add_nodes(stage, dice, 4)
    _scatter(stage, dice, nodes[1:], apps=3)
    stage.deploy("hog", nodes[:1], cores=1, uses=6.2, pinned=True)
    stage.deploy("front", nodes[:3])
    stage.set_load("front", 0.8, latency=0.05)

    def spoil() -> None:
        crashing = {"name": "main", "restartCount": 200, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}
        failures = {"containerStatuses": [crashing]}, {"phase": "Failed", "reason": "Evicted"}
        for app, status in zip(("w0", "w1"), failures, strict=True):
            stage.server.put(merged(stage.pods(app)[0], {"status": status}))

    stage.clock.call_after(_AGE - 10, spoil)
    old = {"olderThan": "5m", "scope": {"podSelector": {"matchLabels": {"app": "w2"}}}}
    rules = {"failedPods": {"olderThan": "1m"}, "podLifetime": old}
    _play(stage, dice, 120, {"rules": rules, "slos": [_OBJECTIVE]}, _sometimes(dice, 0.6, _UNLIMITED))


def drain(stage: Stage, dice: random.Random) -> None:
    """A drain is held, cancelled or timed out. Its node may be overloaded too, and the descheduler may die."""
    nodes = add_nodes(stage, dice, dice.randint(3, 4))
    _overload(stage, dice, nodes)
    _scatter(stage, dice, nodes, apps=3)
    if dice.randrange(3):
        stage.set_load("hog", 0.5)
    drains = {"drains": {"enabled": True, "deadline": "30s", "longDeadline": "1m"}}
    stage.install(recommended(_BRISK, drains, _sometimes(dice, 0.1, {"enforce": []})), after=_AGE)
    drainer = Drainer(stage.server)
    drainer.webhooks = Webhooks(stage.server, stage.policy, dice, failing=dice.choice((0, 0.1)))
    stage.run(dice.choice((2, 20)))
    drainer.drain(nodes[0], timeout=dice.choice((10, 80, 80)), by_hand=dice.randrange(3) > 0)
    stage.run(dice.choice((2, 8)))
    if dice.randrange(2):
        disturb(stage, dice, {"pod": {"name": "web"}, "node": nodes[1]}, extender=True)
    stage.run(110)


def _everything(stage: Stage, dice: random.Random, mode: str) -> None:
    nodes = add_nodes(stage, dice, 5)
    _overload(stage, dice, nodes[:3])
    _scatter(stage, dice, nodes[1:], apps=4)
    if dice.randrange(2):
        stage.set_load("hog", 0.5)  # an overloaded node holds consolidation back
    _spoil_nodes(stage, dice)
    stage.clock.call_after(_AGE + 50, lambda: stage.deploy("large", [None], cores=7.5))
    room = {"keepRoom": [{"requests": {"cpu": "6"}}], "room": {"quietFor": "10s"}}
    plans = {"relief": True, "violations": True} | room
    changes = {"enforce": ["*"] if mode == "enforce" else [], "rules": FURTHER_RULES, "plan": plans}
    evening = {"rules": {"lowNodeUtilization": {"scope": {"nodeSelector": {"matchLabels": {"disk": "hdd"}}}}}}
    emptying = {"plan": {"consolidation": {"nodeSelector": {"matchLabels": {"disk": "ssd"}}}}}
    _play(stage, dice, 130, changes, _consolidating(dice, mode), evening, emptying)


def together(stage: Stage, dice: random.Random) -> None:
    """Everything is on."""
    _autoscale(stage)
    _everything(stage, dice, "enforce")


def observing(stage: Stage, dice: random.Random) -> None:
    """Everything is on, but only observed."""
    _everything(stage, dice, "observe")


# Their number is no multiple of five, so that every fifth seed samples them all.
SCENES: Final[Sequence[Scene]] = (
    misplaced,
    preferences,
    load,
    memory,
    exchange,
    pending,
    relief,
    kept_room,
    consolidation,
    ailing,
    together,
    observing,
    misplaced,
    consolidation,
    drain,
    drain,
)
