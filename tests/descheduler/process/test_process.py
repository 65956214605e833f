"""A whole process with its threads on the in-memory API: begins, acts, reloads, ends."""

import json
import logging
import socket
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from descheduler.process.cycle_runner import NotLeading
from descheduler.process.service import Process
from policies.model.loading import LoadedPolicy, policy_to_dict
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube import api
from sources.policy_file import PolicyFile
from sources.signals.probing import Report
from tests.descheduler.cycles import saturated_site
from tests.descheduler.process.parts import PolicyInMemory, Signals, setting
from tests.descheduler.removed_settings import HARMLESS, with_harmful_settings, write_policy
from tests.descheduler.site import OWN, Site, policy
from tests.simulator.kube.faults import After


@dataclass
class Run:
    """A process in a thread of its own."""

    process: Process
    policy: PolicyInMemory
    signals: Signals
    port: int
    thread: threading.Thread

    def readiness(self) -> dict[str, Any]:
        """Ask the process how it is doing; nothing is known before it listens."""
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/readyz", timeout=5) as answer:  # loopback
                return json.loads(answer.read())
        except urllib.error.HTTPError as refusal:
            refusal.close()
        except urllib.error.URLError:
            pass
        return {}


def eventually(met: Callable[[], object]) -> None:
    """Wait until something is so, for seconds at most."""
    ends = time.monotonic() + 20
    while not met():
        assert time.monotonic() < ends, "it did not become so within 20 s"
        time.sleep(0.02)


@pytest.fixture
def start() -> Iterator[Callable[[Site], Run]]:
    """Start processes and end them after the test."""
    runs: list[tuple[Run, Site]] = []

    def begin(site: Site, **changes: Any) -> Run:
        made, source, signals = setting(site)
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        process = Process(replace(made, **changes))
        thread = threading.Thread(target=lambda: process.run_loop(host="127.0.0.1", port=port))
        thread.start()
        run = Run(process, source, signals, port, thread)
        runs.append((run, site))
        return run

    yield begin
    for run, site in runs:
        run.process.setting.stop.set()
        run.thread.join(20)
        site.server.close()
        assert not run.thread.is_alive()


def holder(site: Site) -> str:
    """Return whom the Lease names."""
    lease = site.server.find("leases", "bayplan-descheduler", OWN)
    return "" if lease is None else str(lease["spec"]["holderIdentity"])


def last_run(site: Site) -> dict[str, Any]:
    """Return what the report says of the last run."""
    report = site.server.find("deschedulerreports", "descheduler", OWN) or {"status": {"lastRun": {}}}
    found: dict[str, Any] = report["status"]["lastRun"]
    return found


@pytest.mark.slow
def test_findings_about_queries_are_remarks_of_a_ready_loop(start: Callable[..., Run]) -> None:
    def run_probes(policy, targets, _stop):
        return Report(policy=policy, lost=f"nothing of {min(targets.expected['node'])}")

    run = start(saturated_site(), run_probes=run_probes)

    eventually(lambda: run.readiness().get("remarks") == ["nothing of n1"])
    assert run.process.readiness()[0]


def test_a_loop_evicts_from_its_watches_and_frees_the_lease_when_it_is_stopped(start: Callable[[Site], Run]) -> None:
    site = saturated_site()
    run = start(site)

    eventually(lambda: site.evictions() == ["web-0"])
    eventually(lambda: run.readiness().get("ready"))
    led = holder(site)
    run.process.setting.stop.set()
    run.thread.join(20)

    assert (led, holder(site)) == ("a", "")
    assert site.records()["web-0"]["state"] == "Accepted"
    inventory = run.signals.inventory
    assert inventory is not None
    assert {"n1", "n2", "n3", "rest"} == set(inventory().nodes)
    assert "default/api-0" in (inventory().pods or ())


def test_readiness_tells_what_is_in_force_and_what_is_wrong(start: Callable[[Site], Run]) -> None:
    site = saturated_site(enforce=[])
    run = start(site)
    run.policy.trouble = "policy.yaml:3: seen 7"
    run.policy.rejected = 1

    eventually(lambda: run.readiness().get("leading"))
    detail = run.readiness()

    assert detail["policy"] == "first"
    assert detail["policyTrouble"] == "policy.yaml:3: seen 7"
    assert (detail["mode"], detail["unreadable"], detail["signals"]) == ("observe", {}, {})
    assert b'bayplan_descheduler_policy_changes{result="refused"} 1.0' in run.process.exposition()


@pytest.mark.slow
def test_another_policy_takes_effect_without_a_restart(start: Callable[[Site], Run]) -> None:
    site = saturated_site(enforce=[])
    run = start(site)
    eventually(lambda: "web-0" in site.records())

    run.policy.current = LoadedPolicy(policy=policy(), hash="second")
    # a policy that comes in the middle of a cycle refuses web-0 for a second, and then another one goes
    eventually(site.evictions)

    assert len(site.evictions()) == 1
    assert [opened.enforce for opened in run.signals.opened] == [(), ("*",)]
    eventually(lambda: last_run(site).get("policyHash") == "second")


def test_a_process_stopped_while_it_evicts_finishes_the_write_and_starts_no_other() -> None:
    site = Site(demands={"web": 1.5, "api": 1.0}, others={"n1": 3.0, "n2": 3.2, "n3": 0.1, "rest": -1.5})
    site.add("web", "n1", "rest", "rest")
    site.add("api", "n2", "rest", "rest")
    site.settle("n3")
    made, _, _ = setting(site)
    site.server.faults.add(After(made.stop.set), path="*/eviction")

    result = Process(made).run_once()

    assert len(site.evictions()) == 1
    assert [status["state"] for status in site.records().values()] == ["Accepted"]
    assert sorted(line.check for line in result.decisions) == ["", "stopping"]
    assert holder(site) == ""


def test_a_single_run_that_cannot_lead_frees_nothing() -> None:
    site = saturated_site()
    leader = site.process("leader")

    class Renewing(threading.Event):
        """The other process lives while we wait."""

        def wait(self, timeout: float | None = None) -> bool:
            site.server.clock.advance(min(timeout or 0.0, 1.0))
            leader.elector.step()
            return False

    made = replace(setting(site, name="once")[0], stop=Renewing())
    with pytest.raises(NotLeading):
        Process(made).run_once()

    assert holder(site) == "leader"


@pytest.mark.expects_traceback("Unreachable: GET /api/v1/nodes")
def test_an_api_that_cannot_be_reached_ends_a_single_run() -> None:
    site = saturated_site(enforce=[])
    made, _, _ = setting(site)
    site.server.close()
    made.stop.set()

    with pytest.raises(api.Unreachable):
        Process(made).run_once()


def test_events_that_cannot_be_written_are_counted() -> None:
    site = saturated_site()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), path="*/events")
    process = Process(setting(site)[0])

    process.run_once()

    assert b"bayplan_descheduler_events_failed_total 1.0" in process.exposition()


@pytest.mark.expects_blind("pods could not be read: 403")
def test_a_loop_that_cannot_list_pods_reports_blind_before_its_first_cycle(start: Callable[[Site], Run]) -> None:
    site = saturated_site()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), path="/api/v1/pods", times=float("inf"))

    start(site)

    eventually(lambda: site.server.all("deschedulerreports"))
    (report,) = site.server.all("deschedulerreports")
    assert (report["status"]["state"], "lastRun" in report["status"]) == ("blind", False)
    assert "pods could not be read" in report["status"]["cause"]


def reported_state(site: Site) -> tuple[str, str]:
    """Return the state in the report, and its cause."""
    report = site.server.find("deschedulerreports", "descheduler", OWN) or {}
    status = report.get("status", {})
    return status.get("state", ""), status.get("cause", "")


@with_harmful_settings
def test_a_removed_setting_at_start_up_ends_the_process_with_the_remedy(settings, remedy, tmp_path, monkeypatch):
    site = saturated_site(enforce=[])
    predecessor = site.process()
    predecessor.run()
    predecessor.elector.release()
    monkeypatch.setattr("bayplan.services.descheduler.connect", lambda *_, **__: site.server)
    path = write_policy(tmp_path / "policy.yaml", policy_to_dict(policy()), settings)

    result = CliRunner().invoke(main, ["descheduler", "run", "--policy", str(path)])

    state, cause = reported_state(site)
    assert (result.exit_code, state, site.evictions()) == (Exit.BAD_POLICY, "policy-rejected", [])
    assert remedy in result.stderr
    assert remedy in cause


@with_harmful_settings
def test_a_removed_setting_in_a_reload_stops_evictions_until_it_is_deleted(settings, remedy, start, tmp_path):
    site, document = saturated_site(), policy_to_dict(policy())
    path = write_policy(tmp_path / "policy.yaml", document)
    file = PolicyFile(path)
    write_policy(path, document, settings)
    file.poll()

    run = start(site, policy=file)

    eventually(lambda: reported_state(site)[0] == "policy-rejected")
    assert remedy in reported_state(site)[1]
    assert remedy in run.process.readiness()[1]["policyTrouble"]
    assert site.evictions() == []

    write_policy(path, document)
    file.poll()
    eventually(site.evictions)


def test_a_harmless_removed_key_is_only_noted(start, tmp_path, caplog):
    caplog.set_level(logging.INFO, "sources.policy_file")
    site = saturated_site()
    file = PolicyFile(write_policy(tmp_path / "policy.yaml", policy_to_dict(policy()), HARMLESS))

    start(site, policy=file)

    eventually(site.evictions)
    assert (file.current.policy, file.trouble) == (policy(), None)
    assert [record.levelname for record in caplog.records if "was removed" in record.getMessage()] == ["INFO"] * 2
