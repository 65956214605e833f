"""`bayplan pause` and `resume`, and single runs that are paused, have a rejected policy or lack the CRDs."""

import json
import math

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.common import Exit
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from tests.released.running import INPUTS, Cluster
from tests.sources.http_fake import serve
from tests.sources.kube.connections import kubeconfig

OWN = "bayplan-system"


@pytest.fixture
def cluster(tmp_path):
    """A cluster with a hot node; `bayplan` runs a command there, `once` a single cycle under a changed policy."""
    with serve(Cluster()) as cluster:
        config, policy = str(kubeconfig(tmp_path, cluster.url)), tmp_path / "policy.yaml"
        text = (INPUTS / "policy.yaml").read_text().replace("http://127.0.0.1:PORT", cluster.url)

        def once(old="", new=""):
            policy.write_text(text.replace(old, new))
            return cluster.bayplan("descheduler", "run", "--once", "--policy", str(policy), "-o", "json")

        cluster.bayplan = lambda *words: CliRunner().invoke(main, [*words, "--kubeconfig", config])
        cluster.once = once
        yield cluster


def report(cluster):
    return cluster.server.find("deschedulerreports", "descheduler", OWN)["status"]


def test_pause_and_resume_can_be_repeated_and_the_first_pause_stays(cluster):
    cluster.once()

    first, second = cluster.bayplan("pause", "--reason", "etcd upgrade"), cluster.bayplan("pause", "--reason", "other")
    paused = json.loads(cluster.once().stdout)
    resumed, again = cluster.bayplan("resume"), cluster.bayplan("resume")

    assert [one.exit_code for one in (first, second, resumed, again)] == [0, 0, 0, 0]
    assert first.output.startswith("Evictions are paused by test at 20")
    assert first.output.endswith(": etcd upgrade\n")
    assert second.output == first.output.replace("are paused", "are already paused")
    assert (paused["state"], {one["rail"] for one in paused["decisions"]}) == ("paused", {"paused"})
    assert resumed.output.startswith("Evictions may resume; they were paused by test")
    assert again.output == f"There is no pause in {OWN}\n"
    assert json.loads(cluster.once().stdout)["state"] == "observing"


def test_a_pause_in_the_wrong_namespace_warns(cluster):
    assert "no descheduler has ever run in default" in cluster.bayplan("pause", "-n", "default").stderr


@pytest.mark.parametrize(("command", "method"), [("pause", "POST"), ("resume", "DELETE")])
def test_a_missing_right_is_an_error(cluster, command, method):
    cluster.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), method=method, path="*/leases*")

    result = cluster.bayplan(command)

    assert (result.exit_code, result.stdout) == (Exit.UNREACHABLE, "")


def test_a_run_with_a_rejected_policy_keeps_its_exit_code_and_says_so_in_the_report(cluster):
    cluster.once()

    result = cluster.once("mode: observe", "pasued: true")

    assert (result.exit_code, report(cluster)["state"]) == (Exit.BAD_POLICY, "policy-rejected")
    assert "pasued" in report(cluster)["cause"]
    assert cluster.server.find("leases", "bayplan-descheduler", OWN)["spec"]["holderIdentity"] == ""


def without_crds(cluster):
    missing = Fail(Failure(404, "NotFound", "the server could not find the requested resource"))
    cluster.server.faults.add(missing, path="/apis/bayplan.dev/*", times=math.inf)


def writes(cluster):
    return [str(call) for call in cluster.server.calls if call.method != "GET"]


def test_without_the_crds_an_observing_run_decides_and_plans_and_writes_nothing(cluster):
    without_crds(cluster)

    result = cluster.once("plan: {", "plan: {trigger: periodic, ")

    printed = json.loads(result.stdout)
    assert (result.exit_code, printed["state"], printed["troubles"]) == (0, "observing", {})
    assert [one["decision"] for one in printed["decisions"]] == ["observed"]
    assert printed["plan"]["outcome"] == "observed"
    assert "CRDs are not installed" in result.stderr
    assert writes(cluster) == []


def test_without_the_crds_an_enforcing_run_says_what_is_missing(cluster):
    without_crds(cluster)

    result = cluster.once("mode: observe", "mode: enforce")

    assert (result.exit_code, writes(cluster)) == (Exit.UNREACHABLE, [])
    assert "the CRD evictionrecords.bayplan.dev is not installed" in result.stderr
