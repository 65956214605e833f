"""The dashboard's queries on a real Prometheus, over what the services export."""

import json
from itertools import product
from types import SimpleNamespace

import pytest
import requests

from bayplan.cluster.period import period_in
from descheduler.reporting.metrics import Metrics
from extender.caches import CompiledPolicy, decode_report
from extender.gauges import Gauges
from extender.replica_state import ReplicaState
from policies.model.loading import load_preset
from policies.totals.wording import ESTIMATED
from policies.values.signals import Freshness
from policies.values.totals import Figure
from tests.backfilled import prometheus_with
from tests.builders import NOW
from tests.manifests import FILES
from tests.reported_totals import month, report_with

PANELS = json.loads((FILES / "monitoring/dashboard.json").read_text())["panels"]
REPORT = report_with(month(NOW))


def extender():
    memory = ReplicaState(CompiledPolicy.of(load_preset("recommended-v2").policy, digest="a", own_namespace="ours"))
    memory.reports.put(decode_report(REPORT))
    return Gauges(memory, SimpleNamespace(reloaded=0, rejected=0), clock=SimpleNamespace(now=lambda: NOW))


def leader():
    metrics = Metrics()
    metrics.totals.show(month(NOW), now=NOW)
    metrics.saw_signal("cpu.node", {Freshness.FRESH: 3}, 17.5)
    for one in (metrics.leader, metrics.records.labels("Accepted"), metrics.cycles.labels("done")):
        one.inc()
    metrics.refusals.labels("pdb", "buoyancy").inc()
    return metrics.registry


def former_leader():
    metrics = Metrics()
    metrics.totals.show(month(NOW, others=["outdated"]), now=NOW)
    metrics.show_state(None)
    return metrics.registry


LAYOUTS = {
    "everything twice": (extender, extender, leader, former_leader),
    "CronJob": (extender,),
    "no extender": (leader, former_leader),
    "nobody counts": (former_leader,),
}
TIMES = {name: 1_700_000_000 + 600 * at for at, name in enumerate(LAYOUTS)}  # further apart than Prometheus looks back


def scraped():
    for layout, services in LAYOUTS.items():
        for pod, service in enumerate(services):
            samples = [one for family in service().collect() for one in family.samples]
            for one, age in product(samples, (30, 0)):
                labels = ",".join(f'{name}="{value}"' for name, value in {**one.labels, "pod": pod}.items())
                yield f"{one.name}{{{labels}}} {float(one.value)} {TIMES[layout] - age}"


@pytest.fixture(scope="module")
def ask(tmp_path_factory):
    with prometheus_with(scraped(), tmp_path_factory.mktemp("dashboard")) as address, requests.Session() as session:
        session.trust_env = False

        def values(target, layout):
            query = {"query": target["expr"].replace("$since", "30d").replace("$__rate_interval", "1m")}
            answer = session.get(f"http://{address}/api/v1/query", params=query | {"time": TIMES[layout]}, timeout=30)
            found = (one["value"][1] for one in answer.json()["data"]["result"])
            return [None if one == "NaN" else float(one) for one in found]

        yield values


@pytest.mark.slow
@pytest.mark.promtool
@pytest.mark.parametrize("layout", LAYOUTS)
def test_every_figure_is_that_of_the_report_or_else_absent(ask, layout):
    for figure in Figure:
        (panel,) = (one for one in PANELS if f'figure="{figure}"' in one["targets"][0]["expr"])
        for target, balance in zip(panel["targets"], period_in(REPORT, now=NOW).balances, strict=True):
            amount = balance.figures[figure]
            expected = [amount and amount / (3600 if figure in ESTIMATED else 1)]
            assert ask(target, layout) == ([] if layout == "nobody counts" else expected), figure


@pytest.mark.slow
@pytest.mark.promtool
def test_without_an_extender_only_its_own_panels_are_empty(ask):
    empty = [one for one in PANELS if not ask(one["targets"][0], "no extender") and "Drains:" not in one["title"]]

    assert [one["title"] for one in empty if "descheduler" in one["targets"][0]["expr"]] == []


def test_the_panels_fill_the_grid_without_overlap():
    boxes = [one["gridPos"] for one in PANELS]
    cells = [(box["y"] + y, box["x"] + x) for box in boxes for y, x in product(range(box["h"]), range(box["w"]))]

    assert sorted(cells) == [*product(range(len(cells) // 24), range(24))]
    assert len({one["id"] for one in PANELS}) == len(PANELS)
