"""Room for deferred resizes and DaemonSets' pods, with the shipped services under `recommended-v2`."""

import pytest

from simulator.cluster import daemon_set
from simulator.controllers.daemons import ScheduledDaemonSets
from simulator.controllers.resizes import resize_pod
from simulator.kube.encoding import manifest
from simulator.kube.objects import merged
from simulator.kube.store import key_of
from simulator.scenarios.shortfalls import ShortfallMeter
from sources.kube.custom_resources import decode_plan
from sources.kube.decode.pods import decode_pod
from tests.scenarios.plans.outcomes import told
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
LAYOUTS = pytest.mark.parametrize(
    "layout",
    [{}, {"steering": {"by": "webhook"}, "scope": {"schedulerNames": ["default-scheduler"]}}],
    ids=["extender", "webhook"],
)
VPA_EVICTS_AFTER = 300


class FullShop(RecommendedShop):
    """The first nodes have 8 cores requested: 5 by `db<n>`, and 3 by `web<n>`. The last is large and empty."""

    def __init__(self, full=1, *, uses=0.5, pinned=PINNED, **policy):
        super().__init__(nodes=full + 1)
        self.gaps = ShortfallMeter(self.cluster.clock)
        self.server.join(self.gaps)
        self.server.join(ScheduledDaemonSets())
        self.edit(f"n{full + 1}", status={"allocatable": {"cpu": "16"}})
        for at in range(1, full + 1):
            self.deploy(f"db{at}", f"n{at}", uses=uses, spec=pod_spec(requests={"cpu": "5"}), annotations=pinned)
            self.deploy(
                f"web{at}",
                f"n{at}",
                uses=0.01,
                spec=pod_spec(requests={"cpu": "3", "memory": "20Gi"} if full == 1 else {"cpu": "3"}),
            )
        self.enforce(**policy)
        self.wait(30)
        self.gaps.take()

    def wait(self, seconds):
        """Let time pass in steps that keep a plan in force."""
        for _ in range(seconds):
            self.cluster.step()
            self.cluster.clock.advance(1)

    def resize(self, app, **requests):
        """Resize an app's pod in place."""
        with self.server.writing() as writer:
            resize_pod(key_of(self.pods(app)[0]), requests, writer)

    def is_deferred(self, app):
        """Return whether an app's pod waits to grow."""
        return decode_pod(self.pods(app)[0]).deferred is not None

    def roll_out(self, requests, **spec):
        """Create or change a DaemonSet outside the scope."""
        known = self.server.find("daemonsets", "logs", "kube-system")
        spec["containers"] = [{"name": "main", "resources": {"requests": requests}}]
        known = known or daemon_set("logs", namespace="kube-system", cores=0)
        self.server.put(merged(known, {"spec": {"template": {"spec": spec}}}))

    def daemons(self):
        """Return the DaemonSet's pods."""
        return [*map(decode_pod, self.server.all("pods", "kube-system"))]

    def plans(self):
        """Return the plans."""
        return [*map(decode_plan, self.server.all("placementplans"))]

    def outcomes(self):
        """Wait until no plan runs, and return the phase and steps of each."""
        assert self.until(lambda: self.plans() and all(plan.phase.ended for plan in self.plans()), 150)
        return [(plan.phase, *(entry.verb for entry in plan.entries)) for plan in self.plans()]


@LAYOUTS
@pytest.mark.parametrize(("growth", "uses"), [({"cpu": "7"}, 7.6), ({"memory": "16Gi"}, 0.5)], ids=["hot", "memory"])
def test_a_neighbour_moves_for_a_deferred_resize(layout, growth, uses):
    with FullShop(uses=uses, pinned=PINNED if "cpu" in growth else {}, **layout) as shop:
        shop.resize("db1", **growth)
        assert shop.is_deferred("db1")

        assert shop.until(lambda: not shop.is_deferred("db1"), VPA_EVICTS_AFTER // 3), shop.plans()

        assert shop.outcomes() == [("Completed", "surge", "resize")]
        assert (shop.evicted(), shop.gaps.take()) == (["web1"], 0)
        (plan,) = shop.plans()
        assert (plan.cause, plan.reason.partition(",")[0]) == ("deferred resize", "every resize has room")
        assert plan.entries[0].reason.startswith("makes room on n1 for the resize of shop/db1")
        assert "resize 1, place 0, move 1" in str(shop.server.all("events"))


@LAYOUTS
@pytest.mark.parametrize("granted", [False, True])
def test_the_surge_is_undone_if_the_resize_is_withdrawn_or_granted(layout, granted):
    with FullShop(**layout) as shop:
        shop.resize("db1", cpu="7")
        assert shop.until(lambda: len(shop.pods("web1")) == 2, 30)

        if granted:
            shop.edit("n1", status={"allocatable": {"cpu": "10"}})
        shop.resize("db1", cpu="7" if granted else "5")

        assert shop.outcomes() == [("Completed" if granted else "Aborted", "surge", "resize")], shop.plans()[0].reason
        assert granted or "was withdrawn" in shop.plans()[0].reason
        shop.wait(45)
        assert (shop.evicted(), len(shop.pods("web1")), shop.gaps.take()) == ([], 1, 0)


def test_a_plan_goes_on_for_the_resize_that_is_not_withdrawn():
    with FullShop(2) as shop:
        shop.resize("db1", cpu="7")
        shop.resize("db2", cpu="7")
        assert shop.until(lambda: len(shop.pods("web1") + shop.pods("web2")) == 4, 30)

        shop.resize("db1", cpu="5")

        assert shop.outcomes() == [("Completed", "surge", "surge", "resize", "resize")], shop.plans()[0].reason
        assert (shop.evicted(), shop.is_deferred("db2")) == (["web2"], False)


def test_a_resize_that_no_move_helps_gets_an_event():
    with FullShop() as shop:
        shop.resize("web1", cpu="4")
        shop.wait(15)

        (event,) = (one for one in shop.server.all("events", "shop") if one["reason"] == "NoPlan")
        assert "no plan makes room for its resize" in str(event)
        assert shop.pods("web1")[0]["metadata"]["uid"] in str(event)
        assert not shop.plans()


@LAYOUTS
@pytest.mark.parametrize("requests", [{"cpu": "1"}, {"memory": "16Gi"}, {}], ids=["cpu", "memory", "pods"])
def test_a_neighbour_moves_for_a_daemon_sets_pod(layout, requests):
    with FullShop(**layout) as shop:
        shop.edit("n1", status={"allocatable": {"pods": "110" if requests else "2"}})
        shop.edit("n2", status={"allocatable": {"memory": "64Gi"}, "capacity": {"memory": "64Gi"}})

        shop.roll_out(requests)

        assert shop.outcomes() == [("Completed", "surge", "place")]
        assert {pod.node for pod in shop.daemons()} == {"n1", "n2"}
        assert (shop.evicted(), shop.gaps.take()) == (["web1"], 0)


@pytest.mark.parametrize("update", [False, True], ids=["new", "rolling update"])
def test_a_daemon_set_gets_room_on_every_node_by_one_move_each(update):
    with FullShop(3) as shop:
        if update:
            shop.roll_out({}, terminationGracePeriodSeconds=3)
            shop.wait(6)

        shop.roll_out({"cpu": "1"})

        assert shop.until(lambda: sum(pod.ready and pod.requests["cpu"] for pod in shop.daemons()) == 4000, 400)
        assert {phase for phase, *_ in shop.outcomes()} == {"Completed"}
        assert (sorted(shop.evicted()), shop.gaps.take()) == (["web1", "web2", "web3"], 0)


def test_nothing_moves_for_a_daemon_sets_pod_that_preempts():
    with FullShop() as shop:
        shop.server.put(manifest("priorityclasses", name="agents") | {"value": 1000})

        shop.roll_out({"cpu": "1"}, priorityClassName="agents")

        assert shop.until(lambda: all(pod.ready for pod in shop.daemons()), 60)
        assert (shop.plans(), shop.records()) == ([], [])


@LAYOUTS
def test_one_of_two_pods_that_both_grow_moves(layout):
    with FullShop(**layout) as shop:
        shop.resize("db1", cpu="6")
        shop.resize("web1", cpu="4")

        assert shop.outcomes() == [("Completed", "surge", "resize")]
        assert (shop.evicted(), shop.is_deferred("db1"), shop.gaps.take()) == (["web1"], False, 0)


@pytest.mark.parametrize("upset", [FullShop.restart, lambda shop: shop.resize("db1", cpu="6")], ids=["restart", "less"])
def test_a_resize_gets_a_second_plan_in_time(upset):
    with FullShop() as shop:
        shop.resize("db1", cpu="7")
        shop.wait(12)

        upset(shop)

        assert shop.until(lambda: not shop.is_deferred("db1"), VPA_EVICTS_AFTER - 12)
        assert (shop.evicted(), shop.gaps.take()) == (["web1"], 0)
        assert "stays: " in told(shop)


def test_a_daemon_set_that_changes_during_its_plan_soon_gets_another():
    with FullShop() as shop:
        shop.roll_out({"cpu": "1"})
        shop.wait(15)

        shop.roll_out({"cpu": "2"})

        assert shop.until(lambda: any(pod.node == "n1" for pod in shop.daemons()), 240)
        assert shop.evicted() == ["web1"]
