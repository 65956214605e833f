"""`bayplan descheduler run`: its exit codes, its settings, and a whole single run on the in-memory API."""

import threading
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from bayplan.cli import main
from bayplan.exits import ClusterUnreachable, Exit, NoLease
from bayplan.options import ProcessSettings
from bayplan.services import descheduler
from descheduler.process.service import Process
from simulator.clock import ManualClock
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer
from sources.policy_file import PolicyFile
from tests.raw import raw_lease, raw_node, raw_workload
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig
from tests.stored.running import Cluster

POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals:
  prometheus: {url: http://127.0.0.1:9, timeout: 1s}
  resources:
    cpu: {node: node_cpu, age: node_age, pod: pod_cpu, podAge: pod_age, podPer: allocatable, additive: true}
enforce: LIST
"""


@pytest.fixture
def policy(tmp_path: Path) -> Callable[[str], Path]:
    """Write a policy with this list `enforce`."""

    def write(enforce: str) -> Path:
        path = tmp_path / "policy.yaml"
        path.write_text(POLICY.replace("LIST", enforce))
        return path

    return write


def run(*arguments: str) -> Result:
    """Run the command."""
    return CliRunner().invoke(main, ["descheduler", "run", "--once", *arguments])


def process(api: ApiServer, policy: Path) -> Process:
    """Return the process that the command would make."""
    settings = ProcessSettings(policy=policy, pod_name="descheduler-0")
    stop = threading.Event()
    return Process(descheduler._setting(settings, api, PolicyFile(policy), stop=stop, interval=None))


def cluster() -> ApiServer:
    """Return a small cluster."""
    server = ApiServer(ManualClock())
    server.put(raw_node("n1"), raw_node("n2"), *raw_workload("web", nodes=("n1", "n2")))
    return server


def test_an_invalid_policy_ends_with_its_errors(tmp_path: Path) -> None:
    path = tmp_path / "policy.yaml"
    path.write_text("apiVersion: bayplan.dev/v1alpha1\nkind: Policy\neviction: {paused: maybe}\n")

    result = run("--policy", str(path), "--kubeconfig", str(kubeconfig(tmp_path, "http://127.0.0.1:9")))

    assert result.exit_code == Exit.BAD_POLICY
    assert f"{path}:3: eviction.paused: " in result.stderr


@pytest.mark.parametrize("interval", ["15", "0s", "soon"])
def test_an_interval_without_a_unit_or_a_pause_is_refused(policy: Callable[[str], Path], interval: str) -> None:
    result = run("--policy", str(policy("[]")), "--interval", interval)

    assert result.exit_code == Exit.USAGE
    assert repr(interval) in result.stderr


def test_no_way_to_the_api_ends_with_its_own_code(
    policy: Callable[[str], Path], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    monkeypatch.delenv("KUBECONFIG", raising=False)
    nowhere = tmp_path / "kubeconfig"
    nowhere.write_text("apiVersion: v1\nkind: Config\n")

    result = run("--policy", str(policy("[]")), "--kubeconfig", str(nowhere))

    assert result.exit_code == Exit.UNREACHABLE


@pytest.mark.expects_blind("cannot be reached: Connection refused")
def test_a_single_run_without_signals_evicts_nobody_and_says_why(
    policy: Callable[[str], Path], capsys: pytest.CaptureFixture[str]
) -> None:
    server = cluster()

    result = descheduler._once(process(server, policy("[default]")))
    descheduler._print(result, None, "table")
    descheduler._print(result, None, "json")

    printed = capsys.readouterr().out
    lost = "Prometheus at http://127.0.0.1:9 cannot be reached: Connection refused"
    assert printed.count(f"no eviction (signals): {lost}\n") == 1
    assert f'"signal/cpu.node": "{lost}"' in printed
    assert '"mode": "enforce"' in printed
    assert server.calls.of("create", "pods/eviction") == []


@pytest.mark.expects_blind("cannot be reached: Connection refused")
def test_a_prometheus_that_is_away_is_said_once_and_ends_a_single_run_with_its_code(
    policy: Callable[[str], Path], tmp_path: Path
) -> None:
    with serve(Cluster()) as server:
        reached = kubeconfig(tmp_path, server.url)

        result = run("--policy", str(policy("[]")), "--kubeconfig", str(reached))

    assert result.exit_code == Exit.NO_SIGNALS
    assert result.output.count("http://127.0.0.1:9") == 1


def test_every_process_has_a_name_of_its_own(policy: Callable[[str], Path]) -> None:
    path = policy("[]")

    first, second = (process(cluster(), path).setting.holder for _ in range(2))

    assert first.startswith("descheduler-0_")
    assert first != second


@pytest.mark.expects_traceback("Unreachable: GET /api/v1/nodes")
def test_an_api_that_is_gone_ends_a_single_run_with_its_code(policy: Callable[[str], Path]) -> None:
    server = cluster()
    made = process(server, policy("[]"))
    server.close()
    made.setting.stop.set()

    with pytest.raises(ClusterUnreachable):
        descheduler._once(made)


def test_an_expired_token_ends_a_single_run_at_once(policy: Callable[[str], Path], tmp_path: Path) -> None:
    with serve(HttpFake()) as server:
        server.script("/version", Reply(status=401, body={"kind": "Status", "reason": "Unauthorized"}))
        expired = kubeconfig(tmp_path, server.url, user={"token": "old"})

        result = run("--policy", str(policy("[default]")), "--kubeconfig", str(expired))

    assert (result.exit_code, len(server.asked)) == (Exit.UNREACHABLE, 1)
    assert result.stderr.count("401") == 1
    assert "the credentials were rejected and may have expired" in result.stderr


@pytest.mark.parametrize("kind", ["nodes", "pods"])
@pytest.mark.expects_blind("cannot be reached: Connection refused")
def test_a_single_run_that_may_not_list_nodes_or_pods_ends_with_its_code(
    policy: Callable[[str], Path], kind: str
) -> None:
    server = cluster()
    server.faults.add(Fail(Failure(403, "Forbidden", "no right")), method="GET", path=f"/api/v1/{kind}")

    result = descheduler._once(process(server, policy("[default]")))

    with pytest.raises(ClusterUnreachable, match=f"the {kind} cannot be listed: 403 Forbidden: no right"):
        descheduler._require_listings(result)


@pytest.mark.expects_blind("cannot be reached: Connection refused")
def test_a_single_run_without_another_right_does_what_it_can(policy: Callable[[str], Path]) -> None:
    server = cluster()
    server.faults.add(Fail(Failure(403, "Forbidden", "no right")), method="GET", path="/apis/apps/v1/replicasets")

    result = descheduler._once(process(server, policy("[default]")))

    assert "list/replicasets" in result.troubles
    descheduler._require_listings(result)


def test_a_held_lease_ends_a_single_enforcing_run_with_its_code(policy: Callable[[str], Path]) -> None:
    server = cluster()
    server.put(raw_lease("bayplan-descheduler", holder="another"))
    made = process(server, policy("[default]"))
    made.setting.stop.set()

    with pytest.raises(NoLease, match="the lease bayplan-descheduler is held by another"):
        descheduler._once(made)

    assert server.calls.of("create", "pods/eviction") == []
