"""A pod that may surge, with its siblings in two zones."""

from policies.values.surges import TEMPLATE_HASH, Strategy
from policies.values.templates import PodTemplate
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.policies.situations import make_candidate, make_policy, make_situation

LABELS = {"app": "web", TEMPLATE_HASH: "abc"}
ZONES = {"n1": "a", "n2": "a", "n3": "b"}


def situation(siblings=(), *, obstacle=None, policy=(), **pod):
    pods = [make_pod(f"web-{at}", node=node, labels=LABELS, **pod) for at, node in enumerate(("n1", *siblings))]
    cluster = make_cluster(
        [make_node(name, labels={"zone": zone}) for name, zone in ZONES.items()],
        pods,
        [make_workload(wanted=len(pods), strategy=Strategy())],
        templates={"uid-web-rs": PodTemplate(controller_uid="uid-web-rs", probed=True)},
    )
    policy = make_policy(surge={"enabled": True}, **dict(policy))
    context = make_situation(cluster, policy=policy, surge_obstacle=lambda _: obstacle)
    return make_candidate(pods[0], scores={"cpu": 0.3}), context
