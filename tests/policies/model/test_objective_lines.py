"""What people write as an objective, and what is made of it."""

import numpy as np
import pytest
import yaml

from policies.buoyancy.contention import Trigger
from policies.model.document import PolicyErrors
from policies.model.loading import load
from policies.model.objectives import parse_objective
from policies.objectives.latency_objectives import find_objectives
from policies.objectives.slack import IndicatorSamples, SoftLimit, evaluate_soft_limit
from policies.values.pods import LATENCY
from tests.builders import NOW, make_cluster, make_pod, make_workload
from tests.latency_objectives import LINE, policy_with
from tests.recordings import SLO

ISTIO = "histogram_quantile(0.99, rate(istio_request_duration_milliseconds_bucket[$rateWindow]))"


@pytest.mark.parametrize(
    "line", ["p99<250ms", " P99 ≤ 250 MS\n", "p99: .25s", "'p(99) =< 0.25 seconds'", "99% under 250ms", "p99 250ms"]
)
def test_spellings(line):
    assert str(parse_objective(line)) == LINE


@pytest.mark.parametrize(
    "line",
    [
        "",
        "250ms",
        "p99250ms",
        "p99 < 250",
        "p99 < 250m",
        "p99 > 1s",
        "p97 < 1s",
        "p99 < 0ms",
        f"{LINE}) or up",
        "9" * 999,
    ],
)
def test_what_is_no_objective(line):
    with pytest.raises(ValueError, match=r"^expected .*, got .{2,62}$"):
        parse_objective(line)


def test_a_histogram_needs_a_unit_that_its_name_does_not_tell():
    with pytest.raises(PolicyErrors, match="expected s, ms or us"):
        policy_with(objectives={"histograms": {"rpc": {"metric": "rpc_time_bucket"}}})


@pytest.mark.parametrize(
    ("in_policy", "on_workload", "seconds"),
    [({}, {}, 2), ({}, {LATENCY: "p99 < 3s"}, 3), ({"default/web": "p99 < 4s"}, {LATENCY: "?"}, 4)],
)
def test_the_policy_comes_first_then_the_workload_then_the_newest_pod(in_policy, on_workload, seconds):
    pods = [make_pod(f"web-{at}", created_at=NOW + at, annotations={LATENCY: f"p99 < {at}s"}) for at in (2, 1)]
    cluster = make_cluster([], pods, [make_workload(annotations=on_workload)])

    (found,) = find_objectives(cluster, policy_with(objectives={"latency": in_policy})).values()

    assert (found.latency.at_most, len(found.pods), found.problem) == (seconds, 2, "")


@pytest.mark.parametrize(
    ("indicator", "at_most", "warned"),
    [
        (ISTIO, "250ms", True),
        (ISTIO.replace("milli", "") + " * 1000", "250ms", True),
        (ISTIO.replace("milli", "") + " * 2", "250ms", False),
        ("rate(latency_ms_bucket[5m]) / rate(latency_ms_count[5m])", "250ms", False),
        (ISTIO, 250, False),
        (f"{ISTIO} / 1000", "250ms", False),
        (ISTIO.replace("milli", ""), "250ms", False),
        ("rate(response_latency_ms_sum[5m]) / rate(response_latency_ms_count[5m])", "0.25s", True),
    ],
)
def test_a_duration_against_milliseconds_gets_a_warning(indicator, at_most, warned):
    text = yaml.safe_dump({"preset": "recommended-v2", "slos": [SLO | {"indicator": indicator, "atMost": at_most}]})

    assert any(one.message.endswith("write 250") for one in load(text, file="p.yaml").warnings) == warned


@pytest.mark.parametrize(
    ("preset", "indicator", "seconds"),
    [
        ("paper", ISTIO, None),
        ("recommended-v2", ISTIO, 60),
        ("recommended-v2", "p99", 60),
        ("recommended-v2", 'p99{path="[9m]"}', 60),
        ("recommended-v2", "pod:latency:p99_rate5m", 300),
        ("recommended-v2", "max_over_time(rate(a[5m])[15m:1m])", 1200),
    ],
)
def test_the_history_holds_two_windows_of_an_slo(preset, indicator, seconds):
    policy = policy_with(preset=preset, slos=[SLO | {"indicator": indicator}])

    assert policy.evidence_range(policy.slos[0]) == seconds
    assert policy.history_span > (seconds or 0)


@pytest.mark.parametrize(
    ("samples", "evicted_at", "lasts"),
    [
        ("....XXXX", 0, False),
        ("..XXXX..", 0, False),
        ("...XXXXX", 0, True),
        ("XXXXXXXX", 60, False),
        ("X......XXX", 0, False),
    ],
)
def test_a_miss_lasts_only_in_two_windows(samples, evicted_at, lasts):
    given = IndicatorSamples(
        values=np.array([[9.0 if one == "X" else 0.1 for one in samples]]),
        times=15.0 * np.arange(len(samples)),
        step=15,
        since=np.zeros(1),
        judged_from=np.array([evicted_at]),
        ranges=60,
    )
    limit = SoftLimit(
        objective=1, more_is_better=False, window=60, trigger=Trigger(below=0, clear_above=0.05, needed=3)
    )

    assert evaluate_soft_limit(given, limit).trouble.tolist() == [lasts]


def test_a_document_pasted_into_the_annotation_is_not_searched():
    with pytest.raises(ValueError, match=r"got 240,000 characters$"):
        parse_objective("a://" * 60_000)
