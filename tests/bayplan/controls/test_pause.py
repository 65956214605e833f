"""`bayplan pause` and `resume`, and single runs that are paused, have a rejected policy or lack the CRDs."""

import json
import math
import time

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged, timestamp
from tests.bayplan.fake_installation import REFUSED
from tests.raw import raw_object
from tests.simulator.kube.faults import Before
from tests.sources.http_fake import Reply, serve
from tests.sources.kube.connections import kubeconfig
from tests.stored.running import INPUTS, Cluster

OWN = "bayplan-system"


@pytest.fixture
def cluster(tmp_path):
    """A cluster with a hot node; `bayplan` runs a command there, `once` a single cycle under a changed policy."""
    with serve(Cluster()) as cluster:
        config, policy = str(kubeconfig(tmp_path, cluster.url)), tmp_path / "policy.yaml"
        text = (INPUTS / "policy.yaml").read_text().replace("http://127.0.0.1:PORT", cluster.url)
        text = text.replace("eviction: {mode: observe}", "enforce: []")

        def once(old="", new=""):
            policy.write_text(text.replace(old, new))
            return cluster.bayplan("descheduler", "run", "--once", "--policy", str(policy), "-o", "json")

        cluster.bayplan = lambda *words: CliRunner().invoke(
            main, [*words, "--kubeconfig", config], catch_exceptions=False
        )
        cluster.once = once
        yield cluster


def report(cluster):
    return cluster.server.find("deschedulerreports", "descheduler", OWN)["status"]


@pytest.mark.slow
def test_pause_and_resume_can_be_repeated_and_the_first_pause_stays(cluster):
    install(cluster, OWN)
    cluster.once()

    first, second = cluster.bayplan("pause", "--reason", "etcd upgrade"), cluster.bayplan("pause", "--reason", "other")
    paused = json.loads(cluster.once().stdout)
    resumed, again = cluster.bayplan("resume"), cluster.bayplan("resume")

    assert [one.exit_code for one in (first, second, resumed, again)] == [0, 0, 0, 0]
    assert first.output.startswith(f"Evictions by the Bayplan in {OWN} are paused by test at 20")
    assert ": etcd upgrade\nNo descheduler is running now; the next one will see the pause" in first.output
    assert second.output == first.output.replace("are paused", "are already paused")
    assert (paused["state"], {one["rail"] for one in paused["decisions"]}) == ("paused", {"paused"})
    assert resumed.output.startswith(f"Evictions by the Bayplan in {OWN} may resume; they were paused by test")
    assert again.output == f"There is no pause in {OWN}\nNo descheduler is running now\n"
    assert json.loads(cluster.once().stdout)["state"] == "observing"


def put(cluster, kind, namespace, name, **fields):
    version = {"ServiceAccount": "v1", "Lease": "coordination.k8s.io/v1", "CronJob": "batch/v1"}[kind]
    cluster.server.put(
        {"apiVersion": version, "kind": kind, "metadata": {"namespace": namespace, "name": name}, **fields}
    )


def install(cluster, *namespaces):
    for namespace in namespaces:
        put(cluster, "ServiceAccount", namespace, "bayplan-descheduler")


def lead(cluster, age=0):
    spec = {"holderIdentity": "leader-0", "leaseDurationSeconds": 600, "renewTime": timestamp(time.time() - age)}
    put(cluster, "Lease", OWN, "bayplan-descheduler", spec=spec)


def paused_in(cluster):
    pauses = (raw["metadata"] for raw in cluster.server.all("leases"))
    return sorted(one["namespace"] for one in pauses if one["name"] == "bayplan-pause")


def forbid(cluster, **calls):
    cluster.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), times=math.inf, **calls)


@pytest.mark.parametrize(("installed", "flags"), [(OWN, ["-n", "default"]), (OWN, ["-n", "typo"]), ("ops", [])])
def test_the_only_installation_is_found_although_it_has_not_run_yet(cluster, installed, flags):
    install(cluster, installed)

    paused = cluster.bayplan("pause", *flags)
    where = paused_in(cluster)
    resumed = cluster.bayplan("resume", *flags)

    assert (paused.exit_code, where, resumed.exit_code, paused_in(cluster)) == (0, [installed], 0, [])
    assert paused.stdout.startswith(f"Evictions by the Bayplan in {installed} are paused")


def test_what_an_uninstalled_descheduler_left_behind_is_no_installation(cluster):
    put(cluster, "Lease", OWN, "bayplan-descheduler")
    install(cluster, "ops")

    assert "in ops are paused" in cluster.bayplan("pause").stdout


@pytest.mark.slow
@pytest.mark.parametrize("may_list", [True, False])
def test_with_only_leftovers_it_fails_but_keeps_a_lease_for_single_runs(cluster, may_list):
    cluster.once()
    if not may_list:
        install(cluster, "ops")
        for path in ("/api/v1/serviceaccounts", "/apis/*/v1/leases", "*/v1alpha1/deschedulerreports"):
            forbid(cluster, method="GET", path=path)

    paused = cluster.bayplan("pause")
    state = json.loads(cluster.once().stdout)["state"]
    resumed = cluster.bayplan("resume")

    assert (paused.exit_code, paused.stdout, state) == (Exit.USAGE, "", "paused")
    assert f"(one was uninstalled from {OWN})" in paused.stderr
    assert ("no other namespace has one" if may_list else "you may not search the other") in paused.stderr
    assert (resumed.exit_code, resumed.stdout, paused_in(cluster)) == (0, f"Removed the pause in {OWN}\n", [])


@pytest.mark.parametrize(("renews", "code"), [(False, Exit.USAGE), (True, 0)])
def test_without_an_installation_a_leader_counts_only_while_it_renews(cluster, monkeypatch, renews, code):
    lead(cluster, age=5)
    monkeypatch.setattr("time.sleep", lambda _: renews and lead(cluster))

    assert cluster.bayplan("pause", "--wait=0").exit_code == code


@pytest.mark.parametrize("has_run", [True, False])
def test_a_cron_job_is_an_installation_under_any_service_account(cluster, has_run):
    if has_run:
        put(cluster, "Lease", OWN, "bayplan-descheduler")
    put(cluster, "CronJob", OWN, "bayplan-descheduler")

    assert cluster.bayplan("pause").exit_code == 0


@pytest.mark.parametrize(("installed", "hint"), [([], "set Bayplan's namespace"), (["a", "b"], "but in a, b; choose")])
@pytest.mark.parametrize("command", ["pause", "resume"])
def test_without_an_obvious_installation_it_fails(cluster, installed, hint, command):
    install(cluster, *installed)

    result = cluster.bayplan(command, "-n", "default")

    assert (result.exit_code, result.stdout, {*paused_in(cluster)} - {"default"}) == (Exit.USAGE, "", set())
    assert f"nothing was {command}d: found no descheduler in default" in result.stderr
    assert hint in result.stderr


def test_pausing_one_of_several_installations_names_the_others(cluster):
    install(cluster, OWN, "ops")

    result = cluster.bayplan("pause")

    assert (paused_in(cluster), result.stderr) == ([OWN], "warning: this does not pause the Bayplan in ops\n")


def test_a_stray_lease_is_no_pause_and_removing_it_resumes_nothing(cluster):
    install(cluster, OWN)
    put(cluster, "Lease", "default", "bayplan-pause")

    paused, resumed = cluster.bayplan("pause", "-n", "default"), cluster.bayplan("resume", "-n", "default")

    assert f"in {OWN} are paused" in paused.stdout
    assert (resumed.exit_code, resumed.stdout, paused_in(cluster)) == (
        Exit.USAGE,
        "Removed the pause in default\n",
        [OWN],
    )


@pytest.mark.parametrize("elsewhere", ["allowed", "forbidden"])
def test_the_rights_to_create_and_delete_leases_are_enough(cluster, elsewhere):
    lead(cluster)
    forbid(cluster, method="GET")
    if elsewhere == "forbidden":
        forbid(cluster, path="*/namespaces/default/*")

    paused = cluster.bayplan("pause", "-n", "default")
    names = [(raw["metadata"]["namespace"], raw["metadata"]["name"]) for raw in cluster.server.all("leases")]
    resumed = cluster.bayplan("resume", "-n", "default")

    assert sorted(names) == [(OWN, "bayplan-descheduler"), (OWN, "bayplan-pause")]
    assert f"has seen the pause is unknown: you may not get deschedulerreports in {OWN}" in paused.stdout
    assert (paused.exit_code, resumed.exit_code, paused_in(cluster)) == (0, 0, [])


def test_the_pause_is_written_even_if_the_search_fails(cluster):
    cluster.server.faults.add(Fail(Failure(500, "InternalError", "etcd")), method="GET", times=math.inf)

    result = cluster.bayplan("pause")

    assert (result.exit_code, paused_in(cluster)) == (Exit.UNREACHABLE, [OWN])
    assert f"the Lease bayplan-pause exists in {OWN}, but" in result.stderr


@pytest.mark.slow
def test_it_says_whether_the_leader_has_seen_this_very_pause_and_its_end(cluster):
    def tell(command, *flags):
        lead(cluster)
        return cluster.bayplan(command, *flags).stdout.splitlines()[1]

    def run():
        put(cluster, "Lease", OWN, "bayplan-descheduler", spec={})
        cluster.once()

    install(cluster, OWN)
    early = tell("pause", "--wait=0")
    run()
    seen, unseen_end, other = tell("pause"), tell("resume", "--wait=0"), tell("pause", "--wait=0", "--reason=other")
    run()
    raw = cluster.server.find("deschedulerreports", "descheduler", OWN)
    by_policy = {"cause": "eviction.paused is set", "causeKind": "other", "pauseChecksum": ""}
    later = Before(lambda: cluster.server.put(merged(raw, {"status": by_policy})))
    cluster.server.faults.add(later, method="GET", path="*/leases/bayplan-descheduler")

    assert tell("resume") == "The descheduler's state is paused: eviction.paused is set"
    assert seen == "The descheduler leader-0 has seen the pause"
    assert all("has not confirmed" in text for text in (early, unseen_end, other))


def test_a_reason_in_latin_1_is_read_as_such(cluster):
    install(cluster, OWN)

    assert ": Störung\n" in cluster.bayplan("pause", "--reason", "St\udcf6rung").stdout


@pytest.mark.parametrize("body", [{}, {"status": "ok", "metadata": 1, "items": 1}, b"<html>", []], ids=str)
def test_a_200_from_something_else_than_an_api_server_is_an_error(cluster, body):
    cluster.next_reply = lambda _: Reply(body=body)

    results = [cluster.bayplan(command) for command in ("pause", "resume", "give-back")]

    assert [(one.exit_code, one.stdout) for one in results] == [(Exit.UNREACHABLE, "")] * 3


@pytest.mark.parametrize(("command", "method"), [("pause", "POST"), ("resume", "DELETE")])
def test_a_missing_right_is_an_error(cluster, command, method):
    cluster.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), method=method, path="*/leases*")

    result = cluster.bayplan(command)

    assert (result.exit_code, result.stdout) == (Exit.UNREACHABLE, "")


@pytest.mark.slow
def test_a_run_with_a_rejected_policy_keeps_its_exit_code_and_says_so_in_the_report(cluster):
    cluster.once()

    result = cluster.once("enforce: []", "eviction: {pasued: true}")

    assert (result.exit_code, report(cluster)["state"]) == (Exit.BAD_POLICY, "policy-rejected")
    assert "pasued" in report(cluster)["cause"]
    assert cluster.server.find("leases", "bayplan-descheduler", OWN)["spec"]["holderIdentity"] == ""


@pytest.mark.parametrize("text", [text for text, _ in REFUSED])
def test_the_emergency_commands_work_under_a_policy_that_is_refused(cluster, text):
    install(cluster, OWN)
    cluster.once()
    cluster.server.put(raw_object("v1", "ConfigMap", "bayplan-policy", namespace=OWN, data={"policy.yaml": text}))

    paused, given_back, resumed = (cluster.bayplan(command) for command in ("pause", "give-back", "resume"))

    assert (paused.exit_code, given_back.exit_code, resumed.exit_code) == (0, 0, 0)
    assert "are paused" in paused.stdout
    assert "No pod is detached" in given_back.stdout
    assert "may resume" in resumed.stdout


def without_crds(cluster):
    missing = Fail(Failure(404, "NotFound", "the server could not find the requested resource"))
    cluster.server.faults.add(missing, path="/apis/bayplan.dev/*", times=math.inf)


def writes(cluster):
    return [str(call) for call in cluster.server.calls if call.method != "GET"]


@pytest.mark.slow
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

    result = cluster.once("enforce: []", 'enforce: ["*"]')

    assert (result.exit_code, writes(cluster)) == (Exit.UNREACHABLE, [])
    assert "the CRD evictionrecords.bayplan.dev is not installed" in result.stderr
