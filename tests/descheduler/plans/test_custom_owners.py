"""Plans for pods whose workload is of a kind that is not read (an Argo Rollout): scaled down or gone meanwhile."""

from collections.abc import Callable

import pytest

from simulator.kube.objects import Raw
from tests.descheduler.plans.site import Site
from tests.descheduler.plans.under_way import MERGE, released, started
from tests.raw import raw_object, raw_pod, raw_replica_set, raw_template
from tests.simulator.kube.faults import After

pytestmark = pytest.mark.slow


def rollout(site: Site, name: str, *nodes: str | None, cpu: int) -> None:
    """Add an Argo Rollout with its ReplicaSet and pods; only its own controller would change the ReplicaSet."""
    owner = raw_object("argoproj.io/v1alpha1", "Rollout", name)
    spec: Raw = {"template": raw_template({"app": name}, cpu=cpu)}
    maker = raw_replica_set(f"{name}-rs", replicas=len(nodes), app=name, owner=owner, spec=spec)
    site.server.put(maker)
    for at, node in enumerate(nodes):
        site.server.put(raw_pod(f"{name}-{at}", node=node, workload=name, cpu=cpu))


def scale(site: Site, name: str, replicas: int) -> None:
    path = f"/apis/apps/v1/namespaces/default/replicasets/{name}-rs"
    site.server.request("PATCH", path, body={"spec": {"replicas": replicas}}, content_type=MERGE)


def crowd() -> Site:
    """Return a cluster in which each of two pods of a Rollout gets the place of a pod that goes elsewhere."""
    site = Site()
    site.node("full-a", "full-b")
    site.node("spare-a", "spare-b", cpu=600)
    for name in "ab":
        site.workload(f"moved-{name}", f"full-{name}", cpu=400)
    rollout(site, "late", None, None, cpu=700)
    site.solver.goes = {f"moved-{name}-0": f"spare-{name}" for name in "ab"}
    site.solver.goes |= {f"late-{at}": f"full-{name}" for at, name in enumerate("ab")}
    return site


def test_pods_of_a_rollout_are_placed() -> None:
    site = crowd()

    assert started(site).attempt().outcome == "Completed"
    assert site.places()["late"] == "full-a,full-b"


@pytest.mark.parametrize(
    ("happens", "left"),
    [
        (lambda site: scale(site, "late", 1), 1),
        (lambda site: scale(site, "late", 0), 0),
        (lambda site: site.server.remove("replicasets", "late-rs"), 0),
    ],
    ids=["one replica fewer", "no replica", "gone"],
)
def test_nobody_gives_way_for_pods_of_a_rollout_that_come_no_more(happens: Callable[[Site], object], left: int) -> None:
    site = crowd()
    site.server.faults.add(After(lambda: happens(site)), path="*/eviction")

    result = started(site).attempt()

    assert len(site.evictions()) == 1
    assert (result.outcome, site.plan().progress.placed) == ("Completed", left)
    released(site)
