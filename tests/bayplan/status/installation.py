"""A healthy installation of the descheduler, and a way to run `bayplan status` on it."""

import json
from contextlib import nullcontext

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from sources.kube.decode.fields import rfc3339
from tests.bayplan.explain.commands import Api
from tests.builders import NOW

ALONE = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nsignals: {source: none}\n"
POD = {"spec": {"containers": [{"name": "descheduler"}]}}
CRON_JOB = {"metadata": {"name": "d"}, "spec": {"schedule": "*/5 * * * *", "jobTemplate": {"spec": {"template": POD}}}}
DEPLOYMENT = {"metadata": {"name": "d"}, "spec": {"replicas": 2, "template": POD}, "status": {"readyReplicas": 1}}
REPORT = {
    "state": "acting",
    "cause": "enforce: shop",
    "staleAt": rfc3339(NOW + 600),
    "lastRun": {"at": rfc3339(NOW - 20), "summary": "0 of 0 evictable"},
}


def listed(*items):
    return {"metadata": {}, "items": list(items)}


@pytest.fixture
def api(monkeypatch):
    """Serve a healthy installation of the descheduler alone, as a CronJob."""
    made = Api()
    made.answers |= {
        "/version": {},
        "cronjobs": listed(CRON_JOB),
        "configmaps": {"data": {"policy.yaml": ALONE + "rules: {nodeTaints: {}}"}},
        "deschedulerreports": {"status": REPORT},
    }
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    monkeypatch.setattr("bayplan.status.command.cluster_connection", lambda _: nullcontext(made))
    return made


def status(*options, code=0):
    result = CliRunner().invoke(main, ["status", *options], catch_exceptions=False)
    assert result.exit_code == code, result.output
    if "-ojson" in options:
        return json.loads(result.output)
    lines = result.output.splitlines()
    if not options and not code:
        assert_fits_one_screen(lines)
    return "\n".join(" ".join(line.split()) for line in lines)


def wide_status():
    return status("-owide")


def assert_fits_one_screen(lines):
    assert len(lines) <= 24
    assert [line for line in lines if len(line) > 100] == []
