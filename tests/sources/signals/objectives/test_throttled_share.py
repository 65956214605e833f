"""How much of a pod's wait its CPU limit can have caused."""

import pytest

from tests.sources.signals.stored_histograms import scraped

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
PERIODS = "container_cpu_cfs_throttled_periods_total"


def test_each_cgroup_of_the_pods_in_question_counts_once(store):
    store.series(PERIODS, scraped("db-0"), per_second=1)
    for job in ("kubelet", "cadvisor"):
        store.series(PERIODS, scraped("db-0") | {"container": "main", "job": job}, per_second=0.5)
    store.series(PERIODS, scraped("db-1"), per_second=0)
    store.series(PERIODS, scraped("other"), per_second=1)

    found = store.pod_pressure(limited={"shop/db-0", "shop/db-1", "shop/no-series"})

    assert found.throttled == pytest.approx({"shop/db-0": 0.15, "shop/db-1": 0.0})


def test_nothing_is_asked_without_such_a_pod(store):
    store.pod_pressure(limited=())

    assert store.source.titles == [None]
