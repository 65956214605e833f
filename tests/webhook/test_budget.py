"""The shipped PDB keeps the last replica only while it holds something, and for a deadline at most."""

from contextlib import closing

import pytest

from simulator.services import OWN
from tests.manifests import FILES, documents
from tests.scenarios.drains.site import DrainSite
from webhook.drains.budget import OwnBudget

(PDB,) = documents(FILES / "components/drains/budget.yaml")
LABELLED = {"spec": {"template": {"metadata": {"labels": PDB["spec"]["selector"]["matchLabels"]}}}}
WAITING = {"drains": {"waitForNodes": True, "deadline": "30s"}}


@pytest.mark.parametrize(
    ("policy", "replicas", "spare", "evicted", "expected"),
    [
        pytest.param(WAITING, 2, (), 3, [False, False, True], id="a pod is held"),
        pytest.param(WAITING, 2, (), 2, [False, True, True], id="a pod may yet be asked for"),
        pytest.param({}, 2, (), 3, [True] * 3, id="nothing is held"),
        pytest.param(WAITING | {"enforce": []}, 2, (), 2, [True] * 3, id="observing"),
        pytest.param(WAITING, 2, ("n2",), 3, [False] * 3, id="the other replica starts"),
        pytest.param({}, 2, (), 0, [False] * 3, id="only cordoned"),
        pytest.param({}, 1, (), 0, [False] * 3, id="a single replica"),
    ],
)
def test_a_replica_steps_down_if_it_delays_a_drain_in_vain(policy, replicas, spare, evicted, expected):
    site = DrainSite(**policy).add("bayplan-webhook", namespace=OWN, replicas=replicas, patch=LABELLED).add()
    with closing(site.cluster):
        site.server.put(PDB)
        names = site.start(spare=spare, leader=False).names()
        budgets = [OwnBudget(site.cluster.admission[0].reviewer.caches, name) for name in names[:replicas]]
        site.cordon(by="kubectl")
        site.run(1)
        for name in names[:evicted]:
            site.refusal(name, "admin", "default" if name.startswith("web") else OWN, deleteOptions={})

        def steps_down_after(seconds):
            site.run(seconds)
            return any(list(map(OwnBudget.why_stepping_down, budgets)))

        assert [steps_down_after(seconds) for seconds in (1, 26, 5)] == expected
        site.edit("nodes", "n1", {"spec": {"unschedulable": False}})
        assert not steps_down_after(1)


@pytest.mark.slow
def test_the_last_replica_stays_for_the_pods_of_another_cordoned_node():
    site = DrainSite().add("bayplan-webhook", namespace=OWN, replicas=2, patch=LABELLED)
    with closing(site.cluster):
        site.server.put(PDB)
        first, last = site.start(leader=False).names()
        site.cordon()
        site.add().run(15)
        site.cordon("n2")
        assert not site.refusal(first, "admin", OWN)
        site.run(1)
        assert OwnBudget(site.cluster.admission[0].reviewer.caches, last).why_stepping_down() is None
