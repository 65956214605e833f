"""Consolidation in a cluster that changes all day: it ignores dips, and asks the API server little."""

import threading
from dataclasses import replace
from functools import partial

import pytest

from descheduler.consolidation.search import find_checking_surges_last, find_consolidation
from descheduler.consolidation.survey import ConsolidationInput
from policies.consolidation.peaks import RequestPeaks, explain_dip, with_wider_margin
from policies.values.surges import TEMPLATE_HASH
from policies.values.templates import PodTemplate
from tests.descheduler.consolidation.clusters import ANY_POD, cluster_of, context_of

search = partial(find_consolidation, stop=threading.Event())


def test_a_node_stays_until_the_peak_of_requests_is_an_hour_old():
    busy, calm = (context_of(cluster_of({"n1": "web " * count, "n2": "api " * count}), **ANY_POD) for count in (6, 3))
    peaks = RequestPeaks()

    dips = [peaks.record(context, at=at) for context, at in ((busy, 0), (calm, 60), (calm, 3600), (calm, 3660))]
    during, after = (
        explain_dip(search(ConsolidationInput(context=with_wider_margin(calm, dip), time_limit=20)), dip)
        for dip in dips[2:]
    )

    assert dips == [0, 0.337, 0.337, 0]
    assert (len(during.nodes), len(after.nodes)) == (0, 1)
    assert all("peakWindow" in stay.message for stay in during.stays.values())


@pytest.mark.parametrize(("blocked", "emptied", "asked"), [("", ("n1",), "a"), ("a", ("n2",), "abcdefghi")])
def test_only_the_surges_of_the_answer_are_checked_unless_one_is_blocked(blocked, emptied, asked):
    seen = set()

    def obstacle(pod):
        seen.add(pod.labels["app"])
        return "its quota is full" if pod.labels["app"] == blocked else None

    labels = {app: {"app": app, TEMPLATE_HASH: "1"} for app in "abcdefghi"}
    templates = (PodTemplate(controller_uid=f"uid-{app}-rs", labels=own, probed=True) for app, own in labels.items())
    cluster = cluster_of(
        {"n1": "a", "n2": "b c", "n3": "d e f", "n4": "g h i"},
        pods={app: {"labels": own} for app, own in labels.items()},
        templates={one.controller_uid: one for one in templates},
    )
    context = context_of(cluster, consolidation={"margin": 0}, eviction={"surge": {"enabled": True}})
    question = ConsolidationInput(context=replace(context, surge_obstacle=obstacle), time_limit=20, most_nodes=1)

    answer = find_checking_surges_last(question, search)

    assert (tuple(answer.names), seen) == (emptied, set(asked))
