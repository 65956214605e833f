"""Write to the terminal: the one filter for control characters, plain columns, and the line that shows progress.

Labels, error messages and file names come from people whom the reader may not trust. Printed raw, an escape sequence
would command the terminal, and a line break would forge a line of Bayplan's.
"""

import logging
import os
import re
import select
import shutil
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Final, TextIO

import click

from bayplan.shipped import locate_files
from policies.values.formatting import printable

CLOSED_PIPE: Final = 141  # the exit status, as a shell reports it for SIGPIPE
_QUIET_FOR: Final = 1.0  # seconds; quicker work shows no progress
_REDRAW_AFTER: Final = 0.2
_ERASE_LINE: Final = "\r\x1b[K"
# JSON encoders leave these as they are. YAML cannot contain them.
_DOCUMENT_CONTROLS: Final = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x84\x86-\x9f]")


def echo(*lines: str, err: bool = False) -> None:
    """Print each argument as exactly one line, with its control characters escaped and shipped files located."""
    _write("".join(f"{printable(locate_files(line))}\n" for line in lines), err=err)


def echo_document(document: str | bytes) -> None:
    """Print JSON or YAML on standard output. Its value does not change."""
    text = escape_document(document.decode() if isinstance(document, bytes) else document)
    _write(text if text.endswith("\n") else f"{text}\n", err=False)


def escape_document(text: str) -> str:
    """Return JSON or YAML with every control character but white space written as an escape."""
    return _DOCUMENT_CONTROLS.sub(lambda found: f"\\u{ord(found[0]):04x}", text)


class LogHandler(logging.StreamHandler[TextIO]):
    """Writes log lines without running into the progress line."""

    def emit(self, record: logging.LogRecord) -> None:
        with _PROGRESS.hidden():
            super().emit(record)


def _write(text: str, *, err: bool) -> None:
    with writing(err=err):
        click.echo(text, nl=False, err=err)  # noqa: TID251  # the one place that may


class _ClosedPipe(click.ClickException):
    """The reader of the output has left, as `head` does. That is no error, so nothing is printed."""

    exit_code = CLOSED_PIPE

    def __init__(self) -> None:
        super().__init__("the output's pipe is closed")

    def show(self, file: object = None) -> None:
        """Print nothing."""


@contextmanager
def writing(*, err: bool = False) -> Iterator[None]:
    """Keep the progress line out of the block's output. A full disk is a plain error, and a closed pipe a quiet end."""
    try:
        with _PROGRESS.hidden():
            yield
    except OSError as error:
        _discard(sys.stderr if err else sys.stdout)
        if isinstance(error, BrokenPipeError):
            raise _ClosedPipe from error
        name = "error" if err else "output"
        raise click.ClickException(f"cannot write to standard {name}: {error.strerror or error}") from error


def end_if_output_closed(error: BaseException | None) -> None:
    """End the command quietly if an error came from standard output, and not from a socket or a worker's pipe.

    This is for what bypasses `writing`: click's help, and files that the user named /dev/stdout.
    """
    if not isinstance(error, BrokenPipeError):
        return
    with suppress(OSError, ValueError):  # the stream has no descriptor
        poller = select.poll()
        poller.register(sys.stdout, select.POLLERR)
        if poller.poll(0):
            _discard(sys.stdout)
            raise _ClosedPipe from error


def _discard(stream: TextIO) -> None:
    """Send the rest of a stream nowhere, or else Python fails again as it flushes it at exit."""
    with suppress(OSError, ValueError):
        os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())


@dataclass(slots=True, eq=False)
class Task:
    """Work under way. If its owner can tell how much is done, `share` returns that, from 0 to 1."""

    title: str
    share: Callable[[], float] | None = None
    began: float = field(default_factory=time.monotonic)

    def __str__(self) -> str:
        share = "" if self.share is None else f"{min(1.0, max(0.0, self.share())):.0%}, "
        return f"{printable(self.title)}... {share}{time.monotonic() - self.began:.0f} s"


class _ProgressLine:
    """The last line of the terminal, which shows the innermost task while nothing else is printed."""

    def __init__(self) -> None:
        self.tasks: list[Task] = []
        self._lock = threading.RLock()
        self._shown = False
        self._quiet_since = 0.0

    @contextmanager
    def hidden(self) -> Iterator[None]:
        with self._lock:
            if self._shown:
                self._draw("")
            yield
            self._quiet_since = time.monotonic()

    def redraw_until(self, ended: threading.Event) -> None:
        while not ended.wait(_REDRAW_AFTER):
            with self._lock:
                if self.tasks and time.monotonic() - max(self._quiet_since, self.tasks[0].began) >= _QUIET_FOR:
                    self._draw(str(self.tasks[-1])[: shutil.get_terminal_size().columns - 1])

    def _draw(self, text: str) -> None:
        self._shown = bool(text)
        with suppress(OSError):  # the terminal is gone
            sys.stderr.write(_ERASE_LINE + text)
            sys.stderr.flush()


_PROGRESS: Final = _ProgressLine()


@contextmanager
def progress(title: str) -> Iterator[Task]:
    """Show what the block is doing once it takes long, if standard error is a terminal. Blocks may be nested."""
    task = Task(title)
    ended = threading.Event()
    if not _PROGRESS.tasks and sys.stderr.isatty() and os.environ.get("TERM") != "dumb":
        threading.Thread(target=_PROGRESS.redraw_until, args=(ended,), name="progress", daemon=True).start()
    _PROGRESS.tasks.append(task)
    try:
        yield task
    finally:
        ended.set()
        _PROGRESS.tasks.remove(task)
        if not _PROGRESS.tasks:
            with _PROGRESS.hidden():
                pass


def columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return each row as a line, with its cells padded to columns."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(map(str.ljust, row, widths, strict=False)) for row in rows]
