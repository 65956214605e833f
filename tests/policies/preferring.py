"""Builders of soft constraints, and of random pods and nodes that have them."""

from policies.values.cluster import Taint
from policies.values.pods import Constraints, PodTerm, Preferences, SpreadConstraint, Toleration
from policies.values.resources import LabelSelector, NodeSelectorTerm, Operator, Requirement
from tests.builders import GIB, make_node, make_pod, make_resources

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
SPOT = Taint("spot", "yes", "PreferNoSchedule")
APPS = ("web", "api", "cache", "batch")


def of_app(app):
    return LabelSelector((Requirement("app", Operator.IN, (app,)),))


def on_nodes(key, value, weight=50):
    return weight, NodeSelectorTerm((Requirement(key, Operator.IN, (value,)),))


def near(app, key=HOST, weight=50):
    return weight, PodTerm(key, of_app(app), frozenset({"default"}))


def away_from(app, key=HOST, weight=50):
    return near(app, key, -weight)


def spread(app, key=ZONE, skew=1):
    return SpreadConstraint(key, skew, of_app(app))


def preferring(*, nodes=(), pods=(), spread=(), **hard):
    """Return the fields of a pod with these soft constraints."""
    soft = Preferences(nodes=tuple(nodes), pods=tuple(pods), spread=tuple(spread)) if nodes or pods or spread else None
    return {"constraints": Constraints(preferences=soft, **hard), "soft_spread": bool(spread)}


def random_nodes(rng, count):
    return [
        make_node(
            f"n{at}",
            cpu=rng.choice((4000, 8000)),
            memory=rng.choice((8, 32)) * GIB,
            labels={ZONE: rng.choice("abc"), "disk": rng.choice(("ssd", "hdd"))},
            taints=(SPOT,) if rng.random() < 0.25 else (),
        )
        for at in range(count)
    ]


def random_preferences(rng, app):
    def some(*options):
        return [one for one in options if rng.random() < 0.3]

    key, weight = rng.choice((HOST, ZONE)), rng.choice((1, 30, 100))
    return preferring(
        nodes=some(on_nodes("disk", "ssd", weight), on_nodes(ZONE, rng.choice("abc"))),
        pods=some(away_from(app, key, weight), near(rng.choice(APPS), key), away_from(rng.choice(APPS))),
        spread=some(spread(app, ZONE, rng.choice((1, 2))), spread(app, HOST)),
        tolerations=tuple(some(Toleration("spot", "Exists"))),
    )


def random_pods(rng, nodes):
    pods = []
    for app in APPS:
        fields = random_preferences(rng, app)
        requests = make_resources(cpu=rng.choice((0, 200, 700)), memory=rng.choice((0, GIB)), pods=1)
        places = (rng.choice(nodes).name for _ in range(rng.randint(1, 6)))
        pods += [
            make_pod(f"{app}-{at}", node=node, workload=app, requests=requests, **fields)
            for at, node in enumerate(places)
        ]
    return pods


def prefers_spot():
    term = {"weight": 1, "preference": {"matchExpressions": [{"key": "spot", "operator": "Exists"}]}}
    return {"affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [term]}}}
