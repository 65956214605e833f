"""Code shared by the subcommands: options, console, logging, exit codes and signal handling."""

import functools
import json
import logging
import os
import re
import signal
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import IntEnum, StrEnum
from importlib import resources
from pathlib import Path
from types import FrameType
from typing import Any, Final, TextIO, TypeVar

import click
from rich.console import Console

from bayplan import interrupts
from bayplan.tables import FilteredConsole
from bayplan.terminal import LogHandler, echo, escape_document
from policies.model.document import PolicyErrors, PolicyProblem
from policies.model.fields import seconds
from policies.model.presets import preset_names
from policies.values.formatting import printable

DEFAULT_NAMESPACE: Final = "bayplan-system"
DEFAULT_POLICY: Final = Path("/etc/bayplan/policy.yaml")
Command = TypeVar("Command", bound=Callable[..., Any])
_OBJECT_NAME: Final = re.compile(r"[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?")
_CONTEXT: Final = "bayplan.context"
_UNLIMITED_WIDTH: Final = 10_000  # columns; enough that no row is wrapped or truncated
_LOG_RECORD_FIELDS: Final = frozenset(vars(logging.makeLogRecord({}))) | {"message", "asctime", "taskName"}
# These loggers report every connection and request, so they are limited to warnings.
_NOISY_LOGGERS: Final = ("urllib3", "kubernetes", "gunicorn.access", "werkzeug")


class LogLevel(StrEnum):
    """How much is logged."""

    DEBUG = "debug"
    INFO = "info"
    WARNING = "warning"
    ERROR = "error"


class LogFormat(StrEnum):
    """The format of log lines."""

    TEXT = "text"
    JSON = "json"


@dataclass(frozen=True, slots=True, kw_only=True)
class ProcessSettings:
    """Runtime settings of the extender or descheduler. Settings that affect decisions belong in the policy.

    A flag takes precedence over its `BAYPLAN_*` variable, which takes precedence over the default. Without
    `kubeconfig`, the pod's ServiceAccount is used. `pod_name` and `node_name` say where this process runs, and are None
    outside a cluster. `namespace` is the namespace of Bayplan's objects.
    """

    kubeconfig: Path | None = None
    policy: Path = DEFAULT_POLICY
    log_level: LogLevel = LogLevel.INFO
    log_format: LogFormat = LogFormat.TEXT
    namespace: str = DEFAULT_NAMESPACE
    pod_name: str | None = None
    node_name: str | None = None
    context: str | None = None


def _object_name(_ctx: click.Context, _param: click.Parameter, text: str | None) -> str | None:
    """Reject an invalid object name, which would make every API request fail with 404."""
    if text is not None and not _OBJECT_NAME.fullmatch(text):
        raise click.BadParameter(f"invalid name {text!r}: expected lowercase letters, digits, '-' and '.'")
    return text


def duration(_ctx: click.Context, _param: click.Parameter, text: str | None) -> float | None:
    """Parse a duration in the policy's format: `15s`, `1m30s`."""
    if text is None:
        return None
    try:
        wanted = seconds(text)
    except ValueError as problem:
        raise click.BadParameter(str(problem)) from problem
    if wanted <= 0:
        raise click.BadParameter(f"expected a duration greater than 0s, got {text!r}")
    return wanted


def is_preset(name: str | os.PathLike[str]) -> bool:
    """Return whether an option names a preset. A file of the same name goes first."""
    return os.fspath(name) in preset_names() and not Path(name).is_file()


def policy_file(name: Path) -> Path:
    """Return the file that a `--policy` names: a preset's, or else the path itself."""
    return Path(str(resources.files("policies") / "presets" / f"{name}.yaml")) if is_preset(name) else name


class _PolicyName(click.Path):
    """A path to a policy file, or the name of a preset."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:  # noqa: ANN401  # click's signature
        """Validate the path or name, and return it as a path."""
        if is_preset(value):
            return Path(value)
        if self.exists and re.fullmatch(r"[-\w]+", os.fspath(value)) and not os.path.lexists(value):
            self.fail(
                f"{os.fspath(value)!r} does not exist; expected a file or one of {', '.join(preset_names())}",
                param,
                ctx,
            )
        return super().convert(value, param, ctx)


POLICY_NAME: Final = _PolicyName(exists=True, dir_okay=False, path_type=Path)


def default_kubeconfig_path() -> Path:
    """Return the path of kubectl's default kubeconfig, which may not exist."""
    return Path(os.environ.get("HOME", "/nowhere")) / ".kube" / "config"


def in_pod() -> bool:
    """Return whether this process runs in a pod, and so has a ServiceAccount."""
    return bool(os.environ.get("KUBERNETES_SERVICE_HOST"))


class _Kubeconfig(click.Path):
    """A kubeconfig path, or a `KUBECONFIG`-style list (`a:b`) in which at least one file must exist."""

    def __init__(self, *, only_with: str | None, unless: str | None) -> None:
        super().__init__(exists=True, dir_okay=False, path_type=Path)
        self._only_with, self._unless = only_with, unless

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:  # noqa: ANN401  # click's signature
        """Validate the path and return it unchanged."""
        if self._only_with is not None and ctx is not None and not ctx.params.get(self._only_with):
            return Path(value)
        if self._unless is not None and ctx is not None and isinstance(_first(ctx.params.get(self._unless)), Path):
            return Path(value)
        from sources.kube.credentials import kubeconfig_files  # noqa: PLC0415  # imports the Kubernetes client, which is slow

        for file in kubeconfig_files(Path(value)):
            super().convert(file, param, ctx)
        return Path(value)


def _first(value: object) -> object:
    return value[0] if isinstance(value, tuple) and value else value


def _kubeconfig_or_default(_ctx: click.Context, _param: click.Parameter, given: Path | None) -> Path | None:
    """Fall back to kubectl's default kubeconfig outside a pod."""
    usual = default_kubeconfig_path()
    return usual if given is None and not in_pod() and usual.is_file() else given


def _kubeconfig_option(
    default: str,
    *,
    only_with: str | None = None,
    unless: str | None = None,
    **settings: Any,  # noqa: ANN401  # click's settings
) -> Callable[[Command], Command]:
    """Return a decorator that adds `--kubeconfig`, and `--context` for `kube_context`."""
    context = click.option(
        "--context",
        envvar="BAYPLAN_CONTEXT",
        show_envvar=True,
        expose_value=False,
        callback=lambda ctx, _param, name: ctx.meta.update({_CONTEXT: name or None}),
        help="Context of the kubeconfig. Default: the current one.",
    )
    kubeconfig = click.option(
        "--kubeconfig",
        type=_Kubeconfig(only_with=only_with, unless=unless),
        envvar=["BAYPLAN_KUBECONFIG", "KUBECONFIG"],
        show_envvar=True,
        help=f"Path to the kubeconfig file. Default: {default}.",
        **settings,
    )
    return lambda command: kubeconfig(context(command))


def kube_context() -> str | None:
    """Return the running command's `--context`."""
    ctx = click.get_current_context(silent=True)
    return None if ctx is None else ctx.meta.get(_CONTEXT)


# For interactive commands only: a service must not pick up a user's credentials by default.
kubeconfig_option = _kubeconfig_option(
    "~/.kube/config, or the ServiceAccount in a pod", callback=_kubeconfig_or_default
)
# For a command that needs a cluster only with an eager `--live`: without it, a stale KUBECONFIG is no error.
live_kubeconfig_option = _kubeconfig_option(
    "~/.kube/config, or the ServiceAccount in a pod", only_with="live", callback=_kubeconfig_or_default
)
# The same for a command that needs a cluster unless it has an eager `--snapshot`.
offline_kubeconfig_option = _kubeconfig_option(
    "~/.kube/config, or the ServiceAccount in a pod", unless="snapshot", callback=_kubeconfig_or_default
)
kubeconfig_unless_files_option = _kubeconfig_option(
    "~/.kube/config, or the ServiceAccount in a pod", unless="files", callback=_kubeconfig_or_default
)
namespace_option = click.option(
    "--namespace",
    "-n",
    envvar="BAYPLAN_NAMESPACE",
    default=DEFAULT_NAMESPACE,
    callback=_object_name,
    show_envvar=True,
    show_default=True,
    help="Namespace where Bayplan is installed.",
)
_SERVICE_OPTIONS: Final = (
    _kubeconfig_option("the pod's ServiceAccount"),
    click.option(
        "--policy",
        type=_PolicyName(dir_okay=False, path_type=Path),
        callback=lambda _ctx, _param, name: policy_file(name),
        envvar="BAYPLAN_POLICY",
        default=DEFAULT_POLICY,
        show_envvar=True,
        show_default=True,
        help="Policy file or preset. Valid changes take effect without a restart.",
    ),
    click.option(
        "--log-level",
        type=click.Choice(LogLevel, case_sensitive=False),
        envvar="BAYPLAN_LOG_LEVEL",
        default=LogLevel.INFO.value,
        show_envvar=True,
        show_default=True,
        help="Minimum level of messages to log.",
    ),
    click.option(
        "--log-format",
        type=click.Choice(LogFormat, case_sensitive=False),
        envvar="BAYPLAN_LOG_FORMAT",
        default=LogFormat.TEXT.value,
        show_envvar=True,
        show_default=True,
        help="Log format: plain text, or one JSON object per line.",
    ),
    namespace_option,
    click.option(
        "--pod-name",
        envvar=["BAYPLAN_POD_NAME", "POD_NAME"],
        callback=_object_name,
        show_envvar=True,
        help="Name of this pod, used to identify it in Leases and annotations.",
    ),
    click.option(
        "--node-name",
        envvar=["BAYPLAN_NODE_NAME", "NODE_NAME"],
        show_envvar=True,
        help="Name of the node this pod runs on.",
    ),
)


def common_options(command: Command) -> Callable[..., Any]:
    """Add the options that both services share. The command receives them as `process: ProcessSettings`."""
    names = ProcessSettings.__dataclass_fields__.keys() - {"context"}

    @functools.wraps(command)
    def with_settings(**given: Any) -> Any:  # noqa: ANN401  # click passes whatever the other options are
        settings = ProcessSettings(**{name: given.pop(name) for name in names}, context=kube_context())
        return command(process=settings, **given)

    wrapped: Callable[..., Any] = with_settings
    for option in reversed(_SERVICE_OPTIONS):
        wrapped = option(wrapped)
    return wrapped


def port_option(flag: str, *, default: int, meaning: str) -> Callable[[Command], Command]:
    """Return an option for a listening port, which a matching `BAYPLAN_*` variable can also set."""
    variable = "BAYPLAN_" + flag.removeprefix("--").replace("-", "_").upper()
    kind = click.IntRange(0, 65535)
    return click.option(
        flag, type=kind, envvar=variable, default=default, show_envvar=True, show_default=True, help=meaning
    )


def diagnostics_access_option(diagnostics: str) -> Callable[[Command], Command]:
    """Return the option that says who may read a service's diagnostics."""
    return click.option(
        "--diagnostics-access",
        type=click.Choice(["any", "loopback"]),
        envvar="BAYPLAN_DIAGNOSTICS_ACCESS",
        default="any",
        show_envvar=True,
        show_default=True,
        help=f"Who may read {diagnostics}, which reveal pod names. Port forwarding counts as loopback.",
    )


output_option = click.option(
    "--output",
    "-o",
    type=click.Choice(["table", "json"], case_sensitive=False),
    default="table",
    show_default=True,
    help="Output format.",
)

policy_option = click.option(
    "--policy",
    type=POLICY_NAME,
    envvar="BAYPLAN_POLICY",
    show_envvar=True,
    help="Policy file or preset. Default: the installed policy if a cluster is asked, or else the built-in defaults.",
)


def in_writable_folder(_ctx: click.Context, _param: click.Parameter, file: Path | None) -> Path | None:
    """Reject an output file that cannot be created, before any work is done."""
    if file is not None and not file.exists() and not (file.parent.is_dir() and os.access(file.parent, os.W_OK)):
        raise click.BadParameter(f"cannot create {file}: {file.parent} is not a writable folder")
    return file


def refuse_overwriting(file: Path | None, *, inputs: tuple[Path | None, ...]) -> None:
    """Reject an output file that is one of the command's inputs."""
    if file is not None and file.is_file() and any(one and one.is_file() and file.samefile(one) for one in inputs):
        raise click.UsageError(f"{file} is an input of this command and would be overwritten; choose another file")


html_option = click.option(
    "--html",
    type=click.Path(dir_okay=False, writable=True, path_type=Path),
    callback=in_writable_folder,
    help="Also write an interactive, self-contained HTML report to this file.",
)


def console() -> Console:
    """Return a console for standard output.

    Its width comes from `COLUMNS` or the terminal. If there is neither, the width is unlimited.
    """
    wide = None if sys.stdout.isatty() or os.environ.get("COLUMNS") else _UNLIMITED_WIDTH
    return FilteredConsole(width=wide)


def set_up_logging(level: LogLevel, log_format: LogFormat, *, stream: TextIO | None = None) -> None:
    """Send messages at `level` and above to `stream` (default: standard error), replacing existing handlers."""
    handler = LogHandler(stream or sys.stderr)
    handler.setFormatter(JsonLines() if log_format is LogFormat.JSON else TextLines())
    root = logging.getLogger()
    for old in tuple(root.handlers):
        root.removeHandler(old)
    root.addHandler(handler)
    root.setLevel(level.upper())
    for name in _NOISY_LOGGERS:
        logging.getLogger(name).setLevel(max(logging.WARNING, root.level))
    logging.captureWarnings(capture=True)


def _log_timestamp(record: logging.LogRecord) -> str:
    return datetime.fromtimestamp(record.created, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _extras(record: logging.LogRecord) -> dict[str, Any]:
    """Return the fields that the caller passed in `extra=`."""
    return {name: value for name, value in vars(record).items() if name not in _LOG_RECORD_FIELDS}


class TextLines(logging.Formatter):
    """Formats log records as text: `2026-01-02T03:04:05.678Z INFO  sources.kube: message key=value`."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the record as one line, followed by its traceback if it has one."""
        extras = "".join(f" {name}={value}" for name, value in _extras(record).items())
        line = f"{_log_timestamp(record)} {record.levelname:<7} {record.name}: {record.getMessage()}{extras}"
        traceback = self.formatException(record.exc_info).split("\n") if record.exc_info else ()
        return "\n".join(map(printable, (line, *traceback)))


class JsonLines(logging.Formatter):
    """One JSON object per line, with `time`, `level`, `logger`, `message`, any extra fields, and `exception`."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the record as one line; values that JSON cannot encode become strings."""
        fields = _extras(record) | {
            "time": _log_timestamp(record),
            "level": record.levelname.lower(),
            "logger": record.name,
            "message": record.getMessage(),
        }
        if record.exc_info:
            fields["exception"] = self.formatException(record.exc_info)
        return escape_document(json.dumps(fields, default=str, ensure_ascii=False))


class Exit(IntEnum):
    """The exit codes of `bayplan`, documented in docs/reference/cli.md.

    An unexpected exception is a bug, and exits with a traceback and status 1.
    """

    OK = 0
    INTERNAL = 1
    USAGE = 2
    BAD_POLICY = 3
    NO_LEASE = 4
    UNREACHABLE = 5
    BAD_SNAPSHOT = 6
    NO_SIGNALS = 7
    BAD_SIGNALS = 8
    UNHEALTHY = 9
    UNCHECKED = 10
    INTERRUPTED = interrupts.INTERRUPTED


class BadPolicy(click.ClickException):
    """An error for an invalid policy, printed with one problem per line."""

    exit_code = Exit.BAD_POLICY

    def __init__(self, problems: Sequence[PolicyProblem]) -> None:
        super().__init__("\n".join(str(problem) for problem in problems))

    def show(self, file: object = None) -> None:  # noqa: ARG002  # click's signature
        """Print the errors without click's prefix, so that editors can parse file and line."""
        echo(*self.format_message().split("\n"), err=True)


@contextmanager
def exit_on_bad_policy() -> Iterator[None]:
    """Turn `PolicyErrors` raised in the block into `BadPolicy`."""
    try:
        yield
    except PolicyErrors as errors:
        raise BadPolicy(errors.problems) from errors


class NoLease(click.ClickException):
    """A `--once` run did nothing because another process holds the leader Lease."""

    exit_code = Exit.NO_LEASE


class ClusterUnreachable(click.ClickException):
    """The Kubernetes API is unreachable or rejects the request."""

    exit_code = Exit.UNREACHABLE


class BadSnapshot(click.ClickException):
    """An error for an invalid snapshot or solver problem file, printed with one problem per line."""

    exit_code = Exit.BAD_SNAPSHOT

    def show(self, file: object = None) -> None:  # noqa: ARG002  # click's signature
        """Print the errors without click's prefix."""
        echo(*self.format_message().split("\n"), err=True)


class NotInstalled(click.ClickException):
    """The command needs an optional dependency that is not installed."""

    exit_code = Exit.USAGE


def stop_on_signals(stop: threading.Event | None = None) -> threading.Event:
    """Return an event that is set on SIGTERM or SIGINT. Repeating the signal ends the process.

    Must be called in the main thread, as Python delivers signals there.
    """
    event = stop or threading.Event()

    def on_signal(number: int, _frame: FrameType | None) -> None:
        signal.signal(number, signal.SIG_DFL if number == signal.SIGTERM else signal.default_int_handler)
        # The interrupted thread may hold the event's lock, inside `wait`, and would then wait for itself.
        setter = threading.Thread(target=event.set, name="stop", daemon=True)
        setter.start()
        setter.join(timeout=1)

    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, on_signal)
    return event


EXPIRED_HINT: Final = "the credentials were rejected and may have expired: log in again"
MANDATORY_KINDS: Final = ("nodes", "pods")  # any other unreadable kind only makes rails refuse
