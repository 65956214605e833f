"""Puts services with objectives into a shop, and reads the warnings about them."""

from dataclasses import replace

from policies.values.pods import LATENCY
from tests.scenarios.recommended import PINNED, pod_spec

LINE = "p99 <= 250ms"


def crowd(shop, line=None, *, latency=0.03):
    """Put a service that can move on a node at 84 %."""
    shop.deploy("base", "n1", uses=5.7, annotations=PINNED)
    shop.deploy("web", "n1", uses=1, spec=pod_spec(), annotations={LATENCY: line} if line else {})
    shop.use["web"] = replace(shop.use["web"], latency=latency)


def warnings(shop):
    told = (one for one in shop.server.all("events") if one["reason"].startswith("Objective"))
    return {one["involvedObject"]["name"]: (one["reason"], one["count"], one["message"]) for one in told}


def deploy_database(shop):
    """Start a pod on n1 that cannot move, and tolerates 70%."""
    shop.deploy("db", "n1", uses=2, annotations=PINNED | {"bayplan.dev/latency": "p99 <= 180ms"})
    shop.use["db"] = replace(shop.use["db"], latency=0.03)
