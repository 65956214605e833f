"""Where this command's chart is, and the Helm commands that messages print."""

import os
import shlex
from contextlib import suppress
from pathlib import Path
from typing import Final

import click
from click.core import ParameterSource

from bayplan.options import DEFAULT_NAMESPACE, kube_context

VALUES_FILE: Final = "values.yaml"
_PACKAGE: Final = Path(__file__).parent
_STAMP: Final = "published-chart.txt"  # a release's build writes `oci://... --version X` into it


def is_published() -> bool:
    """Return whether the chart is a published one, which knows where its images are."""
    return (_PACKAGE / _STAMP).is_file()


def _chart() -> str:
    """Return the shell words for the chart: its published address, the wheel's copy, or the checkout's."""
    if is_published():
        return (_PACKAGE / _STAMP).read_text("utf-8").strip()
    for folder in (_PACKAGE / "deploy/chart", _PACKAGE.parent / "deploy/chart"):
        if (folder / "Chart.yaml").is_file():
            with suppress(ValueError, OSError):
                return shlex.quote(str(folder.relative_to(Path.cwd())))
            return shlex.quote(str(folder))
    return "CHART"  # the images carry none


def _own_kubeconfig() -> Path | None:
    """Return the running command's kubeconfig, unless Helm and kubectl would find it by themselves."""
    if (context := click.get_current_context(silent=True)) is None:
        return None
    typed = context.get_parameter_source("kubeconfig") is ParameterSource.COMMANDLINE
    return context.params.get("kubeconfig") if typed or os.environ.get("BAYPLAN_KUBECONFIG") else None


def cluster_flags(context_flag: str = "--context") -> str:
    """Return the flags that make another command reach the running command's cluster, each after a space."""
    flags = (("--kubeconfig", _own_kubeconfig()), (context_flag, kube_context()))
    return "".join(f" {flag} {shlex.quote(str(value))}" for flag, value in flags if value is not None)


def helm_command(verb: str, *flags: str, namespace: str = DEFAULT_NAMESPACE, release: str = "bayplan") -> str:
    """Return a command that installs or upgrades the chart. The flags are already quoted."""
    creating = "--create-namespace" if "install" in verb else ""
    words = ("helm", verb, shlex.quote(release), _chart(), "-n", shlex.quote(namespace), creating, *flags)
    return " ".join(filter(None, map(str.strip, words)))


def upgrade_command(*, namespace: str, release: str) -> str:
    """Return the one command that applies a changed values file. The chart's _notes.tpl prints the same.

    `--reuse-values` keeps what the release has and the file lacks, such as `enforce`. It cannot remove a key, so advice
    always gives a value.
    """
    flags = f"--reuse-values -f {VALUES_FILE}"
    return helm_command("upgrade", flags, cluster_flags("--kube-context"), namespace=namespace, release=release)


def setting(path: str, value: str) -> str:
    """Return a value of the chart as advice spells it, such as "`gates: true` under `steering`"."""
    section, _, key = path.rpartition(".")
    return f"`{key}: {value}` under `{section}`" if section else f"`{key}: {value}`"


def write_value(path: str, value: str) -> str:
    """Return the advice to give a value of the chart."""
    return f"write {setting(path, value)} into {VALUES_FILE}"
