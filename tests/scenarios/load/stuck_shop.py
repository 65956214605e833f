"""An overloaded node that only an exchange of two pods can relieve."""

import yaml

from simulator.cluster import node
from simulator.kube.objects import merged
from simulator.kube.writes import is_ready
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import PINNED


def crowd(shop, *, requests=1, siblings=(), **changes):
    """n1 is at 110% and n2 at 64%. `big` fits on n2 only in exchange for `small`."""
    if siblings:
        shop.server.put(node("rest", cores=64) | {"spec": {"taints": [{"key": "rest", "effect": "NoSchedule"}]}})
    shop.deploy("hog", "n1", uses=5.8, requests=4, annotations=PINNED)
    shop.deploy("base", "n2", uses=4.1, requests=4, annotations=PINNED)
    shop.deploy("big", "n1", *siblings, uses=3, requests=requests)
    shop.deploy("small", "n2", *siblings, uses=1, requests=requests)
    shop.run(320)
    policy = {
        "preset": "recommended-v2",
        "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
        "signals": {"resources": {"memory": None, "io": None}},
        "enforce": ["*"],
        "eviction": {"readyFor": "5s", "minPodAge": "1m", "surge": {"withoutProbe": True}},
    }
    shop.cluster.install(yaml.safe_dump(merged(policy, changes)))


def run_until_a_plan_ends(shop, seconds=120):
    """Return the fewest Ready pods that `big` and `small` had meanwhile."""
    fewest = {"big": 9, "small": 9}
    for _ in range(seconds):
        shop.run(1)
        fewest = {app: min(count, sum(map(is_ready, shop.pods(app)))) for app, count in fewest.items()}
        if any(plan.phase.ended for plan in plans(shop)):
            break
    return fewest
