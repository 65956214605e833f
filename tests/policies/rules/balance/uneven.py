"""Nodes, zones and replicas that are spread unevenly, and a loop that evens them out."""

from collections import Counter
from dataclasses import replace

from policies.values.evictions import as_evidence
from policies.values.pods import Constraints
from policies.values.resources import Resources
from policies.values.surges import TEMPLATE_HASH, Strategy
from policies.values.templates import PodTemplate
from tests.builders import HOUR, NOW, make_node, make_pod
from tests.policies.preferring import ZONE, of_app, on_nodes, preferring
from tests.policies.rules.settling import Settling

SSD = {"labels": {"disk": "ssd"}}
PREFERS_SSD = preferring(nodes=[on_nodes("disk", "ssd")])
ON_SSD = {"constraints": Constraints(node_selector=(("disk", "ssd"),))}
SMALL = Resources({"cpu": 100, "pods": 1})
EVENED = {"rule": "evenOut", "evidence": as_evidence(evens_out=True, is_optional=True)}


def nodes(*fields):
    return [make_node(f"n{at + 1}", **dict(one)) for at, one in enumerate(fields)]


def zones(names):
    return nodes(*({"labels": {ZONE: name}} for name in names))


def replicas(*counts, app="web", **fields):
    """Return so many pods of one workload on n1, n2, and so on."""
    places = [f"n{at + 1}" for at, count in enumerate(counts) for _ in range(count)]
    return [make_pod(f"{app}-{at}", node=node, workload=app, **fields) for at, node in enumerate(places)]


def sized(cores, **more):
    return {"allocatable": Resources({"cpu": 1000 * cores, "memory": cores * 2**32, "pods": 110} | more)}


def pile(*counts, app="web", **fields):
    return replicas(*counts, app=app, **{"labels": {"app": app, TEMPLATE_HASH: "abc"}, "requests": SMALL} | fields)


OLD_RESIDENT, NEW = pile(0, 1, app="old"), {"bound_at": NOW - 900}


class Evening(Settling):
    """Deployments that can surge, and a minute between cycles. `second` holds fields of n2."""

    def __init__(self, pods=None, *, second=(), among=None, probed=True, eviction=(), rule=(), **more):
        pods, eviction = pods or pile(6, 0, 6), {"surge": {"enabled": True}, **dict(eviction)}
        super().__init__(among or nodes({}, second, {}), pods, {"evenOut": dict(rule)}, eviction=eviction, **more)
        wanted = Counter(self.cluster.workload_of.values())
        self.cluster = replace(
            self.cluster,
            workloads={
                ref: replace(one, wanted=wanted[ref], strategy=Strategy(max_surge=3))
                for ref, one in self.cluster.workloads.items()
            },
            templates={
                pod.owner.uid: PodTemplate(
                    controller_uid=pod.owner.uid,
                    probed=probed,
                    selector=of_app(pod.labels["app"]),
                    labels=pod.labels,
                    constraints=pod.constraints,
                )
                for pod in pods
            },
        )

    def cycle(self):
        """Run one cycle."""
        victims = super().cycle()
        self.cluster = replace(self.cluster, now=self.cluster.now - HOUR + 60)
        return victims
