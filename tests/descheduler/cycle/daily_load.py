"""A cluster whose workloads have a history of use, for the rule `expectedOverload`."""

from tests.descheduler.builders import make_policy
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import CPU, WIDE, Site


def site_of(nodes, pods, *, past=None, rule=None, additive=True, **eviction):
    """Return a cluster in which each workload of `pods` has a replica (node, cores) and two more on `rest`."""
    cpu = CPU | {"additive": additive} | ({"workload": "sum", "history": "mean"} if additive else {})
    policy = make_policy(
        enforce=["*"],
        signals={"resources": {"cpu": cpu}, "minCoverage": 0.5},
        rules={"expectedOverload": rule or {}},
        eviction={"limits": WIDE} | eviction,
    )
    site = Site(policy=policy)
    for name, (node, _, *siblings) in pods.items():
        site.add(name, node, *(siblings or ("rest", "rest")))
    site.signals = ScriptedSignals(
        nodes=nodes,
        pods_use={f"default/{name}-0": one[1] for name, one in pods.items()},
        workloads_use={f"default/{name}-rs": 3 * one[1] for name, one in pods.items()},
        replica_use={f"default/{name}-rs": use for name, use in (past or {}).items()},
    )
    return site
