"""The commands under a policy without signals: they work, and miss neither an extender nor Prometheus."""

import json
import re
import threading
from contextlib import nullcontext
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from tests.bayplan.explain.commands import Api
from tests.bayplan.fake_installation import FakeInstallation
from tests.descheduler.cycle.stuck_pods import add, alone, crash, fail

POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals: {source: none}
rules:
  tooManyRestarts: {threshold: 5}
  failedPods: {olderThan: 1m}
  old-in-dev: {type: podLifetime, olderThan: 1d, scope: {namespaces: {include: [dev]}}}
"""


@pytest.fixture
def bayplan(tmp_path, monkeypatch):
    """Serve a cluster in which `web-0` crashes and `dead-0` has failed, and return a function that runs a command."""
    site, api = alone({}), Api()
    add(site, "web", "n1", "n2", "n3")
    crash(site, "web-0")
    fail(site, "dead-0")
    api.server, api.answers["configmaps"] = site.server, {"data": {"policy.yaml": POLICY}}
    api.answers["deschedulerreports"] = {}
    del api.answers["services"]
    monkeypatch.chdir(tmp_path)
    for module in ("explain.command", "trials.record"):
        monkeypatch.setattr(f"bayplan.{module}.cluster_connection", lambda _: nullcontext(api))
    for module in ("commands", "record"):
        monkeypatch.setattr(f"bayplan.trials.{module}.stop_on_signals", threading.Event)
    monkeypatch.setattr("bayplan.trials.commands.set_up_logging", lambda *_: None)
    Path("policy.yaml").write_text(POLICY)

    def run(line):
        result = CliRunner().invoke(main, line.split(), catch_exceptions=False)
        assert (result.exit_code, re.sub("using the installed policy.*\n", "", result.stderr)) == (0, "")
        return result.stdout

    return run


def test_explain_says_of_each_rule_whether_it_applies(bayplan):
    text = bayplan("explain pod default/web-0 -o wide")

    assert "wants it restarted (rule tooManyRestarts, candidate 1): 7 restarts" in text
    assert "failedPods does not apply: the pod has not failed" in text
    assert "old-in-dev does not apply: out of the rule's scope (scope.namespaces)" in text
    assert text.startswith("pod default/web-0 on n1: it may be restarted")
    assert not any(word in text for word in ("extender", "signal", "Prometheus"))


@pytest.mark.slow
def test_a_recording_replays_restarts_and_clean_ups(bayplan):
    bayplan("record r.jsonl --past 15s")

    (run,) = json.loads(bayplan("replay r.jsonl --policy policy.yaml --enforce -o json"))["runs"]

    assert [(one["pod"], one["rule"]) for one in run["evictions"]] == [
        ("default/web-0", "tooManyRestarts"),
        ("default/dead-0", "failedPods"),
    ]
    assert (run["totals"]["evictions"], run["totals"]["observedEvictions"]) == (2, 0)


def test_doctor_names_a_rule_that_covers_no_pod():
    typo = {"scope": {"namespaces": {"include": ["defualt"]}}}

    report = FakeInstallation(rules={"failedPods": typo, "nodeTaints": {}}).report("eviction")

    assert "the rule failedPods covers no pod: its scope.namespaces excludes 3 pods" in report
    assert "nodeTaints" not in report
