"""No pod stays detached when Bayplan is removed. test_stopping.py has the same for plans and closed nodes."""

import math

import pytest

from descheduler.process.service import CrdsMissing
from policies.values.drains import HoldPhase
from policies.values.surges import MOVE
from simulator.cluster import deployment
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.services import OWN
from sources.kube.listing import LEADER
from tests.scenarios.controls.removal import UNKNOWN_KIND, begin_deleting_namespace, delete_crds, delete_objects
from tests.scenarios.drains.site import DrainSite

pytestmark = pytest.mark.expects_blind("cannot be read")

NEVER = 1000.0  # seconds until a pod is Ready
SECONDS = 5


@pytest.fixture
def site():
    made = DrainSite(start_after=NEVER, eviction={"surge": {"enabled": True}, "minPodAge": "0s"})
    yield made
    made.cluster.close()


def start(site, **settings):
    """Start a workload and Bayplan, and return the workload's pods."""
    site.add(**settings).start()
    site.server.put(deployment(LEADER, namespace=OWN, replicas=2, cores=0.1))
    site.run(1)
    site.gaps.clear()
    return pods_of(site)


def pods_of(site):
    return [name for name in site.names() if name.startswith("web")]


def stop_a_drain(site):
    site.drain(timeout=1)
    site.run(4)
    assert site.detached()


def taint(site):
    site.edit("nodes", "n1", {"spec": {"taints": [{"key": "dedicated", "effect": "NoSchedule"}]}})
    for _ in range(90):
        site.run(1)
        if site.detached():
            return site.run(3)
    raise AssertionError("no pod was detached")


def shut_down(site):
    process = site.cluster.descheduler.process
    site.kill_leader()
    process.undo_unfinished()


def delete_namespace(site):
    begin_deleting_namespace(site.server)
    site.run(1)
    assert site.cluster.descheduler.process.setting.stop.is_set()
    shut_down(site)


def scale_to_zero(site):
    site.server.put(deployment(LEADER, namespace=OWN, replicas=0, cores=0.1))
    shut_down(site)


def delete_deployment(site):
    site.server.remove("deployments", LEADER, OWN)
    shut_down(site)


def delete_all_crds(site):
    delete_crds(site.server)
    site.run(SECONDS)


def delete_crds_and_at_once_the_deployment(site):
    delete_crds(site.server)
    delete_deployment(site)


def delete_records_and_holds(site):
    delete_objects(site.server, "evictionrecords")
    delete_objects(site.server, "evictionholds")
    site.run(SECONDS)


WITH_THE_PROCESS = [delete_namespace, scale_to_zero, delete_deployment, delete_crds_and_at_once_the_deployment]


@pytest.mark.parametrize("remove", [*WITH_THE_PROCESS, delete_all_crds, delete_records_and_holds])
@pytest.mark.parametrize("detach", [stop_a_drain, pytest.param(taint, marks=pytest.mark.slow)])
def test_the_workload_is_left_as_it_was(site, detach, remove):
    before = start(site)
    detach(site)

    remove(site)

    assert (pods_of(site), site.detached(), site.gaps) == (before, [], {})


def test_held_evictions_pass_once_the_descheduler_is_gone(site):
    start(site)
    drain = site.drain()
    site.run(3)

    scale_to_zero(site)
    site.run(6)

    assert (site.hold().phase, bool(drain.took)) == (HoldPhase.PASSING, True)


@pytest.mark.parametrize(
    ("detach", "other"),
    [(stop_a_drain, "evictionrecords"), pytest.param(taint, "evictionholds", marks=pytest.mark.slow)],
)
def test_a_surge_outlives_the_other_kinds_crd(site, detach, other):
    start(site)
    detach(site)

    delete_crds(site.server, other)
    site.run(2 * SECONDS)

    assert site.detached()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fault", "times"),
    [(UNKNOWN_KIND, 1), (Fail(Failure(500, "InternalError", "etcd is slow")), math.inf)],
    ids=["a restart", "an outage"],
)
def test_a_record_that_cannot_be_read_is_not_taken_for_deleted(site, fault, times):
    start(site)
    taint(site)
    both = pods_of(site)

    site.server.faults.add(fault, method="GET", path="*/evictionrecords/*", times=times)
    site.run(2 * SECONDS)

    assert (pods_of(site), len(site.detached())) == (both, 1)


@pytest.mark.parametrize("remove", [delete_all_crds, delete_crds_and_at_once_the_deployment])
def test_a_deleted_hold_still_tells_the_replacement_from_a_younger_sibling(site, remove):
    start(site)
    stop_a_drain(site)
    replacement = site.hold().replacement
    site.edit("deployments", "web", {"spec": {"replicas": 2}})
    site.run(2)
    others = [name for name in pods_of(site) if name != replacement]

    remove(site)

    assert (pods_of(site), site.detached()) == (others, [])


@pytest.mark.parametrize("remove", WITH_THE_PROCESS)
def test_the_last_attempt_does_not_wait_for_a_refused_eviction(site, remove):
    before = start(site)
    stop_a_drain(site)
    refusal = Fail(Failure(429, "TooManyRequests", "not now"))
    site.server.faults.add(refusal, method="POST", path="*/eviction", times=math.inf)

    remove(site)

    assert (pods_of(site), site.detached(), site.gaps) == (before, [], {})


@pytest.mark.parametrize("remove", [delete_namespace, delete_all_crds])
def test_the_pods_of_another_installation_are_left_alone(site, remove):
    (name,) = start(site)
    stop_a_drain(site)
    site.edit("pods", name, {"metadata": {"annotations": {MOVE: "elsewhere/record"}}})

    remove(site)

    assert site.detached()


def test_a_single_run_without_crds_gives_back_what_the_last_one_left(site):
    before = start(site)
    stop_a_drain(site)
    site.kill_leader()
    delete_crds(site.server)
    site.start_leader()

    with pytest.raises(CrdsMissing):
        site.cluster.descheduler.process.run_once()

    assert (pods_of(site), site.detached()) == (before, [])
