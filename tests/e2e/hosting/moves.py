"""The moves that an installation must make, and ways to wait for them."""

from tests.e2e.hosting.backdating import back_date
from tests.e2e.hosting.cluster import CPU_HOT, MEMORY_HOT, SHOP, TAINTED

HOT = {CPU_HOT: "cpu", MEMORY_HOT: "memory"}
# The workload that should leave each node, and by which rule.
MOVES = {
    CPU_HOT: ("encoder", "expectedOverload"),
    MEMORY_HOT: ("thumbnails", "memory"),
    TAINTED: ("cart", "nodeTaints"),
}


def pod_on(cluster, node):
    (pod,) = (one for one in cluster.pods(SHOP, MOVES[node][0]) if one["spec"]["nodeName"] == node)
    return f"{SHOP}/{pod['metadata']['name']}"


def pod_of(record):
    return "{namespace}/{name}".format(**record["spec"]["pod"])


def observed(installation):
    """Return the pods that would be evicted, once the cycle that found them is reported."""
    if installation.report().get("state") != "observing":
        return set()
    installation.age_sightings()
    return {pod_of(one) for one in installation.records() if one["spec"]["mode"] == "observe"}


def enforced(installation):
    return [one for one in installation.records() if one["spec"]["mode"] == "enforce"]


def carry_out_moves(installation, leaving):
    """Wait for the evictions. A surge's replacement is made older than `eviction.readyFor` once Bayplan has seen it."""
    cluster, aged = installation.cluster, set()

    def are_evicted():
        installation.age_sightings()
        records = [one for one in enforced(installation) if "status" in one]
        surges = [one["status"]["surge"] for one in records if "surge" in one["status"]]
        assert [surge for surge in surges if surge.get("cause")] == [], "a move was rolled back"
        landed = [one["status"] for one in records if one["status"].get("readyAt") and "surge" in one["status"]]
        for name in {status["replacement"]["name"] for status in landed} - aged:
            back_date(cluster.plane, "Pod", {"metadata": {"namespace": SHOP, "name": name}}, by=60)
            aged.add(name)
        return {pod_of(one) for one in records if one["status"]["state"] == "Accepted"} >= {*leaving.values()}

    with installation.descheduling():
        installation.wait(are_evicted, "the evictions")
    installation.wait(lambda: installation.report()["state"] == "acting", "the cycle to be reported")
