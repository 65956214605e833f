"""The alerts on errors fire at a process's first error, and end when no more follow."""

from pathlib import Path

import pytest
import yaml

from policies.values.evictions import RecordState, Verification
from policies.values.surges import Surge, SurgePhase
from sources.prometheus.open_moves_metric import oldest_open_move
from tests.manifests import FILES, documents
from tests.policies.eviction_records import make_record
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


def move(began, ended, *, phase=SurgePhase.DETACHED, slow_start=None, ready=None):
    """Return the minutes in which a surge is open, and its record. All times are minutes."""
    record = make_record(
        state=RecordState.INTENT,
        surge=Surge(phase=phase, started_at=60.0 * began),
        verification=Verification(ready_at=ready and 60.0 * ready),
    )
    return range(began, ended), record.noting(start_seconds=slow_start and 60.0 * slow_start)


OVERLAPPING = [move(began, began + 8) for began in range(0, 180, 5)]
UNANSWERED = range(10, 200), make_record(state=RecordState.UNKNOWN, at=600.0)


@pytest.mark.promtool
@pytest.mark.parametrize(
    ("moves", "firing"),
    [
        pytest.param([], (), id="overlapping"),
        pytest.param([move(10, 100)], range(50, 100), id="stuck"),
        pytest.param([UNANSWERED], range(50, 200), id="unanswered"),
        pytest.param(
            [move(10, 130, slow_start=150), move(130, 134, phase=SurgePhase.LANDED, slow_start=150, ready=130)],
            (),
            id="slow starter",
        ),
        pytest.param(
            [move(10, 128, slow_start=110), (range(128, 131), move(10, 131, phase=SurgePhase.GIVING_BACK)[1])],
            (),
            id="slow starter that is rolled back",
        ),
        pytest.param([move(10, 200, slow_start=60)], range(110, 200), id="slow starter that never ends"),
        pytest.param(
            [move(10, 200, phase=SurgePhase.GIVING_BACK, slow_start=180)], range(50, 200), id="stuck rollback"
        ),
        pytest.param(
            [move(10, 200, phase=SurgePhase.LANDED, slow_start=180, ready=10)], range(50, 200), id="stuck once Ready"
        ),
    ],
)
def test_only_a_stuck_move_fires_the_alert_while_others_keep_ending(moves, firing, tmp_path):
    gauges = [
        oldest_open_move(record for minutes, record in (*OVERLAPPING, *moves) if minute in minutes)
        for minute in range(180)
    ]
    series = {"series": gauges[0].name, "values": " ".join(str(gauge.samples[0].value) for gauge in gauges)}
    checks = [
        {
            "expr": 'count(ALERTS{alertname="BayplanEvictionUnknown",alertstate="firing"})',
            "eval_time": f"{minute}m",
            "exp_samples": [{"labels": "{}", "value": 1}] if minute in firing else [],
        }
        for minute in range(0, 180, 10)
    ]
    test = {"interval": "1m", "input_series": [series], "promql_expr_test": checks}
    (tmp_path / "rules.yaml").write_text(yaml.safe_dump(RULES["spec"]))
    (tmp_path / "test.yaml").write_text(yaml.safe_dump({"rule_files": ["rules.yaml"], "tests": [test]}))

    assert run_promtool("test", "rules", "test.yaml", folder=tmp_path) == ""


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
