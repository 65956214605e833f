"""A plan's surge asks the safety checks again before it evicts."""

from tests.descheduler.plans.execution.surge_site import one_move
from tests.raw import raw_object


def test_budget_that_forbids_evictions_meanwhile_keeps_the_pod():
    site = one_move()
    names = {app: site.pods(app)[0]["metadata"]["uid"].removeprefix("uid-") for app in ("web", "new")}
    site.solver.goes = {names["web"]: "n2", names["new"]: "n1"}
    # The API server would permit the eviction, as it counts both copies.
    spec = {"maxUnavailable": 0, "selector": {"matchLabels": {"app": "web"}}}
    site.meanwhile = lambda: site.server.put(raw_object("policy/v1", "PodDisruptionBudget", "web", spec=spec))
    site.wait(3)
    old = site.pods("web")[0]["metadata"]

    result = site.process().attempt()

    assert (result.outcome, site.surges()) == ("Aborted", [("Undone", "refused")])
    assert old["name"] not in site.evictions()
    assert site.pods("web")[0]["metadata"]["uid"] == old["uid"]
    assert "PDB default/web never allows an eviction" in result.detail
