"""Shared command-line behaviour: option precedence, console width, log formats and signal handling."""

import io
import json
import logging
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Final

import click
import pytest
from click.testing import CliRunner, Result

from bayplan.interrupts import stop_on_signals
from bayplan.logs import JsonLines, LogFormat, LogLevel, TextLines, set_up_logging
from bayplan.options import (
    ProcessSettings,
    common_options,
    kubeconfig_option,
    namespace_option,
    output_option,
    port_option,
)
from bayplan.tables import console

SEEN: list[tuple[ProcessSettings, int]] = []


@click.command()
@port_option("--probe-port", default=8081, meaning="Where probes are answered.")
@common_options
def command(*, process: ProcessSettings, probe_port: int) -> None:
    SEEN.append((process, probe_port))


def run(*arguments: str, **variables: str) -> Result:
    """Run the command with these flags and variables and none of the machine's own."""
    SEEN.clear()
    silent = dict.fromkeys(("KUBECONFIG", "POD_NAME", "NODE_NAME"), None)
    return CliRunner(env=silent | variables).invoke(command, arguments)


def test_defaults_need_nothing() -> None:
    assert run().exit_code == 0
    assert [
        (
            ProcessSettings(
                kubeconfig=None,
                policy=Path("/etc/bayplan/policy.yaml"),
                log_level=LogLevel.INFO,
                log_format=LogFormat.TEXT,
                namespace="bayplan-system",
                pod_name=None,
                node_name=None,
            ),
            8081,
        )
    ] == SEEN


def test_variables_come_before_defaults() -> None:
    run(
        BAYPLAN_POLICY="/p.yaml",
        BAYPLAN_LOG_LEVEL="debug",
        BAYPLAN_LOG_FORMAT="json",
        BAYPLAN_NAMESPACE="ours",
        BAYPLAN_PROBE_PORT="9000",
        POD_NAME="pod-1",
        BAYPLAN_NODE_NAME="n1",
    )

    assert [
        (
            ProcessSettings(
                policy=Path("/p.yaml"),
                log_level=LogLevel.DEBUG,
                log_format=LogFormat.JSON,
                namespace="ours",
                pod_name="pod-1",
                node_name="n1",
            ),
            9000,
        )
    ] == SEEN


def test_flags_come_before_variables() -> None:
    run("--log-level", "error", "--probe-port", "1", BAYPLAN_LOG_LEVEL="debug", BAYPLAN_PROBE_PORT="2")

    assert (SEEN[0][0].log_level, SEEN[0][1]) == (LogLevel.ERROR, 1)


def test_kubeconfig_is_ours_before_everybodys(tmp_path: Path) -> None:
    ours, everybodys = tmp_path / "ours", tmp_path / "everybodys"
    ours.touch()
    everybodys.touch()

    run(BAYPLAN_KUBECONFIG=str(ours), KUBECONFIG=str(everybodys))
    first = SEEN[0][0].kubeconfig
    run(KUBECONFIG=str(everybodys))

    assert (first, SEEN[0][0].kubeconfig) == (ours, everybodys)


def test_several_kubeconfigs_are_taken_as_kubectl_takes_them(tmp_path: Path) -> None:
    (tmp_path / "b").touch()
    several = f"{tmp_path}/a:{tmp_path}/b:"

    run(KUBECONFIG=several)

    assert SEEN[0][0].kubeconfig == Path(several)
    assert run(KUBECONFIG=f"{tmp_path}/a:{tmp_path}/c").exit_code == 2


@click.command()
@output_option
@namespace_option
def printed(*, output: str, namespace: str) -> None:
    click.echo(f"{output} {namespace}")


@pytest.mark.parametrize("flags", [("-o", "json", "-n", "ours"), ("--output", "JSON", "--namespace", "ours")])
def test_flags_are_those_of_kubectl(flags: tuple[str, ...]) -> None:
    assert CliRunner().invoke(printed, flags).stdout == "json ours\n"


@click.command()
@kubeconfig_option
def asked_by_a_person(*, kubeconfig: Path | None) -> None:
    click.echo(kubeconfig)


@pytest.mark.parametrize(
    ("pod", "file", "found"),
    [("", True, True), ("", False, False), ("10.0.0.1", True, False)],
    ids=["at a desk", "at a desk without the file", "in a pod"],
)
def test_a_person_is_spared_the_flag_where_kubectl_needs_none(
    tmp_path: Path, *, pod: str, file: bool, found: bool
) -> None:
    usual = tmp_path / ".kube" / "config"
    usual.parent.mkdir()
    if file:
        usual.touch()
    silent = dict.fromkeys(("BAYPLAN_KUBECONFIG", "KUBECONFIG"), None)

    result = CliRunner(env=silent | {"HOME": str(tmp_path), "KUBERNETES_SERVICE_HOST": pod}).invoke(asked_by_a_person)

    assert result.stdout.strip() == (str(usual) if found else "")


def test_a_service_never_takes_up_a_persons_rights_unasked(tmp_path: Path) -> None:
    (tmp_path / ".kube").mkdir()
    (tmp_path / ".kube" / "config").touch()

    run(HOME=str(tmp_path), KUBERNETES_SERVICE_HOST="")

    assert SEEN[0][0].kubeconfig is None


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        (["--log-level", "loud"], "'loud' is not one of 'debug', 'info', 'warning', 'error'"),
        (["--probe-port", "70000"], "70000 is not in the range 0<=x<=65535"),
        (["--kubeconfig", "/nowhere"], "File '/nowhere' does not exist"),
    ],
)
def test_unusable_settings_are_usage_errors(arguments: list[str], text: str) -> None:
    result = run(*arguments)

    assert result.exit_code == 2
    assert text in result.stderr


def test_help_shows_the_variables() -> None:
    text = run("--help").output

    assert all(f"BAYPLAN_{name}" in text for name in ("POLICY", "LOG_LEVEL", "LOG_FORMAT", "NAMESPACE", "PROBE_PORT"))


@pytest.mark.parametrize("flag", ["--namespace", "--pod-name"])
@pytest.mark.parametrize("text", ["", "Bayplan", "a/b", "-a", "../kube-system", "a b", "x" * 254])
def test_what_no_object_can_be_called_is_refused(flag: str, text: str) -> None:
    result = run(flag, text)

    assert result.exit_code == 2
    assert f"invalid name {text!r}: expected lowercase letters, digits, '-' and '.'" in " ".join(result.output.split())


def test_without_a_terminal_nothing_is_cut(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("COLUMNS", raising=False)

    assert console().width == 10_000


def test_a_width_that_is_asked_for_is_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "70")

    assert console().width == 70


LOG = logging.getLogger("sources.kube")


def make_record(message: str, *arguments: object, **extra: object) -> logging.LogRecord:
    """Return a record of 2026-01-02 03:04:05.678 UTC."""
    record = LOG.makeRecord(LOG.name, logging.INFO, "file.py", 1, message, arguments, None, extra=extra)
    record.created = 1767323045.678
    return record


@pytest.fixture
def stream() -> Iterator[io.StringIO]:
    """Give a stream to log to, and the root logger as it was afterwards."""
    root = logging.getLogger()
    handlers, level = tuple(root.handlers), root.level
    yield io.StringIO()
    logging.captureWarnings(capture=False)
    root.handlers[:] = handlers
    root.setLevel(level)


def test_text_line_has_time_level_logger_message_and_extras() -> None:
    line = TextLines().format(make_record("node %s is stale", "n1", age=75))

    assert line == "2026-01-02T03:04:05.678Z INFO    sources.kube: node n1 is stale age=75"


def test_json_line_has_the_same_as_fields() -> None:
    assert json.loads(JsonLines().format(make_record("node %s is stale", "n1", age=75))) == {
        "time": "2026-01-02T03:04:05.678Z",
        "level": "info",
        "logger": "sources.kube",
        "message": "node n1 is stale",
        "age": 75,
    }


def test_json_line_stays_one_line_of_json_whatever_is_logged() -> None:
    line = JsonLines().format(make_record("two\nlines", thing=object, number=float("nan"), word="ü"))

    assert "\n" not in line
    assert json.loads(line)["message"] == "two\nlines"
    assert "class 'object'" in json.loads(line)["thing"]


@pytest.mark.parametrize("log_format", LogFormat)
@pytest.mark.expects_traceback("RuntimeError: lost")
def test_traceback_is_kept(log_format: LogFormat, stream: io.StringIO) -> None:
    set_up_logging(LogLevel.INFO, log_format, stream=stream)

    LOG.error("task failed", exc_info=RuntimeError("lost"))

    assert "task failed" in stream.getvalue()
    assert "RuntimeError: lost" in stream.getvalue()
    assert len(stream.getvalue().splitlines()) == 1 or log_format is LogFormat.TEXT


def test_level_decides_what_is_written(stream: io.StringIO) -> None:
    set_up_logging(LogLevel.WARNING, LogFormat.TEXT, stream=stream)

    LOG.info("unheard")
    LOG.warning("heard")

    assert "unheard" not in stream.getvalue()
    assert "heard" in stream.getvalue()


def test_setting_up_again_replaces_what_was_there(stream: io.StringIO) -> None:
    set_up_logging(LogLevel.INFO, LogFormat.TEXT, stream=io.StringIO())
    set_up_logging(LogLevel.INFO, LogFormat.JSON, stream=stream)

    LOG.info("once")

    assert len(stream.getvalue().splitlines()) == 1
    assert json.loads(stream.getvalue())["message"] == "once"


def test_libraries_that_tell_of_every_request_are_held_back(stream: io.StringIO) -> None:
    set_up_logging(LogLevel.DEBUG, LogFormat.TEXT, stream=stream)

    logging.getLogger("urllib3.connectionpool").debug("connection 1")
    logging.getLogger("urllib3.connectionpool").warning("pool is full")

    assert "connection 1" not in stream.getvalue()
    assert "pool is full" in stream.getvalue()


NUMBERS: Final = (signal.SIGTERM, signal.SIGINT)

PROGRAM = """
from bayplan.interrupts import stop_on_signals
stop = stop_on_signals()
print("ready", flush=True)
stop.wait(20)
print("stopping", flush=True)
if {lingers}:
    import time
    for _ in range(200):  # a signal that comes just before a sleep is handled only after it
        time.sleep(0.1)
"""


def start(*, lingers: bool) -> subprocess.Popen[str]:
    """Start a process that waits for the signal, and has set up to take it."""
    process = subprocess.Popen(
        [sys.executable, "-c", PROGRAM.format(lingers=lingers)],
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    )
    assert process.stdout is not None
    assert process.stdout.readline() == "ready\n"
    return process


@pytest.fixture
def handlers() -> Iterator[None]:
    """Leave the test run's own handlers as they were."""
    before = {number: signal.getsignal(number) for number in NUMBERS}
    yield
    for number, handler in before.items():
        signal.signal(number, handler)


@pytest.mark.usefixtures("handlers")
@pytest.mark.parametrize("number", NUMBERS)
def test_signal_sets_the_event_and_gives_the_next_one_back(number: signal.Signals) -> None:
    given = threading.Event()
    event = stop_on_signals(given)

    signal.raise_signal(number)

    assert event is given
    assert event.is_set()
    assert signal.getsignal(number) in {signal.SIG_DFL, signal.default_int_handler}


@pytest.mark.usefixtures("handlers")
def test_signal_that_interrupts_the_holder_of_the_events_lock_does_not_hang():
    event = stop_on_signals()

    with event._cond:  # as `wait` holds it for a moment
        signal.raise_signal(signal.SIGTERM)

    assert event.wait(10)


@pytest.mark.parametrize("number", NUMBERS)
def test_first_signal_asks_to_stop(number: signal.Signals) -> None:
    with start(lingers=False) as process:
        process.send_signal(number)
        output, _ = process.communicate(timeout=10)

    assert (process.returncode, output) == (0, "stopping\n")


@pytest.mark.parametrize("number", NUMBERS)
def test_second_signal_ends_a_process_that_lingers(number: signal.Signals) -> None:
    with start(lingers=True) as process:
        assert process.stdout is not None
        process.send_signal(number)
        assert process.stdout.readline() == "stopping\n"

        process.send_signal(number)
        process.communicate(timeout=10)

    assert process.returncode == -number
