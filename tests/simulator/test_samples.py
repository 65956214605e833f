"""The samples of a simulated scrape."""

import numpy as np

from simulator.samples import RunningPod, Samples, ScrapeTargets


def test_pods_without_an_app_give_no_series_with_an_empty_workload():
    targets = ScrapeTargets(["n1"], [RunningPod("shop/web-1", "web", "n1"), RunningPod("shop/logs-1", "", "n1")])

    found = targets.by_workload("cpu", Samples(targets.names, np.array([2.0, 0.0])))

    assert dict(found["cpu.workload"]) == {"shop/web": 2.0, "shop/unlabelled": 0.0}
