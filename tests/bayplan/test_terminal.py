"""Text from outside cannot command the terminal, long work shows progress, and every command ends cleanly."""

import json
import logging
import os
import pty
import resource
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner
from rich.table import Table
from rich.text import Text

from bayplan import terminal
from bayplan.cli import main
from bayplan.logs import JsonLines, TextLines
from bayplan.tables import console
from sources.output_files import write_whole
from tests.sources.kube.connections import kubeconfig

HOSTILE = "x\x1b]0;TITLE\x1b\\\x9b2J\nerror: forged"
ESCAPED = "x\\x1b]0;TITLE\\x1b\\\\x9b2J\\nerror: forged"
BAYPLAN = Path(sys.executable).with_name("bayplan")


def test_lines_tables_documents_and_logs_are_escaped(capsys):
    table = Table("name", "message", box=None)
    table.add_row("a", Text(HOSTILE))
    record = logging.makeLogRecord({"msg": "%s", "args": (HOSTILE,), "pod": HOSTILE, "levelname": "INFO"})

    terminal.echo(HOSTILE, "größe 日本")
    console().print(Text(f"\n{HOSTILE}"))
    console().print(HOSTILE, markup=False)
    assert capsys.readouterr().out == f"{ESCAPED}\ngröße 日本\n\n{ESCAPED}\n{ESCAPED}\n"
    console().print(table)
    assert all(line.isprintable() and line.startswith(" ") for line in capsys.readouterr().out.splitlines())
    assert TextLines().format(record).endswith(f": {ESCAPED} pod={ESCAPED}")
    terminal.echo_document(json.dumps({"message": HOSTILE}, ensure_ascii=False))
    for document in (capsys.readouterr().out.rstrip(), JsonLines().format(record)):
        assert (document.isprintable(), json.loads(document)["message"]) == (True, HOSTILE)


@pytest.mark.parametrize(
    "command",
    [
        ["policy", "check"],
        ["simulate"],
        ["plan", "solve"],
        ["plan", "replay"],
        ["trace", "run"],
        ["explain", "node", "n", "--snapshot"],
    ],
    ids=" ".join,
)
@pytest.mark.parametrize("exists", [True, False])
def test_a_files_name_and_keys_are_escaped_in_errors(command, exists, tmp_path):
    file = tmp_path / HOSTILE
    if exists:
        file.write_text(json.dumps({"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", HOSTILE: 1}))

    result = CliRunner().invoke(main, [*command, str(file)], color=True)

    assert result.exit_code in {2, 3, 6}
    assert all(line.isprintable() and not line.startswith("error: forged") for line in result.output.split("\n"))


def test_progress_is_shown_on_a_terminal_and_erased_before_other_output(monkeypatch):
    monkeypatch.setattr(terminal, "_QUIET_FOR", 0.0)
    monkeypatch.setattr(terminal, "_REDRAW_AFTER", 0.01)
    monkeypatch.setenv("TERM", "xterm")
    screen, other_end = pty.openpty()
    with os.fdopen(other_end, "w") as stream, os.fdopen(screen, "rb", buffering=0) as shown:
        monkeypatch.setattr(sys, "stderr", stream)
        seen = b""
        with terminal.progress("outer"), terminal.progress("reading") as task:
            task.share = lambda: 0.5
            while b"reading... 50%" not in seen:
                seen += shown.read(1000)
            terminal.echo("warning: done", err=True)
        while b"done" not in seen:
            seen += shown.read(1000)

    assert b" s\r\x1b[Kwarning: done" in seen


@pytest.mark.slow
@pytest.mark.parametrize("arguments", [["--help"], ["policy", "check", "--preset", "paper"]], ids=" ".join)
def test_a_full_disk_is_one_line(arguments):
    with Path("/dev/full").open("w") as full:
        done = subprocess.run([BAYPLAN, *arguments], stdout=full, stderr=subprocess.PIPE, text=True, check=False)

    assert (done.returncode, done.stderr.count("\n")) == (1, 1)
    assert done.stderr.endswith("No space left on device\n")


@pytest.mark.slow
@pytest.mark.parametrize("command", ["policy preset", "policy preset --describe", "--help", "policy check --help"])
def test_a_closed_pipe_ends_the_command_quietly(command):
    reader, writer = os.pipe()
    os.close(reader)
    done = subprocess.run([BAYPLAN, *command.split()], stdout=writer, stderr=subprocess.PIPE, text=True, check=False)
    os.close(writer)

    assert (done.returncode, done.stderr) == (141, "")


def test_a_file_that_does_not_fit_leaves_the_earlier_one(tmp_path):
    file = tmp_path / "page.html"
    file.write_text("earlier")
    file.chmod(0o640)
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (2**24, limits[1]))
    try:
        with pytest.raises(OSError, match="File too large"):
            write_whole(bytes(2**24 + 1), file)
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)

    assert [(one.name, one.read_text()) for one in tmp_path.iterdir()] == [("page.html", "earlier")]
    write_whole(b"later", file)
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("later", 0o640)


@pytest.mark.slow
def test_the_first_ctrl_c_ends_a_command_whose_threads_wait_for_a_server(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(100)
        config = kubeconfig(tmp_path, f"http://127.0.0.1:{silent.getsockname()[1]}")
        with (
            subprocess.Popen(
                [BAYPLAN, "explain", "node", "n", "--kubeconfig", config],
                stderr=subprocess.PIPE,
                text=True,
                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # noqa: PLW1509  # a background job ignores it
            ) as command,
            silent.accept()[0],
        ):
            command.send_signal(signal.SIGINT)

            assert (command.communicate()[1], command.returncode) == ("", 130)
