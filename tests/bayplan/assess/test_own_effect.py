"""Where Bayplan runs, `assess` takes neither its descheduler for a service nor its success for a lack of gain."""

from dataclasses import replace

import numpy as np
import pytest

from bayplan.assess.report import render_report
from bayplan.assess.summary import summarise
from simulator.kube.objects import merged
from sources.signals.past_use import NodeUse
from tests.bayplan.assess.drawn_clusters import NODES, App, Site, assess


class SiteWithDescheduler(Site):
    """Its first workload has the labels of the descheduler of `product`."""

    product = "bayplan"

    def objects(self):
        """Return what kubectl would list."""
        labels = {"app.kubernetes.io/name": self.product, "app.kubernetes.io/component": "descheduler"}
        is_its_pod = lambda raw: raw["kind"] == "Pod" and raw["metadata"]["name"] == "descheduler-0"  # noqa: E731
        return [merged(raw, {"metadata": {"labels": labels}}) if is_its_pod(raw) else raw for raw in super().objects()]


def assess_with(product):
    site = SiteWithDescheduler(NODES, [App("descheduler", ["n1"], probe=False), App("web", NODES)], measured=True)
    site.product = product
    return assess(site)


def test_its_own_descheduler_is_no_outage():
    assessment = assess_with("bayplan")

    assert "would interrupt no workload" in summarise(assessment)["upgrades"].sentence
    assert ">outage<" not in render_report(assessment, policy="", commands=[])
    assert assessment.drains.without_drains["gap"] == 0


def test_another_descheduler_is_judged_like_any_workload():
    assert "would interrupt 1 workload" in summarise(assess_with("other"))["upgrades"].sentence


@pytest.mark.parametrize(
    ("hot_minutes", "start"),
    [(9, "1 node was overloaded for less than 10 minutes in"), (0, "No node was overloaded in")],
)
def test_overload_that_bayplan_may_have_ended_is_not_nothing_to_gain(hot_minutes, start):
    shares = np.full((60, len(NODES)), 0.3)
    shares[45 : 45 + hot_minutes, 0] = 0.97
    use = NodeUse(nodes=tuple(NODES), times=60.0 * np.arange(60), step=60, shares={"cpu": shares, "memory": shares * 0})
    assessment = replace(assess_with("bayplan"), basis="prometheus", use=use, seconds=3600, overloads=[])

    statement = summarise(assessment)["overload"]

    assert statement.sentence.startswith(start)
    assert statement.sentence.endswith("`bayplan report` shows what its moves have gained.")
    assert statement.gist != "Nothing to gain"
