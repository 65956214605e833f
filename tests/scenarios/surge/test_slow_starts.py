"""A model server that loads for 15 minutes, under `recommended-v2` as shipped."""

import pytest

from policies.values.surges import SurgePhase
from simulator.controllers.standard import Kubelets, set_ready, standard_controllers
from simulator.drains import SimulatedDrain
from simulator.kube.encoding import manifest
from sources.kube.decode.pods import decode_pod
from sources.kube.holds import decode_hold
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
LOADS_FOR = 900


class ModelShop(RecommendedShop):
    """Pods of `model` become Ready after 15 minutes. `downtime` is for how many seconds none was, under Bayplan."""

    def __init__(self):
        super().__init__(nodes=2)
        self.downtime = 0
        kubelets = Kubelets(start_after=2, gets_ready=lambda pod: pod["metadata"]["labels"]["app"] != "model")
        self.server.replace_controllers(*standard_controllers(kubelets=kubelets), self.cluster.kube_scheduler)

    def deploy_model(self, *, uses, cpu="100m"):
        """Start one replica on n1, whose startup probe allows 20 minutes."""
        spec = pod_spec(requests={"cpu": cpu})
        spec["containers"][0]["startupProbe"] = {"tcpSocket": {"port": 80}, "failureThreshold": 120}
        self.deploy("model", "n1", uses=uses, spec=spec)

    def start(self):
        """Let the model load, then start Bayplan."""
        self.enforce(after=LOADS_FOR + 330)

    def wait(self, seconds):
        """Let time pass, and make the pods Ready that have loaded their model."""
        for _ in range(seconds // 3):
            super().wait(3)
            pods = [decode_pod(raw) for raw in self.pods("model")]
            if self.cluster.descheduler is not None and not any(pod.ready for pod in pods):
                self.downtime += 3
            for pod in pods:
                if not pod.ready and pod.started_at and self.cluster.clock.now() - pod.started_at >= LOADS_FOR:
                    with self.server.writing() as writer:
                        set_ready((pod.namespace, pod.name), writer, ready=True)


@pytest.fixture
def shop():
    with ModelShop() as shop:
        yield shop


def test_a_single_move_waits_for_the_model(shop):
    shop.deploy("base", "n1", uses=5.5, annotations=PINNED)
    shop.deploy_model(uses=2.4)
    shop.start()

    assert shop.until(shop.evicted, 1300), shop.refusals

    assert [record.surge.phase for record in shop.records()] == [SurgePhase.DONE]
    assert (shop.places("model"), shop.downtime) == ({"n2": 1}, 0)


def test_a_plan_waits_for_the_model_and_schedules_the_pending_pod(shop):
    shop.deploy_model(uses=0.1, cpu="3")
    shop.deploy("base", "n2", uses=0.1, requests=4, annotations=PINNED)
    shop.start()

    shop.deploy("large", None, uses=0.1, requests=7)
    assert shop.until(lambda: shop.places("large") == {"n1": 1}, 1100), plans(shop)

    assert [record.surge.phase for record in shop.records()] == [SurgePhase.DONE]
    assert (len(plans(shop)), shop.downtime) == (1, 0)


def test_a_plan_moves_two_quick_pods_rather_than_the_model(shop):
    shop.deploy_model(uses=0.1, cpu="3")
    for app in ("cart", "search"):
        shop.deploy(app, "n1", uses=0.1, spec=pod_spec(requests={"cpu": "1500m"}))
    shop.deploy("base", "n2", uses=0.1, requests=4, annotations=PINNED)
    shop.start()

    shop.deploy("large", None, uses=0.1, requests=4.5)
    assert shop.until(lambda: shop.places("large") == {"n1": 1}, 300), plans(shop)

    assert sorted(shop.evicted()) == ["cart", "search"]


def test_a_drain_that_a_pdb_blocks_ends_once_the_model_has_loaded(shop):
    shop.deploy_model(uses=0.1)
    budget = {"minAvailable": 1, "selector": {"matchLabels": {"app": "model"}}}
    shop.server.put(manifest("poddisruptionbudgets", namespace="shop", name="model") | {"spec": budget})
    shop.start()
    shop.wait(15)

    drain = SimulatedDrain(server=shop.server, node="n1")
    assert shop.until(lambda: drain.took, 1000), drain.refusals[-1]

    assert (shop.places("model"), shop.downtime) == ({"n2": 1}, 0)


def test_a_drain_without_a_pdb_gives_a_head_start_and_says_why_that_was_too_short(shop):
    shop.deploy_model(uses=0.1)
    shop.start()
    shop.wait(15)

    drain = SimulatedDrain(server=shop.server, node="n1")
    shop.wait(960)

    (hold,) = map(decode_hold, shop.server.all("evictionholds"))
    assert drain.took == pytest.approx(300, abs=10)
    assert hold.gap == pytest.approx(600, abs=15)
    assert "the old pod took 15 min" in hold.message
    assert "the deadline is 5 min" in drain.refusals[-1]
