"""Default settings adapt to the scrape interval; other values stay."""

import pytest

from bayplan.policy.command import load_preset, preset_text
from policies.model.loading import load
from policies.model.policy import adaptive_queries, rate_window, scrape_interval, with_rate_windows


@pytest.mark.parametrize(
    ("between", "window"),
    [(1.0, 60), (10.0, 60), (15.0, 60), (17.0, 60), (20.0, 120), (30.0, 120), (56.0, 240), (60.0, 240), (65.0, 240)],
)
def test_a_rate_looks_back_over_four_samples_and_at_least_a_minute(between: float, window: float) -> None:
    assert rate_window(between) == window


def test_a_lost_sample_does_not_change_the_interval() -> None:
    assert scrape_interval([0, 15, 15, 45, 60, 75, 90]) == 15
    assert scrape_interval([7.0]) is None


@pytest.mark.parametrize(
    ("moments", "interval"),
    [
        ([0, 570], None),
        ([0, 570, 585], None),
        ([0, 15, 585], None),
        ([0, 570, 585, 600], 15),
        ([0, 200, 400, 600, 615], None),
        ([0, 200, 400, 600, 615, 630], 15),
        ([0, 15, 30, 300, 600], 15),
        ([0, 60, 67, 127, 187], 60),
        ([0, 300, 600], 300),
    ],
)
def test_outages_and_restarts_are_not_taken_for_the_interval(moments, interval):
    assert scrape_interval(moments) == interval


def test_a_preset_follows_scrapes_that_come_once_a_minute() -> None:
    policy = load_preset("recommended-v2").policy
    windows = dict.fromkeys(adaptive_queries(policy), 240.0) | {"cpu.pod": 60.0}

    found = with_rate_windows(policy, windows)

    assert "[4m]" in found.signals.queries("cpu")["node"]
    assert "[1m]" in found.signals.queries("cpu")["pod"]
    assert {one.rate_window for one in found.signals.resources.values()} == {240.0}
    assert (found.signals.stale_after, found.buoyancy.deschedule_after) == (240.0, 360.0)


def test_usual_scrapes_change_nothing() -> None:
    policy = load_preset("recommended-v2").policy

    assert with_rate_windows(policy, dict.fromkeys(adaptive_queries(policy), 60.0)) is policy
    assert "[1m]" in policy.signals.queries("cpu")["node"]


SAID = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals:
  staleAfter: 90s
  resources:
    fixed: {node: "rate(a[1m])", pod: "rate(b[$rateWindow])", rateWindow: 30s}
    open: {node: "rate(c[$rateWindow])"}
buoyancy: {descheduleAfter: 5m}
"""


def test_what_a_policy_says_itself_stays() -> None:
    policy = load(SAID, file="policy.yaml").policy

    found = with_rate_windows(policy, {"open.node": 240.0})

    assert adaptive_queries(policy).keys() == {"open.node"}
    assert found.signals.queries("fixed") == {"node": "rate(a[1m])", "pod": "rate(b[30s])"}
    assert found.signals.resources["fixed"] == policy.signals.resources["fixed"]
    assert (found.signals.stale_after, found.buoyancy.deschedule_after) == (90.0, 300.0)


@pytest.mark.parametrize(
    ("pinned", "expected"),
    [("staleAfter", (60, 240, 360)), ("rateWindow", (60, 60, 180)), ("descheduleAfter", (240, 240, 180))],
)
def test_a_pinned_default_does_not_follow_the_scrapes(pinned: str, expected: tuple[int, ...]) -> None:
    text = preset_text("recommended-v2").replace("  minCoverage:", f"  pinned: [{pinned}]\n  minCoverage:")
    policy = load(text, file="policy.yaml").policy

    found = with_rate_windows(policy, dict.fromkeys(adaptive_queries(policy), 240.0))

    signals = found.signals
    assert (signals.stale_after, signals.resources["cpu"].rate_window, found.buoyancy.deschedule_after) == expected


def test_a_check_names_the_lines_whose_window_is_fixed() -> None:
    warnings = load(SAID, file="policy.yaml").warnings

    (found,) = (one for one in warnings if "[$rateWindow]" in one.message)
    assert (found.line, found.path) == (7, "signals.resources.fixed.node")


@pytest.mark.parametrize(
    "signals",
    [
        "{source: kubelet}",
        "{source: none}",
        "{pinned: [rateWindow]}",
        "{resources: {cpu: {pressure: off, full: 0.85}, io: off}}",
    ],
)
def test_windows_that_were_measured_for_another_policy_are_ignored(signals: str) -> None:
    policy = load(f"{{preset: recommended-v2, signals: {signals}}}", file="policy.yaml").policy

    assert with_rate_windows(policy, {"cpu.pressure": 240.0, "io.node": 240.0, "slo/gone": 240.0}) is policy
