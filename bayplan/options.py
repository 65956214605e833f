"""The options that several subcommands share, their validation, and the examples in their help."""

import functools
import os
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from importlib import resources
from pathlib import Path
from typing import Any, Final

import click
from pydantic import ValidationError

from bayplan.logs import LogFormat, LogLevel
from policies.model.fields import seconds
from policies.model.presets import DEFAULT_PRESET, preset_names
from policies.model.removed import REMOVED_PRESETS, describe_removed_preset
from policies.model.signals import Prometheus

DEFAULT_NAMESPACE: Final = "bayplan-system"
DEFAULT_POLICY: Final = Path("/etc/bayplan/policy.yaml")
_OBJECT_NAME: Final = re.compile(r"[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?")
_CONTEXT: Final = "bayplan.context"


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


def env_option[Command: Callable[..., Any]](flag: str, *names: str, **settings: Any) -> Callable[[Command], Command]:  # noqa: ANN401  # click's settings
    """Return an option that a variable can also set: `BAYPLAN_LOG_LEVEL` for `--log-level`."""
    variable = "BAYPLAN_" + flag.removeprefix("--").replace("-", "_").upper()
    return click.option(flag, *names, envvar=variable, show_envvar=True, **settings)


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
        if os.fspath(value) in REMOVED_PRESETS and not Path(value).is_file():
            self.fail(describe_removed_preset(os.fspath(value)), param, ctx)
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

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:  # noqa: ANN401  # click's signature
        if ctx is not None and _is_offline(ctx.params):  # a stale KUBECONFIG is then no error
            return Path(value)
        from sources.kube.credentials import kubeconfig_files  # noqa: PLC0415  # imports the Kubernetes client, which is slow

        for file in kubeconfig_files(Path(value)):
            super().convert(file, param, ctx)
        return Path(value)


def _is_offline(params: Mapping[str, Any]) -> bool:
    """Return whether a command's `--live`, `--snapshot` or FILES say that it needs no cluster. They must be eager."""
    if "live" in params:
        return not params["live"]
    files = params.get("files")
    return isinstance(params.get("snapshot"), Path) or (isinstance(files, tuple) and bool(files))


def _kubeconfig_or_default(_ctx: click.Context, _param: click.Parameter, given: Path | None) -> Path | None:
    """Fall back to kubectl's default kubeconfig outside a pod."""
    usual = default_kubeconfig_path()
    return usual if given is None and not in_pod() and usual.is_file() else given


def _kubeconfig_option[Command: Callable[..., Any]](
    default: str,
    **settings: Any,  # noqa: ANN401  # click's settings
) -> Callable[[Command], Command]:
    """Return a decorator that adds `--kubeconfig`, and `--context` for `kube_context`."""
    context = env_option(
        "--context",
        expose_value=False,
        callback=lambda ctx, _param, name: ctx.meta.update({_CONTEXT: name or None}),
        help="Context of the kubeconfig. Default: the current one.",
    )
    kubeconfig = click.option(
        "--kubeconfig",
        type=_Kubeconfig(exists=True, dir_okay=False, path_type=Path),
        envvar=["BAYPLAN_KUBECONFIG", "KUBECONFIG"],
        show_envvar=True,
        help=f"Path to the kubeconfig file. Default: {default}.",
        **settings,
    )
    return lambda command: kubeconfig(context(command))


def kube_context() -> str | None:
    ctx = click.get_current_context(silent=True)
    return None if ctx is None else ctx.meta.get(_CONTEXT)


# For interactive commands only: a service must not pick up a user's credentials by default.
kubeconfig_option = _kubeconfig_option(
    "~/.kube/config, or the ServiceAccount in a pod", callback=_kubeconfig_or_default
)
namespace_option = env_option(
    "--namespace",
    "-n",
    default=DEFAULT_NAMESPACE,
    callback=_object_name,
    show_default=True,
    help="Namespace where Bayplan is installed, not that of your workload.",
)
_SERVICE_OPTIONS: Final = (
    _kubeconfig_option("the pod's ServiceAccount"),
    env_option(
        "--policy",
        type=_PolicyName(dir_okay=False, path_type=Path),
        callback=lambda _ctx, _param, name: policy_file(name),
        default=DEFAULT_POLICY,
        show_default=True,
        help="Policy file or preset. Valid changes take effect without a restart.",
    ),
    env_option(
        "--log-level",
        type=click.Choice(LogLevel, case_sensitive=False),
        default=LogLevel.INFO.value,
        show_default=True,
        help="Minimum level of messages to log.",
    ),
    env_option(
        "--log-format",
        type=click.Choice(LogFormat, case_sensitive=False),
        default=LogFormat.TEXT.value,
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


def common_options[Command: Callable[..., Any]](command: Command) -> Callable[..., Any]:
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


def host_option[Command: Callable[..., Any]](flag: str, *, meaning: str) -> Callable[[Command], Command]:
    """Return an option for a listening address, which a matching `BAYPLAN_*` variable can also set."""
    return env_option(flag, type=str, default="127.0.0.1", show_default=True, help=meaning)


def port_option[Command: Callable[..., Any]](flag: str, *, default: int, meaning: str) -> Callable[[Command], Command]:
    """Return an option for a listening port, which a matching `BAYPLAN_*` variable can also set."""
    return env_option(flag, type=click.IntRange(0, 65535), default=default, show_default=True, help=meaning)


def diagnostics_access_option[Command: Callable[..., Any]](diagnostics: str) -> Callable[[Command], Command]:
    """Return the option that says who may read a service's diagnostics."""
    return env_option(
        "--diagnostics-access",
        type=click.Choice(["any", "loopback"]),
        default="any",
        show_default=True,
        help=f"Who may read {diagnostics}, which reveal pod names. Port forwarding counts as loopback.",
    )


def output_formats[Command: Callable[..., Any]](*formats: str, remark: str = "") -> Callable[[Command], Command]:
    """Return the option `--output`, whose default is the first format."""
    choices = click.Choice(formats, case_sensitive=False)
    meaning = f"Output format. {remark}".rstrip()
    return click.option("--output", "-o", type=choices, default=formats[0], show_default=True, help=meaning)


output_option = output_formats("table", "json")
wide_output_option = output_formats("table", "wide", "json", remark="`wide` is the table with every detail.")

policy_option = env_option(
    "--policy",
    type=POLICY_NAME,
    help=f"Policy file or preset. Default: the installed policy for a live cluster, or else {DEFAULT_PRESET}.",
)

whole_option = click.option(
    "--whole", is_flag=True, help="Treat saved files as one whole cluster, even if they look partial or mixed."
)


def check_whole(*, whole: bool, live: bool) -> None:
    """Reject `--whole` where no file is read."""
    if whole and live:
        raise click.UsageError("--whole applies to saved files, not to a live cluster")


def in_writable_folder(_ctx: click.Context, _param: click.Parameter, file: Path | None) -> Path | None:
    """Reject an output file that cannot be created, before any work is done."""
    if file == Path("-"):
        raise click.BadParameter("expected the name of a file, got -; for standard output, name /dev/stdout")
    if file is not None and not file.exists() and not (file.parent.is_dir() and os.access(file.parent, os.W_OK)):
        raise click.BadParameter(f"cannot create {file}: {file.parent} is not a writable folder")
    return file


def refuse_overwriting(file: Path | None, *, inputs: tuple[Path | None, ...]) -> None:
    """Reject an output file that is one of the command's inputs."""
    if file is None or not file.is_file():
        return
    if any(input_file and input_file.is_file() and file.samefile(input_file) for input_file in inputs):
        raise click.UsageError(f"{file} is an input of this command and would be overwritten; choose another file")


html_option = click.option(
    "--html",
    type=click.Path(dir_okay=False, writable=True, path_type=Path),
    callback=in_writable_folder,
    help="Also write an interactive, self-contained HTML report to this file.",
)


def check_destination(file: Path) -> None:
    """Reject a file that cannot be saved, before the cluster is read, which can take minutes."""
    if str(file) == "-":
        raise click.UsageError("expected a file name, got `-`: this command cannot write to standard output")
    if not file.resolve().parent.is_dir():
        raise click.UsageError(f"{file} cannot be written: there is no folder {file.resolve().parent}")


def checked_prometheus_url(url: str) -> str:
    """Validate `--prometheus-url` and return it in the form that a policy stores."""
    try:
        return Prometheus(url=url).url
    except ValidationError as error:
        message = error.errors()[0]["msg"].removeprefix("Value error, ")
        raise click.BadParameter(message, param_hint="--prometheus-url") from error


def examples(*command_lines: str) -> str:
    """Return an epilog for click, which does not wrap its lines again."""
    return "\n".join(["\b", "Examples:", *(f"  $ {line}" for line in command_lines)])
