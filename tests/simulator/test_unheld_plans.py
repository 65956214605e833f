"""Plans for pods that no extender sees, with the shipped services under `recommended-v2`."""

import pytest

from policies.values.surges import DETACHED
from simulator.kube.writes import is_ready
from sources.kube.custom_resources import decode_plan
from tests.simulator.recommended import PINNED, RecommendedShop, pod_spec
from tests.steering.site import SHIPPED

pytestmark = pytest.mark.slow

LAYOUTS = {"base": {}, "webhook": {key: SHIPPED[key] for key in ("steering", "scope")}}
ON_N1 = {"nodeSelector": {"kubernetes.io/hostname": "n1"}}


class _Crowded(RecommendedShop):
    """`large` has been Pending since before Bayplan came. It fits on n1 once both pods have left for n2 and n3."""

    def __init__(self, layout):
        super().__init__()
        self.layout = layout
        self.add("left", "n1", cpu=2)
        self.add("right", "n1", cpu=2)
        self.add("fixed", "n2", "n3", cpu=5, annotations=PINNED)

    def add(self, app, *nodes, cpu, annotations=None, probe=True, **spec):
        spec |= pod_spec(grace=5, probe=probe, requests={"cpu": str(cpu)})
        self.deploy(app, *nodes, uses=0.1, annotations=annotations, spec=spec)

    def start(self, *, large=None, **policy):
        self.add("large", None, cpu=7, **large or {})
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
        return [pod for pod in self.server.all("pods", "shop") if DETACHED in pod["metadata"].get("labels", {})]

    def until_surging(self):
        assert self.until(lambda: len(self.detached()) == 2, 150), self.plans()

    def until_ended(self, count=1, within=180):
        assert self.until(lambda: sum(plan.phase.ended for plan in self.plans()) == count, within), self.plans()
        return self.plans()[-1]

    def why_none(self):
        return " ".join(event["message"] for event in self.server.all("events") if event["reason"] == "NoPlan")


@pytest.fixture(params=LAYOUTS)
def shop(request):
    with _Crowded(request.param) as made:
        yield made


def test_a_pod_of_the_default_scheduler_is_seated_by_surges_that_evict_together(shop):
    shop.start()

    plan = shop.until_ended()

    assert (plan.trigger, plan.phase) == ("unheld", "Completed"), plan.reason
    assert [entry.verb for entry in plan.entries] == ["surge", "surge", "place"]
    assert shop.places("large") == {"n1": 1}
    assert len({record.ended_at for record in shop.records()}) == 1
