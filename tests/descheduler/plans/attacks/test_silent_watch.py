"""A watch that fell silent and nobody noticed: what it shows is the past, and no further eviction rests on it."""

import math
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

import pytest

from descheduler.plans.dependencies import ClusterReader, ReadCluster
from policies.values.cluster import Cluster, Workload, WorkloadRef
from policies.values.evictions import Victim
from policies.values.plans import Plan
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube.informers import ObjectChange
from tests.descheduler.plans.site import Process, Site, plan_policy
from tests.descheduler.plans.under_way import released, started, two_victims
from tests.simulator.kube.faults import After


@dataclass
class Watching:
    """A sight whose watch can fall silent; lists still tell how things are."""

    real: ClusterReader
    shown: Cluster | None = field(default=None, init=False)
    owners: Mapping[WorkloadRef, Workload] | None = field(default=None, init=False)

    def snapshot(self, *, since: float = -math.inf) -> Cluster:  # noqa: ARG002  # a watch
        """Return what the watch shows; with `owners` only that of the workloads has fallen silent."""
        return self.shown or self._owned(self.real.consistent())

    def _owned(self, cluster: Cluster) -> Cluster:
        return cluster if self.owners is None else replace(cluster, workloads=self.owners)

    @contextmanager
    def following(self, plan: Plan) -> Iterator[ReadCluster]:  # noqa: ARG002  # it looks at everything
        """Look at what the watch shows."""
        yield self.snapshot

    def heard(self, change: ObjectChange) -> None:
        """Hear nothing."""

    def fresh(self, victim: Victim) -> Cluster:
        """Return the same, with the pod itself and who stands at its destination as they are now."""
        if self.shown is None:
            return self._owned(self.real.fresh(victim))
        uid, there = victim.candidate.pod.uid, self.real.fresh(victim).pods
        old = {each: pod for each, pod in self.shown.pods.items() if each != uid and pod.node != victim.destination}
        new = {each: pod for each, pod in there.items() if each == uid or pod.node == victim.destination}
        return replace(self.shown, pods=old | new)

    def consistent(self) -> Cluster:
        """Return how things are."""
        return self.real.consistent()

    def now(self) -> float:
        """Return the server's time."""
        return self.real.now()


def watching(site: Site) -> tuple[Process, Watching]:
    process = started(site)
    sight = Watching(process.deps.reader)
    process.deps = replace(process.deps, reader=sight)
    process.planner.deps = process.deps
    return process, sight


def test_watch_that_does_not_show_the_last_eviction_allows_no_next_one() -> None:
    """The pod that all this was for is deleted, which a living watch would tell."""
    site = two_victims()
    process, sight = watching(site)

    before = sight.real.consistent()

    def silence() -> None:
        sight.shown = before
        site.server.remove("deployments", "big", "default")

    site.server.faults.add(After(silence), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("Aborted", 1)
    assert "does not show" in result.detail
    released(site)


@pytest.mark.slow
def test_watch_that_shows_everything_lets_the_plan_go_on() -> None:
    site = two_victims()
    process, _ = watching(site)

    assert process.attempt().outcome == "Completed"


@pytest.mark.slow
def test_eviction_that_goes_on_in_the_background_is_no_silence() -> None:
    site = two_victims()
    site.workload("resident", "n1", cpu=0)
    site.policy = plan_policy(realiseWithin="5s")
    process, _ = watching(site)
    virtual = Failure(429, "TooManyRequests", "triggered evacuation of the virtual machine")
    site.server.faults.add(Fail(virtual), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("TimedOut", 2)


def test_cluster_that_cannot_be_listed_then_allows_no_next_eviction() -> None:
    site = two_victims()
    process, sight = watching(site)
    before = sight.real.consistent()

    def silence() -> None:
        sight.shown = before
        for resource in ("pods", "nodes"):
            site.server.faults.add(Fail(Failure(500, "InternalError", "no")), path=f"*/{resource}", times=9)

    site.server.faults.add(After(silence), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("Aborted", 1)


def test_watch_of_workloads_that_fell_silent_lets_nobody_go_for_a_pod_that_was_scaled_away() -> None:
    site = two_victims()
    process, sight = watching(site)
    before = sight.real.consistent()

    def silence() -> None:
        sight.owners = before.workloads
        site.server.remove("deployments", "big", "default")

    site.server.faults.add(After(silence), path="*/eviction")

    result = process.attempt()

    assert (result.outcome, len(site.evictions())) == ("Aborted", 1)
    assert "ReplicaSet default/big-rs" in result.detail
    released(site)
