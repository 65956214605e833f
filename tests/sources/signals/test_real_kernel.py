"""What the preset's queries and the kubelet's reader make of a real kernel's figures (`tests/cases/kernels/`)."""

import json
from contextlib import closing
from dataclasses import replace
from types import SimpleNamespace

import pytest
import yaml

from policies.rules.analysis import analyse_signals, with_pod_use
from policies.rules.load import saturated_nodes
from policies.values.resources import Resources, whole
from policies.values.signals import ResourceReadings
from sources.kubelet.client import Endpoint
from sources.kubelet.polling import KubeletPoller
from sources.kubelet.summary import decode_summary
from sources.signals.kubelet_reader import KubeletReader
from sources.signals.queries import all_queries, newest_queries
from sources.signals.reader import Inventory
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.buoyancy.histories import make_grid, make_history, make_times
from tests.policies.preset_queries import policy
from tests.policies.rules.worlds import checks, make_policy, steady
from tests.promtool import run_promtool
from tests.sources.kubelet.fake import POLICY
from tests.sources.signals.kernel_samples import FOLDER, NODE, SPAN, as_input

EXPECTED = yaml.safe_load((FOLDER / "expected.yaml").read_text())


def read(story):
    return json.loads((FOLDER / f"{story}.json").read_text())


@pytest.mark.promtool
@pytest.mark.parametrize("story", EXPECTED)
def test_queries_of_recommended(story, tmp_path):
    recorded, queries = read(story), all_queries(policy("recommended-v2"))
    queries |= {f"newest {name}": text for name, text in newest_queries(policy("recommended-v2"), "cpu").items()}
    checks = [
        {
            "expr": f"count({low} <= max({queries[name]}) <= {high})",
            "eval_time": f"{SPAN}s",
            "exp_samples": [{"labels": "{}", "value": 1}],
        }
        for name, (low, high) in EXPECTED[story]["queries"].items()
    ]
    series = [as_input(one, start=recorded["at"] - SPAN) for one in recorded["series"]]
    test = {"tests": [{"interval": "1s", "input_series": series, "promql_expr_test": checks}]}
    (tmp_path / "test.yaml").write_text(yaml.safe_dump(test))

    assert run_promtool("test", "rules", "test.yaml", folder=tmp_path) == ""


def read_kubelet(story):
    """Return the node's signals and its pods' CPU use and pressure, from a story's summaries."""
    recorded = read(story)
    summaries = [*map(decode_summary, recorded["summaries"])]
    answers = iter(summaries)
    kubelet = SimpleNamespace(summary=lambda _: (next(answers), 0.0), close=lambda: None)
    room = Resources({"cpu": 1000, "memory": whole(recorded["node"]["allocatable"]["memory"])})
    inventory = Inventory(nodes={NODE: make_node(NODE, allocatable=room)})
    poller = KubeletPoller(kubelet, lambda: {NODE: Endpoint(node=NODE, url="", cores=1)}, timeout=30)

    with closing(KubeletReader(POLICY, poller, lambda: inventory)) as reader:
        *_, latest = (reader.latest(summary.at) for summary in summaries)
        return latest, reader.pods("cpu", summaries[-1].at), reader.pod_pressure(summaries[-1].at, span=0)


def test_the_throttled_pod_explains_its_nodes_pressure():
    latest, use, waits = read_kubelet("throttled")
    names = [name.split("/") for name in use.objects]
    pods = [
        make_pod(name, namespace=space, node=NODE, limits=Resources({"cpu": 200} if "encoder" in name else {}))
        for space, name in names
    ]
    cpu = latest.resources["cpu"]
    node, pressure = (make_grid({NODE: steady(one.newest(NODE))}) for one in (cpu.node, cpu.pressure))
    history = make_history({"cpu": ResourceReadings(node=node, pressure=pressure)})
    cluster = make_cluster([make_node(NODE, allocatable=Resources({"cpu": 1000}))], pods)

    seen = analyse_signals(
        cluster, history, records=(), policy=make_policy("cpu", signal={"pressure": "q", "gate": 0.6})
    )

    assert checks(saturated_nodes.propose(with_pod_use(seen, {"cpu": use}))) == ["own-limit"]
    assert sorted(waits.use.values[:, -1]) == pytest.approx([0.28, 0.81], abs=0.05)
    measured = replace(seen, pod_pressure=replace(waits, times=make_times(1)))
    assert checks(saturated_nodes.propose(with_pod_use(measured, {"cpu": use}))) == ["own-limit"]


@pytest.mark.parametrize("story", EXPECTED)
def test_summaries_of_the_kubelet(story):
    latest, *_ = read_kubelet(story)

    for name, (low, high) in EXPECTED[story]["kubelet"].items():
        resource, field = name.split(".")
        assert low <= getattr(latest.resources[resource], field).newest(NODE) <= high, name
