"""The commands that ask a cluster go by its installed policy, and by what its services measured."""

import json
from pathlib import Path
from unittest import mock

import pytest

from bayplan.exits import Exit
from policies.model.loading import load, load_preset
from policies.model.removed import describe_removed_preset
from policies.values.evictions import RecordState
from sources.kube.custom_resources import encode_record
from sources.prometheus.client import PrometheusSource
from sources.prometheus.responses import SourceUnreachable
from sources.snapshots.reading import read_snapshot
from tests.bayplan.cluster.quick_start import LOADS, OWN, PROPOSAL, QUICK_START, answer, bayplan, standing
from tests.builders import NOW
from tests.policies.rules.worlds import make_record
from tests.raw import raw_dump, raw_node, raw_object, raw_server, raw_workload
from tests.sources.http_fake import Reply
from tests.stored import running

UNMEASURED = "preset: recommended-v2\nsignals: {source: none}\n"
ANNOUNCED = "using the installed policy (ConfigMap bayplan-system/bayplan-policy"


def test_a_live_plan_goes_by_the_installed_policy_and_the_extenders_load(site):
    site.run_services(QUICK_START.replace("1s}", "1s, consolidation: {margin: 17%}}"))

    result = bayplan("plan solve --live --consolidate -o json")

    found = json.loads(result.stdout)["consolidation"]
    assert (found["margin"], found["basis"]) == (0.17, "load")
    assert ANNOUNCED in result.stderr
    assert "the load that Bayplan's services measured" in result.stderr


def test_a_snapshot_has_the_extenders_scores_and_shares_a_nodes_use_among_its_pods(site):
    site.run_services(QUICK_START)

    bayplan("snapshot save saved.json")

    saved = read_snapshot(Path("saved.json"))
    use = {pod.name: saved.use["cpu"][uid] for uid, pod in saved.cluster.pods.items() if pod.node == "n1"}
    assert saved.standings == {name: standing(name) for name in LOADS}
    assert use["api-0"] == 2.6
    assert sum(use.values()) == pytest.approx(saved.cluster.nodes["n1"].allocatable["cpu"] / 1000)


@pytest.mark.slow
def test_the_installed_prometheus_is_asked_through_the_api_server_without_local_files(site):
    text = Path("policy.yaml").read_text().replace("timeout: 5s}", "bearerTokenFile: /no/such/token}")
    site.install(text)
    bayplan("snapshot save direct.json")
    assert bayplan("policy check --live").stdout.startswith("ConfigMap bayplan-system/bayplan-policy is valid")

    site.install(text.replace(load(text, file="p").policy.signals.prometheus.url, "http://metrics.invalid:9090"))
    site.answers |= {"/proxy/api/v1/": Reply(status=503), "/services/metrics": Reply()}

    assert "warning: load is not measured" in bayplan("snapshot save proxied.json").stderr
    assert any("/services/http:metrics:9090/proxy/api/v1/query" in path for path in site.paths)
    assert read_snapshot(Path("direct.json")).standings["n1"].scores == {"cpu": pytest.approx(1.4)}


def test_an_installed_policy_starts_no_program_here(site):
    site.install(f"{UNMEASURED}plan: {{solver: command, command: [touch, started], timeLimit: 1s}}")

    assert "plan.command is run only" in bayplan("plan solve --live --solver command", Exit.USAGE).stderr
    assert not Path("started").exists()


@pytest.mark.parametrize(
    ("reply", "said"),
    [
        (Reply(status=404), f"using the preset recommended-v2, because no policy is installed in {OWN}\n"),
        (Reply(status=403), "warning: using the preset recommended-v2, because an installed policy cannot be read"),
        (
            Reply(body={"data": {"policy.yaml": "preset: no"}}),
            "warning: using the preset recommended-v2, because the inst",
        ),
    ],
)
def test_without_a_usable_installed_policy_the_default_preset_serves(site, reply, said):
    site.answers["configmaps/bayplan-policy"] = reply

    warned = bayplan("snapshot save saved.json").stderr

    assert warned.startswith(said)
    assert not [path for path in site.paths if "/services/" in path]  # the preset's Prometheus is not looked for


@pytest.mark.slow
@pytest.mark.parametrize("line", ["snapshot save saved.json", "plan solve --live --time-limit 1s", "assess"])
def test_an_installation_in_another_namespace_is_named(site, line):
    site.server.put(raw_object("v1", "ServiceAccount", "bayplan-descheduler", namespace="ops"))

    result = bayplan(line)

    assert f"no policy is installed in {OWN}; Bayplan is in ops: add --namespace ops" in result.stderr
    assert ("helm" in result.stdout, "bayplan assess -n ops" in result.stdout) == (False, line == "assess")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "reply"),
    [
        ("assess --policy paper", None),
        ("assess", Reply(status=403)),
        ("assess", Reply(body={"data": {"policy.yaml": "preset: no"}})),
    ],
)
def test_assess_never_advises_installing_over_an_installation(site, line, reply):
    site.server.put(raw_object("v1", "ServiceAccount", "bayplan-descheduler", namespace=OWN))
    site.answers["configmaps/bayplan-policy"] = reply

    assert answer(line)["next"] == ["bayplan status"]


@pytest.mark.slow
def test_values_for_an_installation_come_with_an_upgrade_and_a_warning(site):
    site.install(UNMEASURED)

    result = bayplan("assess --write-values values.yaml --registry r.example")

    assert "To switch to these values:\n  helm upgrade bayplan " in result.stdout
    assert "none of the installation's own settings" in result.stderr


@pytest.mark.usefixtures("site")
def test_assess_warns_if_it_proposes_another_policy_than_it_judged_by():
    assert "is for the preset paper, but --write-values writes" in bayplan("assess --policy paper").stderr


def test_assess_looks_for_an_installation_silently_and_by_reading_alone(site):
    site.answers["/coordination.k8s.io/v1/leases"] = Reply(status=403)

    assert bayplan("assess").stderr == ""
    assert {call.method for call in site.server.calls} == {"GET"}


def test_an_installed_policy_that_measures_nothing_names_no_local_file_either(site):
    url = load(Path("policy.yaml").read_text(), file="p").policy.signals.prometheus.url
    settings = {"url": url, "bearerTokenFile": "/no/such/token", "caFile": "/no/such/ca"}
    site.install(
        json.dumps({"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "signals": {"prometheus": settings}})
    )

    with mock.patch("sources.signals.factory.PrometheusSource", wraps=PrometheusSource) as source:
        assert ANNOUNCED in bayplan("snapshot save saved.json").stderr

    (used,) = source.call_args.args
    assert (used.bearer_token_file, used.ca_file) == (None, None)


@pytest.mark.parametrize(
    "line",
    [
        "plan solve snapshot-119573ae.json --consolidate --time-limit 1s --policy",
        "snapshot save saved.json --policy",
        "explain node n1 -o wide --policy",
        "assess -o json --policy",
        "policy check",
        pytest.param("descheduler run --once --policy", marks=pytest.mark.expects_blind("no route")),
    ],
)
@pytest.mark.usefixtures("site")
def test_a_presets_name_serves_as_a_policy(line, monkeypatch):
    def refuse(*_, **__):
        raise SourceUnreachable("no route")

    for method in ("instant", "range"):  # each preset names a Prometheus that is not this test's
        monkeypatch.setattr(PrometheusSource, method, refuse)

    result = running.run(f"{line} paper")

    assert result.exit_code == (Exit.NO_SIGNALS if line.startswith("descheduler") else Exit.OK), result.output
    assert line.startswith(("plan", "snapshot", "descheduler")) or load_preset("paper").hash in result.stdout


@pytest.mark.parametrize("line", ["explain node n1", "descheduler run --once"])
@pytest.mark.usefixtures("site")
def test_a_removed_preset_is_answered_with_its_remedy(line):
    assert describe_removed_preset("cautious") in bayplan(f"{line} --policy cautious", Exit.USAGE).stderr


def test_a_mistyped_preset_is_answered_with_the_presets():
    assert "paper, recommended-v2" in running.run("plan solve --policy recomended").stderr


@pytest.mark.slow
def test_explain_takes_the_rules_for_load_from_the_services(site):
    site.opt_in("api")
    site.run_services(QUICK_START)

    proposed, other = (bayplan(f"explain pod default/{name}").stdout for name in ("api-0", "web-0"))
    found = answer("explain pod default/api-0")

    assert "wants it moved (rule expectedOverload, in the descheduler's last cycle): hot" in proposed
    assert "cannot be checked from here: its node is at cpu 138%" in other
    assert "not measured" not in proposed + other
    assert (found["eviction"]["verdict"], found["load"]["cpu"]) == ("evictable", 1.38)
    assert found["judgedBy"]["origin"] == "installed"
    assert answer("explain node n1")["pods"][0]["rules"] == found["eviction"]["rules"]


@pytest.mark.slow
@pytest.mark.parametrize("trouble_lasts", [True, False])
def test_explain_names_an_observed_move_while_the_limit_of_its_node_hides_the_pod(site, trouble_lasts):
    rule, policy_hash = "expectedOverload", load(QUICK_START, file="policy.yaml").hash
    held = {"decision": "refused", "rule": rule, "node": "n1", "rail": "limits", "message": "1 used"}
    site.run_services(QUICK_START, lastRun={"policyHash": policy_hash, "decisions": [held] * trouble_lasts})
    record = make_record("api-0", rule=rule, reason="hot", state=RecordState.OBSERVED, policy_hash=policy_hash)
    site.server.put(encode_record(record, OWN))

    observed, other = (bayplan(f"explain pod default/{name}").stdout for name in ("api-0", "web-0"))

    assert (f"wants it moved (rule {rule}, in an earlier cycle; the problem lasts): hot" in observed) is trouble_lasts
    assert f"wants it moved (rule {rule}" not in other


@pytest.mark.slow
@pytest.mark.parametrize("report", [{"staleAt": "2020-01-01T00:00:00Z"}, {"lastRun": {"decisions": [PROPOSAL]}}])
def test_explain_does_not_take_an_old_cycle_or_another_policys_for_the_present(site, report):
    site.run_services(QUICK_START, **report)

    text = bayplan("explain pod default/api-0").stdout

    assert ("wants it moved" in text, "its node is at cpu 138%" in text) == (False, True)


@pytest.mark.slow
def test_assess_agrees_with_status_and_explain(site):
    site.opt_in("api")
    site.server.put(*raw_workload("kept", nodes=("n2", "n3"), namespace="elsewhere"))
    site.run_services(QUICK_START.replace("scope: {", "scope: {namespaces: {include: [default]}, "))

    found, text = answer("assess"), bayplan("assess").stdout

    hot = [row["node"] for row in answer("status")["load"]["hot"]]
    assert [one["node"] for one in found["hotNow"]] == [one["node"] for one in found["overloaded"]] == hot == ["n1"]
    held = {name: one["rail"] for one in found["mobility"]["holds"] for name in one["names"]}
    assert ("default/api-0" in held, held["elsewhere/kept-0"]) == (False, "scope")
    assert answer("explain pod elsewhere/kept-0")["eviction"]["rails"][0]["rail"] == "scope"
    for words in ("1 node is overloaded now", "default/api uses 2.6 cores", "may move under the installed policy"):
        assert words in text
    assert found["next"] == ["bayplan status", "bayplan explain node n1"]


def test_policy_check_reports_the_extenders_results_for_the_kubelets(site):
    site.run_services(QUICK_START)
    assert answer("policy check --live")["live"]["queries"][0]["fresh"] == 3

    site.server.put(raw_node("unread"))
    assert "no fresh sample for 1 of 4 nodes (unread)" in bayplan("policy check --live", Exit.BAD_SIGNALS).stdout


@pytest.mark.usefixtures("site")
def test_policy_check_without_a_file_needs_an_installation():
    assert "a policy that is installed in bayplan-system" in bayplan("policy check --live", Exit.USAGE).stderr


@pytest.mark.usefixtures("site")
@pytest.mark.parametrize(("used", "emptied"), [("100m", 1), ("3960m", 0)])
def test_consolidation_counts_saved_metrics(monkeypatch, used, emptied):
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)
    metrics = [
        {"apiVersion": "metrics.k8s.io/v1beta1", "kind": "NodeMetrics", "metadata": {"name": name}}
        | {"usage": {"cpu": used, "memory": "1Gi"}}
        for name in LOADS
    ]
    objects = [*map(raw_node, LOADS), *raw_server("web", nodes=[*LOADS]), *metrics]
    Path("dump.json").write_text(json.dumps(raw_dump(objects)))

    found = answer("plan solve dump.json --consolidate --time-limit 1s")["consolidation"]

    assert (found["basis"], len(found["nodes"])) == ("load", emptied)
