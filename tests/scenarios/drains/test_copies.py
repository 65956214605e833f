"""A drain asks the same table as a rule's surge whether two copies of a pod are safe."""

import pytest

from policies.eviction.checks import two_copies
from policies.values.cluster import WorkloadRef
from policies.values.evictions import RecordState
from policies.values.surges import Cause, Surge, SurgePhase
from simulator.services import OWN
from sources.kube.custom_resources import encode_record
from tests.policies.situations import make_record


def test_every_reason_has_its_row():
    assert [*vars(two_copies)["_ROWS"]] == [*two_copies.Copies]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("replicas", "annotations", "surges"),
    [
        (1, {}, False),
        (1, {"bayplan.dev/surge": "true"}, True),
        (1, {"bayplan.dev/move-for-load": "true"}, True),
        (2, {}, True),
    ],
)
def test_a_lone_data_store_surges_only_if_it_opts_in(new_site, replicas, annotations, surges):
    redis = {"containers": [{"name": "main", "image": "redis:7"}]}
    site = new_site().add(pod=redis, replicas=replicas, annotations=annotations).start()

    drain = site.drain()
    site.run(3)

    assert (bool(site.detached()), drain.took is None) == (surges, surges)


@pytest.mark.slow
def test_a_program_that_is_known_to_be_ready_only_as_the_leader_is_not_waited_for(new_site):
    site = new_site().add().start()
    owner, now = site.pods()[0]["metadata"]["ownerReferences"][0]["name"], site.server.now()
    surge = Surge(phase=SurgePhase.UNDONE, started_at=now, deadline=now, cause=Cause.NOT_READY, standby=True)
    controller = WorkloadRef("ReplicaSet", "default", owner)
    site.server.put(encode_record(make_record(state=RecordState.REFUSED, controller=controller, surge=surge), OWN))

    drain = site.drain()
    site.run(6)

    assert drain.took == 5
    assert "Ready only as the leader" in site.hold().message


@pytest.mark.slow
@pytest.mark.parametrize(
    ("label", "replicas", "surges"),
    [("sablier.enable", 1, False), ("faas_function", 2, False), ("serving.knative.dev/revision", 1, True)],
)
def test_a_pod_is_not_held_if_its_gateway_would_stop_requests(new_site, label, replicas, surges):
    site = new_site().add(replicas=replicas, patch={"metadata": {"labels": {label: "true"}}}).start()

    drain = site.drain()
    site.run(3)

    assert (bool(site.detached()), drain.took is None) == (surges, surges)
