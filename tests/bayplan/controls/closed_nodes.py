"""A node that consolidation has closed, and the autoscalers that could remove it."""

from policies.values.cluster import CLOSED_TAINT
from policies.values.handover import format_time
from policies.values.pods import CLOSED_BY, CLOSED_UNTIL
from simulator.services import OWN
from tests.raw import raw_object

OTHER = {"key": "gpu", "effect": "NoSchedule"}
FINE = "No problems found."


def closed(until):
    return {
        "metadata": {"annotations": {CLOSED_BY: f"{OWN}/gone", CLOSED_UNTIL: format_time(until)}},
        "spec": {"taints": [OTHER, {"key": CLOSED_TAINT.key, "effect": "NoSchedule"}]},
    }


def node_pool(**disruption):
    return raw_object("karpenter.sh/v1", "NodePool", "general") | {"spec": {"disruption": disruption}}


def autoscaler(*args):
    container = {"name": "main", "image": "registry.invalid/cluster-autoscaler:v1.37.0", "args": list(args)}
    raw = raw_object("apps/v1", "Deployment", "cluster-autoscaler", namespace="kube-system")
    return raw | {"spec": {"template": {"spec": {"containers": [container]}}}}
