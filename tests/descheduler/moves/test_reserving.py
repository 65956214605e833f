"""The descheduler reserves a move's destination, and lets the extender's replicas learn of it before it evicts."""

import pytest

from policies.model.eviction import Steering
from simulator.kube.objects import merged
from sources.kube.custom_resources import encode_record
from sources.kube.leases import RESERVATIONS
from tests.descheduler.builders import make_record
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import EXTENDER, OWN, Site, policy


def hot(**steering):
    site = Site(policy=policy().model_copy(update={"steering": Steering(reserve_destination=True, **steering)}))
    site.add("web", "n1", "rest", "rest")
    site.signals = ScriptedSignals(
        nodes={"n1": 1.15, "n2": 0.2, "n3": 0.3, "rest": 0.2}, pods_use={"default/web-0": 1.2}
    )
    return site


def acknowledge(site, names):
    (lease,) = (raw for raw in site.server.all("leases", OWN) if raw["metadata"]["name"] == EXTENDER)
    site.server.put(merged(lease, {"metadata": {"annotations": {RESERVATIONS: names}}}))


def evidence(site):
    (record,) = site.server.all("evictionrecords", OWN)
    return record["spec"]["evidence"]


@pytest.mark.parametrize(("acknowledged_after", "waited"), [(None, 0.0), (0.45, 0.5), (60, 2.0)])
def test_eviction_waits_briefly_for_replicas_that_acknowledge_reservations(acknowledged_after, waited):
    site = hot()
    process, began = site.process(), site.clock.now()
    if acknowledged_after is not None:
        acknowledge(site, "")
        site.clock.call_after(acknowledged_after, lambda: acknowledge(site, "other,uid-web-0"))

    process.run(after=0)

    assert evidence(site)["destination.reservedSeconds"] == 60
    assert site.witness.evicted["uid-web-0"] - began == pytest.approx(waited, abs=0.11)


def test_victim_is_checked_again_after_the_wait():
    site = hot()
    acknowledge(site, "")
    sibling = encode_record(make_record("uid-web-1", pod="web-1", pod_uid="uid-web-1", node="rest"), OWN)
    site.clock.call_after(1, lambda: site.server.put(sibling))

    (decision,) = site.process().run(after=0).decisions

    assert (decision.kind, site.witness.evicted) == ("refused", {})


def test_nothing_is_reserved_without_an_extender():
    site = hot(require_extender=False)
    site.server.remove("leases", EXTENDER, OWN)

    site.process().run(after=0)

    assert "destination.reservedSeconds" not in evidence(site)
