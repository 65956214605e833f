"""Plans for pods that no extender sees, with the shipped services under `recommended-v2`."""

from functools import partial

import pytest

from descheduler.process.config import DeschedulerConfig
from policies.values.other_namespaces import WITHHELD
from policies.values.surges import SURGE
from policies.values.workload_kinds import DEPLOYMENT
from simulator.cluster import budget, deployment, node
from simulator.kube.writes import is_ready
from sources.kube.custom_resources import decode_plan
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.steering.site import SHIPPED

pytestmark = pytest.mark.slow

LAYOUTS = {"base": {}, "webhook": {key: SHIPPED[key] for key in ("steering", "scope")}}
ON_N1 = {"nodeSelector": {"kubernetes.io/hostname": "n1"}}


class _Crowded(RecommendedShop):
    """`large` has been Pending since before Bayplan came. It fits on n1 once both pods have left for n2 and n3."""

    def __init__(self, layout, **right):
        super().__init__()
        self.layout = layout
        self.add("left", "n1", cpu=2)
        self.add("right", "n1", cpu=2, **right)
        self.add("fixed", "n2", "n3", cpu=5, annotations=PINNED)

    def add(self, app, *nodes, cpu, annotations=None, probe=True, starts_in=0, **spec):
        spec |= pod_spec(grace=5, probe=probe, requests={"cpu": str(cpu)})
        spec["containers"][0].get("readinessProbe", {})["initialDelaySeconds"] = starts_in
        self.deploy(app, *nodes, uses=0.1, annotations=annotations, spec=spec)

    def start(self, **policy):
        self.add("large", None, cpu=7)
        self.enforce(**{"preset": "recommended-v2"} | LAYOUTS[self.layout] | policy)

    def wait(self, seconds):
        """Take steps that are short enough for the heartbeats of a plan."""
        if self.cluster.descheduler is None:
            super().wait(seconds)
            return
        self.run(seconds)
        assert all(any(map(is_ready, self.pods(app))) for app in ("left", "right"))

    def plans(self):
        return [decode_plan(raw) for raw in self.server.all("placementplans")]

    def detached(self):
        return [pod for pod in self.server.all("pods", "shop") if DEPLOYMENT.mark in pod["metadata"].get("labels", {})]

    def until_surging(self):
        assert self.until(lambda: len(self.detached()) == 2, 150), self.plans()

    def until_ended(self, count=1, within=180):
        assert self.until(lambda: sum(plan.phase.ended for plan in self.plans()) == count, within), self.plans()
        return self.plans()[-1]

    def why_none(self):
        return " ".join(event["message"] for event in self.server.all("events") if event["reason"] == "NoPlan")


@pytest.fixture(params=LAYOUTS)
def shop(request):
    with _Crowded(request.param, starts_in=15) as made:
        yield made


def test_a_pod_of_the_default_scheduler_is_seated_by_surges_that_evict_together(shop):
    shop.start()

    plan = shop.until_ended()

    assert (plan.trigger, plan.phase) == ("unheld", "Completed"), plan.reason
    assert [entry.verb for entry in plan.entries] == ["surge", "surge", "place"]
    assert shop.places("large") == {"n1": 1}
    assert len({record.ended_at for record in shop.records()}) == 1


def test_a_rival_undoes_the_surges_and_the_pod_rests_across_a_restart():
    with _Crowded("webhook") as shop:
        shop.start()
        shop.until_surging()

        shop.add("rival", None, cpu=2, **ON_N1)

        assert "took cpu that the plan reserves on n1" in shop.until_ended().reason
        shop.restart()
        assert shop.until(lambda: "a plan for it failed" in shop.why_none(), 45)
        assert (shop.places("left"), shop.places("right"), shop.detached()) == ({"n1": 1}, {"n1": 1}, [])
        assert shop.until(lambda: "too little free capacity" in shop.why_none(), 150), shop.why_none()


def test_the_extender_keeps_its_own_pods_out_of_the_room():
    with _Crowded("base") as shop:
        shop.start()
        shop.until_surging()

        shop.add("rival", None, cpu=2, **ON_N1)

        assert shop.until_ended().phase == "Completed"
        assert (shop.places("large"), shop.places("rival")) == ({"n1": 1}, {None: 1})


def test_nothing_is_evicted_if_a_pod_has_come_to_wait_that_would_take_the_room():
    with _Crowded("webhook") as shop:
        shop.start()
        shop.until_surging()

        shop.add("rival", None, cpu=5)

        assert "would take the room on n1 first" in shop.until_ended().reason
        assert {record.surge.phase for record in shop.records()} == {"Undone"}


def test_one_replacement_on_the_freed_node_undoes_both_surges():
    with _Crowded("webhook") as shop:
        for name in ("n2", "n3"):  # a soft taint outweighs the webhook's preference
            shop.edit(name, spec={"taints": [{"key": "spare", "effect": "PreferNoSchedule"}]})
        shop.start()

        assert shop.until_ended().phase == "Aborted"
        assert {record.surge.phase for record in shop.records()} == {"Undone"}


def test_nothing_is_evicted_for_a_pod_that_was_deleted():
    with _Crowded("webhook") as shop:
        shop.start()
        shop.until_surging()

        shop.add("large", cpu=7)

        shop.until_ended()
        assert {record.surge.phase for record in shop.records()} == {"Undone"}


def test_cycles_go_on_beside_the_surges_if_nothing_is_measured(caplog):
    with _Crowded("webhook") as shop:
        shop.start(signals={"source": "none"})

        assert shop.until_ended().phase == "Completed"
        assert "the cycle failed" not in caplog.text


def test_a_pod_that_cannot_surge_is_named_and_stays():
    with _Crowded("base", annotations={SURGE: "false"}) as shop:
        shop.start()

        assert shop.until(lambda: "shop/right" in shop.why_none(), 120), shop.why_none()
        assert ("cannot start first" in shop.why_none(), shop.plans()) == (True, [])


@pytest.mark.parametrize("layout", LAYOUTS)
def test_pods_without_a_probe_surge_as_they_could_be_evicted_one_at_a_time(layout):
    with _Crowded(layout) as shop:
        shop.add("plain", "n1", "n1", "n1", cpu=0.6, probe=False)
        shop.start()

        plan = shop.until_ended(within=300)

        assert (plan.phase, shop.places("large")) == ("Completed", {"n1": 1}), plan.reason
        first, second = sorted((one for one in shop.records() if "plain" in one.pod), key=lambda one: one.ended_at)
        assert second.surge.started_at >= first.verification.ready_at + 30  # readyFor


def test_of_two_pods_the_one_that_would_get_the_room_is_planned():
    with _Crowded("webhook") as shop:
        shop.add("older", None, cpu=7)
        shop.wait(3)
        shop.add("another", None, cpu=7)
        shop.start()

        shop.until_surging()

        assert [entry.workload.name for entry in shop.plans()[0].entries if not entry.disrupts] == ["older"]


def test_nothing_starts_if_a_pod_out_of_scope_would_take_the_room():
    with _Crowded("webhook") as shop:
        shop.server.put(deployment("rival", namespace="other", replicas=1, cores=5))
        shop.start(scope=SHIPPED["scope"] | {"namespaces": {"include": ["shop"]}})

        assert shop.until(lambda: WITHHELD in shop.why_none(), 90), shop.why_none()
        assert f"another waiting pod would take the room on n1 first: {WITHHELD}" in shop.why_none()
        assert "on n1 first: other/rival" in str(shop.server.all("deschedulerreports"))
        assert not shop.plans()


def test_a_node_that_loses_its_room_does_not_end_the_moves_off_another():
    with _Crowded("webhook") as shop:
        pool = {"nodeSelector": {"pool": "small"}, "tolerations": [{"operator": "Exists"}]}
        for name in ("s1", "s2"):
            shop.server.put(node(name, cores=4))
            taint = {"key": "small", "effect": "NoSchedule"}
            shop.edit(name, metadata={"labels": pool["nodeSelector"]}, spec={"taints": [taint]})
            shop.add(name, name, cpu=2, **pool)
        shop.add("medium", None, cpu=3, **pool)
        shop.start()
        assert shop.until(lambda: len(shop.detached()) == 3, 150)

        shop.add("rival", None, cpu=2, **ON_N1)

        assert shop.until_ended().reason.endswith("the rest is done")
        assert (shop.places("medium")[None], shop.places("left")) == (0, {"n1": 1})


@pytest.mark.parametrize("detached", [1, 2])
def test_no_pod_leaves_if_its_companion_may_not(detached):
    with _Crowded("webhook") as shop:
        shop.start()
        for _ in range(2000):
            if len(shop.detached()) < detached:
                shop.run(0.05)
        last = shop.plans()[0].disruptions[-1]

        shop.server.put(budget(last.workload.name, namespace="shop", unavailable=0))

        assert shop.until_ended().phase == "Aborted"
        assert {record.surge.phase for record in shop.records()} == {"Undone"}


def test_a_keeper_holds_the_room_against_waiting_and_new_rivals():
    with _Crowded("webhook") as shop:
        shop.server.put(deployment("waiting", namespace="other", replicas=1, cores=5))
        shop.start(scope=SHIPPED["scope"] | {"namespaces": {"include": ["shop"]}}, plan={"keeper": True})
        shop.until_surging()

        shop.add("rival", None, cpu=2, **ON_N1)

        assert (shop.until_ended().phase, shop.places("large")) == ("Completed", {"n1": 1})
        assert shop.until(lambda: not shop.server.all("pods", "bayplan-system"), 9)


def test_a_keeper_runs_the_image_that_the_descheduler_is_given(monkeypatch):
    monkeypatch.setattr("simulator.services.DeschedulerConfig", partial(DeschedulerConfig, keeper_image="pause:own"))
    with _Crowded("webhook") as shop:
        shop.start(plan={"keeper": True})
        shop.until_surging()

        (job,) = shop.server.all("jobs")
        assert job["spec"]["template"]["spec"]["containers"][0]["image"] == "pause:own"


def test_the_neighbours_of_a_keeper_are_not_misplaced():
    with _Crowded("webhook", starts_in=90) as shop:
        shop.add("small", "n1", "n2", cpu=0.1)
        shop.start(plan={"keeper": True}, eviction={"misplacedFor": "10s"})
        shop.until_surging()

        shop.wait(60)

        assert ({record.rule for record in shop.records()}, shop.refusals) == ({"plan"}, {})


def test_a_plan_that_fails_without_its_keeper_says_so():
    with _Crowded("webhook") as shop:
        shop.cluster.throttle(900, path="*/bayplan-system/jobs")
        shop.server.put(deployment("waiting", namespace="other", replicas=1, cores=5))
        shop.start(scope=SHIPPED["scope"] | {"namespaces": {"include": ["shop"]}}, plan={"keeper": True})

        reason = shop.until_ended().reason
        assert "would take the room on n1 first: other/waiting" in reason
        assert "; the keeper on n1 could not be created" in reason


def test_a_new_leader_ends_the_keepers_of_its_predecessor():
    with _Crowded("webhook") as shop:
        shop.start(plan={"keeper": True})
        shop.until_surging()
        shop.cluster.throttle(1, user="descheduler")

        shop.restart()

        assert shop.server.all("jobs")
        assert shop.until(lambda: not shop.server.all("jobs"), 60)


def test_a_plan_goes_on_without_a_keeper_that_cannot_be_created():
    with _Crowded("webhook") as shop:
        shop.cluster.throttle(900, path="*/bayplan-system/jobs")
        shop.start(plan={"keeper": True})
        shop.until_surging()

        assert (len(shop.server.all("jobs")), shop.until_ended().phase) == (0, "Completed")
