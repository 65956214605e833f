"""Objectives from Prometheus, laid over the load of a source whose history is still growing."""

import random
from contextlib import closing
from dataclasses import replace
from functools import partial

import numpy as np
import pytest

from policies.rules.analysis import analyse_signals, undecided
from simulator.clock import ManualClock
from sources.prometheus.responses import SourceUnreachable
from sources.signals.combined import CombinedReader
from sources.signals.reader import HistoryScope
from tests.latency_objectives import LINE, ConstantIstio, annotated, inventory_for, policy_with
from tests.sources.kubelet.fake import Cgroup, FakeKubelet, FakeKubelets

SLO = {"name": "errors", "selector": {}, "indicator": "pod_errors", "atMost": 1}
POLICY = policy_with(signals={"source": "kubelet"}, slos=[SLO])
CLUSTER = annotated({"web": LINE, "db": "sensitive"})


class Site:
    """One node. `web` has a latency objective, and `db` is sensitive."""

    def __init__(self):
        self.kubelets = FakeKubelets(FakeKubelet("n1", {"web": Cgroup(), "db": Cgroup(waits=0.01)}))
        self.prometheus = ConstantIstio({"web": 50}, {"pod_errors": {"web": 2}})
        scope = HistoryScope(
            objective_evaluations=1, undecided=partial(undecided, cluster=CLUSTER, records=(), policy=POLICY)
        )
        inventory = partial(inventory_for, CLUSTER, POLICY, history=scope)
        load = self.kubelets.reader(inventory, POLICY)
        self.reader = CombinedReader(POLICY, load, self.prometheus, inventory, clock=ManualClock())

    def after(self, seconds):
        """Return the history after some seconds."""
        self.kubelets.run(seconds)
        return self.reader.history(self.kubelets.now, span=POLICY.history_span)

    def close(self):
        """End the reader's threads."""
        self.reader.close()


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_every_objective_has_a_column_for_each_time_of_the_load(seed):
    chance = random.Random(seed)
    with closing(Site()) as site:
        for _ in range(50):
            site.prometheus.latencies["web"] = chance.choice([50, 50, 400, np.nan])
            site.prometheus.error = SourceUnreachable("down") if chance.random() < 0.1 else None
            if chance.random() < 0.05:
                site.kubelets.now -= chance.choice([20, 300])  # the clock is set back

            history = site.after(chance.choice([1, 7, 15, 15, 15, 16, 45, 200]))
            analyse_signals(replace(CLUSTER, now=site.kubelets.now), history, records=(), policy=POLICY)

            tables = [*(grid.values for grid in history.slos.values()), *history.slo_ranges.values()]
            assert {table.shape[1] for table in tables} == {len(history.times)}


def test_a_latency_is_as_old_as_it_was_at_the_time_of_the_load():
    with closing(Site()) as site:
        site.after(15)
        history = site.after(67)  # 7 s past a multiple of the step

    (latency,) = (history.slos[name] for name in history.slo_ranges if "default/web" in history.slos[name].row)
    assert latency.ages[0, -1] == 7
