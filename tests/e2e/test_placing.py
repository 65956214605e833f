"""Where the real kube-scheduler puts pods when it asks the extender: overload, staleness, spread."""

from controlplane.objects import NodeShape, PodShape
from controlplane.waiting import wait_until
from tests.e2e.placing import Placing
from tests.e2e.scenes import node_of

# A node with less than a tenth of its contested resource left takes no new pods: 0.95 is over that, 0.42 far from it.
OVERLOADED = 0.95
MODERATE = 0.42
HOST = "kubernetes.io/hostname"


def test_overloaded_node_gets_no_pods_until_its_signals_are_stale(placing: Placing) -> None:
    hot, cold, cool = placing.scene.nodes(3)
    placing.measure(hot, cpu=OVERLOADED)
    placing.measure(cold, cpu=0.1)
    placing.measure(cool, cpu=0.6)
    extender = placing.start(placing.policy(signals={"staleAfter": "10s"}), measured=3)

    by_score = {placing.place(f"by-score-{number}") for number in range(4)}

    assert by_score == {cold}
    # From here on nothing but the requests tells the three apart, and nobody requested anything of `hot` yet.
    placing.measure(cold, cpu=MODERATE)
    placing.measure(cool, cpu=MODERATE)
    placing.figures.silence_node(hot)
    asked = f"{placing.scene.namespace}/by-score-0"
    wait_until(
        lambda: extender.nodes(asked)[hot]["resources"]["cpu"]["state"] == "stale",
        "the signals of the silent node to be stale",
        seen=lambda: extender.nodes(asked)[hot],
    )
    told = extender.nodes(asked)
    assert told[hot]["confidence"] == "unknown"
    assert [told[name]["score"] for name in (hot, cold, cool)] == [3, 3, 3]
    assert hot in {placing.place(f"neutral-{number}", cpu="500m") for number in range(3)}


def test_soft_spread_and_soft_taints_win_against_buoyancy(placing: Placing) -> None:
    nodes = placing.scene.nodes(3)
    tainted = placing.scene.nodes(1, NodeShape(taints=({"key": "shop/old", "effect": "PreferNoSchedule"},)))
    for name, use in zip(nodes + tainted, (0.05, 0.4, 0.85, 0.0), strict=True):
        placing.measure(name, cpu=use)
    placing.start(placing.policy(), measured=4)
    spread = {"maxSkew": 1, "topologyKey": HOST, "whenUnsatisfiable": "ScheduleAnyway"}
    selector = {"matchLabels": {"app": "web"}}

    pods = placing.scene.deployment(
        "web", 3, placing.shape(topologySpreadConstraints=[spread | {"labelSelector": selector}])
    )

    assert {node_of(pod) for pod in pods} == set(nodes)
    busy_or_tainted = {"matchExpressions": [{"key": HOST, "operator": "In", "values": [nodes[-1], *tainted]}]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [busy_or_tainted]}}
    assert placing.place("either", affinity={"nodeAffinity": required}) == nodes[-1]


def test_clearly_more_buoyant_node_wins_against_the_least_allocated_one(placing: Placing) -> None:
    requested, busy = placing.scene.nodes(2)
    placing.scene.pod("idle", PodShape(cpu="6", spec={"nodeName": requested}))
    placing.measure(requested, cpu=0.1)
    placing.measure(busy, cpu=0.6)
    placing.start(placing.policy(), measured=2)

    assert placing.place("web") == requested
