"""The alerts on errors fire at a process's first error, and end when no more follow."""

from pathlib import Path

import pytest
import yaml

from tests.manifests import FILES, documents
from tests.promtool import run_promtool

RULES = yaml.safe_load((Path(__file__).parents[2] / "deploy/chart/files/monitoring/prometheus-rule.yaml").read_text())


@pytest.mark.promtool
@pytest.mark.parametrize(
    ("alert", "series"),
    [
        ("BayplanCycleFails", 'bayplan_descheduler_cycles_total{result="failed"}'),
        ("BayplanTaskCrashes", 'bayplan_extender_task_crashes_total{task="poll"}'),
        ("BayplanTaskCrashes", 'bayplan_descheduler_task_crashes_total{task="plans"}'),
        ("BayplanTaskCrashes", 'bayplan_webhook_task_crashes_total{task="gates"}'),
        ("BayplanExtenderFailsOpen", 'bayplan_extender_failed_open_total{verb="filter"}'),
        ("BayplanSolverRejected", 'bayplan_descheduler_plan_rejected_total{solver="bayplan"}'),
        ("BayplanWebhookFailsOpen", 'bayplan_webhook_evictions_total{reason="blind"}'),
        ("BayplanDrainLeftGap", 'bayplan_descheduler_drain_gap_seconds_total{outcome="deadline"}'),
    ],
)
def test_the_first_error_fires_the_alert(alert, series, tmp_path):
    check_alert(alert, {"series": series, "values": "_x5 1+0x80"}, tmp_path)


@pytest.mark.promtool
@pytest.mark.parametrize(
    ("alert", "series", "values"),
    [
        ("BayplanWebhookDown", "bayplan_webhook_ready", "_x5 0x5 1x80"),
        ("BayplanWebhookDown", "bayplan_webhook_ready", "1x3 stale _x5 1x80"),
        (
            "BayplanWebhookCertificateExpires",
            "bayplan_webhook_certificate_expiry_timestamp_seconds",
            "_x5 9e4x5 9e6x80",
        ),
    ],
)
def test_the_webhooks_state_fires_the_alert(alert, series, values, tmp_path):
    check_alert(alert, {"series": series, "values": values}, tmp_path)


@pytest.mark.promtool
@pytest.mark.parametrize(
    ("alert", "series", "values"),
    [
        ("BayplanSignalsMissing", 'descheduler_signal_objects{signal="cpu.node",state="stale"}', "0x5 3x5 0x80"),
        ("BayplanPolicyRejected", 'descheduler_policy_changes{result="refused"}', "0x4 1x80"),
        ("BayplanEvictionUnknown", 'descheduler_records{state="Unknown"}', "0x5 1x5 0x80"),
        ("BayplanWebhookDown", 'webhook_ready{container="steering"}', "1x3 stale _x5 1x80"),
    ],
)
def test_the_layout_webhook_alerts_without_an_extender_and_beside_drains(alert, series, values, tmp_path):
    steps = documents(FILES / "components/steering-alerts/patch.yaml")[0]
    by_path = {step["path"]: step["value"] for step in steps}
    (expression,) = (by_path[path.replace("/alert", "/expr")] for path, value in by_path.items() if value == alert)
    healthy = ("bayplan_descheduler_leader", 'bayplan_webhook_ready{container="webhook"}')
    inputs = {f"bayplan_{series}": values} | dict.fromkeys(healthy, "1x90")

    check_condition(expression, [{"series": name, "values": one} for name, one in inputs.items()], tmp_path)


@pytest.mark.promtool
def test_a_stopped_namespace_fires_the_alert(tmp_path):
    series = {"series": "bayplan_descheduler_namespace_stopped", "values": "0x5 1x5 0x80"}

    check_alert("BayplanDeschedulerUnhealthy", series, tmp_path)


@pytest.mark.promtool
def test_overlapping_moves_fire_no_alert_but_a_stuck_or_unanswered_one_does(tmp_path):
    rule = next(rule for rule in RULES["spec"]["groups"][0]["rules"] if rule["alert"] == "BayplanEvictionUnknown")
    moving = {'bayplan_eviction_records{state="Intent"}': "2x90", "bayplan_descheduler_detached_pods": "2x90"}
    ended = 'bayplan_descheduler_surges_total{outcome="done"}'
    unanswered = {ended: "0+1x90", 'bayplan_eviction_records{state="Unknown"}': "0x5 1x5 0x80"}
    no_move_ends = {ended: "5x30 6+1x60", 'bayplan_eviction_records{state="Intent"}': "0x4 2x85"}

    for case in (unanswered, no_move_ends):
        series = [{"series": name, "values": values} for name, values in (moving | case).items()]
        check_condition(rule["expr"], series, tmp_path)


def check_alert(alert, series, tmp_path):
    rule = next(one for one in RULES["spec"]["groups"][0]["rules"] if one["alert"] == alert)
    check_condition(rule["expr"], [series], tmp_path)


def check_condition(expression, series, tmp_path):
    """Check that an alert's condition holds after 6 minutes, but neither after 2 nor after 80."""
    firing = {"2m": [], "6m": [{"labels": "{}", "value": 1}], "80m": []}
    checks = [{"expr": f"count({expression})", "eval_time": at, "exp_samples": firing[at]} for at in firing]
    test = {"interval": "1m", "input_series": series, "promql_expr_test": checks}
    (tmp_path / "test.yaml").write_text(yaml.safe_dump({"tests": [test]}))

    assert run_promtool("test", "rules", "test.yaml", folder=tmp_path) == ""
