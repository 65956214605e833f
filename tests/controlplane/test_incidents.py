"""Incidents in the logs of real processes. The lines come from the services' own formatters."""

import logging

import pytest

from bayplan.logs import JsonLines, TextLines
from controlplane.incidents.collecting import collecting
from controlplane.incidents.log_lines import incidents_in
from controlplane.incidents.pod_logs import following_pod_logs
from controlplane.processes import RunSandbox
from descheduler.reporting.decisions import CycleResult, DecisionLogger
from policies.values.status import State, Status
from tests.planted_incidents import CRASH, run_stand_in

GROWING = "no-history: not enough history: need 3m, have 1 evaluation"
OUTAGE = "signal/cpu.node: connection refused"


@pytest.fixture(params=[TextLines, JsonLines])
def logged_incidents(request, caplog):
    """Returns the incidents in what the test has logged so far, in each of the two formats."""
    caplog.set_level(logging.INFO)

    def read():
        text = "\n".join(map(request.param().format, caplog.records))
        return [str(incident) for incident in incidents_in(text)]

    return read


def log_blind_cycles(causes_by_second, **more):
    logger = DecisionLogger(warm_up=300)
    for second, cause in causes_by_second.items():
        status = Status({State.BLIND: cause})
        logger.log(CycleResult(at=second, mode="enforce", policy_hash="", leading=True, status=status, **more))


def test_growing_history_is_normal_during_the_warm_up(logged_incidents):
    log_blind_cycles({0: GROWING, 299: GROWING})

    assert logged_incidents() == []


def test_missing_history_after_the_warm_up_is_an_incident(logged_incidents):
    log_blind_cycles({0: GROWING, 300: GROWING})

    assert logged_incidents() == [f"blind: {GROWING}"]


def test_another_cause_during_the_warm_up_is_an_incident(logged_incidents):
    log_blind_cycles({0: GROWING, 15: "pods could not be read"})

    assert logged_incidents() == ["blind: pods could not be read"]


def test_a_failed_query_is_named_as_the_cause(logged_incidents):
    log_blind_cycles({0: OUTAGE}, troubles={"signal/cpu.node": "connection refused"})

    assert logged_incidents() == [f"blind: {OUTAGE}"]


def test_a_chain_of_exceptions_is_named_by_its_last_one(logged_incidents):
    bug = TypeError("a bug")
    bug.__context__ = ConnectionError("an expected outage")

    with collecting():
        try:
            raise bug
        except TypeError:
            logging.getLogger("descheduler.running").exception("the cycle failed")

    assert logged_incidents() == ["traceback: the cycle failed: TypeError: a bug"]


def test_an_error_is_an_incident_unless_it_is_the_users(logged_incidents):
    with collecting():
        logging.getLogger("sources.policy").error("policy rejected: unknown field")
        logging.getLogger("descheduler.optimiser").error("solver cpsat failed")

    assert logged_incidents() == ["failure: solver cpsat failed"]


@pytest.mark.parametrize(
    ("command", "code", "expected"),
    [
        ("extender run", CRASH, ["traceback in service.log: RuntimeError: planted"]),
        ("descheduler run --once", CRASH, ["traceback in service.log: RuntimeError: planted"]),
        (
            "descheduler run --once",
            "raise SystemExit(7)",
            ["failure in service.log: a single run exited with status 7"],
        ),
        ("descheduler run --once", "raise SystemExit(4)", []),  # another process has the Lease
        ("another program", CRASH, []),
    ],
)
def test_a_process_is_judged_before_its_log_is_deleted(command, code, expected):
    with collecting() as collector:
        with RunSandbox() as run:
            run_stand_in(run, code, command=command)

        assert [str(incident) for incident in collector.take()] == expected


def test_the_log_of_a_pod_on_a_real_node_is_read_after_the_kubelet_deleted_it():
    with collecting() as collector, RunSandbox() as run:
        log = run.folder / "node-1/var/log/pods/bayplan-system_pod_uid/descheduler/0.log"
        log.parent.mkdir(parents=True)
        log.write_text(
            '2027-01-01T00:00:00.1Z stderr P {"level": "warning", "logger": "descheduler.telling", \n'
            '2027-01-01T00:00:00.1Z stderr F "message": "state: blind: planted"}\n'
        )
        with following_pod_logs(run, [run.folder / "node-1"]):
            pass
        log.unlink()

        assert [incident.cause for incident in collector.take()] == ["planted"]
