"""Writes the file that makes the cluster's own kube-scheduler call an extender on its host.

With `--config`, kube-scheduler ignores six of its flags, so the file repeats their values. The flags for leader
election and all others still apply (cmd/kube-scheduler/app/options in Kubernetes).
"""

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

import yaml

from bayplan.assess.fitting.control_plane import SCHEDULER_FILE, ControlPlane, Distribution
from bayplan.assess.fitting.pod_flags import Flags, is_hidden
from policies.values.grouping import group_by

_KUBEADM_FLAGS: Final = {"kubeconfig": "/etc/kubernetes/scheduler.conf"}
_HEAD: Final = """\
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
"""
# What the extender needs of deploy/recipes/control-plane-host/scheduler-configuration.yaml.
_EXTENDER_SETTINGS: Final = """\
extenders:
- {urlPrefix: "http://127.0.0.1:8888/v1", filterVerb: filter, prioritizeVerb: prioritize, preemptVerb: preempt,
   weight: 4, httpTimeout: 500ms, nodeCacheCapable: true, ignorable: true}
"""
_ALL_NODES: Final = "percentageOfNodesToScore: 100\n"
_EVERY_HOST: Final = "each control-plane host"
HOW_TO_LOAD: Final = (
    f"Mount that folder in kube-scheduler's static pod, and give it --config={SCHEDULER_FILE}.",
    "To leave kube-scheduler alone, use --layout webhook.",
    "So that kubeadm's upgrades keep the change, see docs/setup/layouts.md#add-the-extender-to-kube-scheduler.",
)
_CHECK_FIRST: Final = (
    "FIRST compare this with kube-scheduler's real flags, which could not all be read. --config voids these:",
    "--kubeconfig: with a wrong path in clientConnection.kubeconfig, kube-scheduler does not start.",
    "--profiling, --contention-profiling: copy them to enableProfiling and enableContentionProfiling.",
    "--kube-api-qps, --kube-api-burst, --kube-api-content-type: copy them to clientConnection.qps, burst, contentType.",
    "If it has --config already, add only extenders to that file, and percentageOfNodesToScore if it is printed.",
)


def _boolean(text: str) -> bool:
    if text.lower() not in {"1", "t", "true", "0", "f", "false"}:
        raise ValueError(text)
    return text.lower() in {"1", "t", "true"}


def _number(text: str) -> float:
    number = float(text)
    return int(number) if number.is_integer() else number


# For each flag that `--config` voids: its field in the file, and how to read its value.
_Fields = Mapping[str, tuple[str, Callable[[str], object]]]
_CONNECTION_FIELDS: Final[_Fields] = {
    "kubeconfig": ("kubeconfig", str),
    "kube-api-qps": ("qps", _number),
    "kube-api-burst": ("burst", int),
    "kube-api-content-type": ("contentType", str),
}
_PROFILING_FIELDS: Final[_Fields] = {
    "profiling": ("enableProfiling", _boolean),
    "contention-profiling": ("enableContentionProfiling", _boolean),
}
_FIELDS: Final[_Fields] = {**_CONNECTION_FIELDS, **_PROFILING_FIELDS}


@dataclass(frozen=True, slots=True, kw_only=True)
class SchedulerFile:
    """What to do on some hosts: save `text` as `path`, or if the file `exists`, add it there. Then follow `steps`.

    Without `hosts`, it is for all of them. `is_guess` says that the scheduler's flags could not all be read.
    """

    path: str
    text: str
    steps: Sequence[str]
    exists: bool = False
    is_guess: bool = False
    hosts: Sequence[str] = ()

    @property
    def heading(self) -> str:
        """The sentence above the text."""
        hosts = ", ".join(self.hosts) or _EVERY_HOST
        if self.exists:
            return f"After installing, add this to kube-scheduler's configuration {self.path} on {hosts}:"
        return f"After installing, save this on {hosts} as {self.path}:"


def scheduler_files(control_plane: ControlPlane, *, all_nodes: bool) -> list[SchedulerFile]:
    """Return one file for all hosts, or if their flags differ, one for each group of equal hosts.

    With `all_nodes`, kube-scheduler weighs every node for each pod in place of its default sample.
    """
    flags = control_plane.scheduler_flags
    hosts_by_file = group_by(flags, lambda host: _file_for(flags[host], control_plane.distribution))
    if len(hosts_by_file) > 1:
        files = [replace(file, hosts=hosts) for file, hosts in hosts_by_file.items()]
    else:
        files = [*hosts_by_file] or [_file_for(Flags(), control_plane.distribution)]
    if all_nodes:
        return [replace(file, text=file.text + _ALL_NODES) for file in files]
    return files


def scheduler_warnings(files: Sequence[SchedulerFile]) -> Iterator[str]:
    """Say what the user must know before copying a file."""
    if len(files) > 1:
        yield "kube-scheduler's flags differ between the control-plane hosts, so they need different files"
    if any(file.is_guess for file in files):
        yield "kube-scheduler's flags could not all be read: compare its file with them, or it may not start"


def _file_for(flags: Flags, distribution: Distribution | None) -> SchedulerFile:
    usual = (distribution.usual_flags if distribution else None) or _KUBEADM_FLAGS
    relevant = {name: value for name, value in flags.values.items() if name in _FIELDS or name == "config"}
    readable = {name: value for name, value in relevant.items() if _is_readable(name, value)}
    is_guess = not flags.is_complete or readable != relevant
    if relevant.get("config") or (not flags.is_complete and "config" in usual):
        path = readable.get("config") or usual.get("config") or "(the file in its flag --config)"
        return _addition_to(path, distribution)
    if not flags.is_complete:
        readable = {**usual, **readable}
    elif "kubeconfig" in relevant:
        readable.setdefault("kubeconfig", usual.get("kubeconfig", _KUBEADM_FLAGS["kubeconfig"]))
    steps: tuple[str, ...] = (distribution.how_to_configure,) if distribution else HOW_TO_LOAD
    if is_guess:
        steps = (*_CHECK_FIRST, *steps)
    return SchedulerFile(path=SCHEDULER_FILE, text=_configuration(readable), steps=steps, is_guess=is_guess)


def _addition_to(path: str, distribution: Distribution | None) -> SchedulerFile:
    """A second `--config` would replace the user's settings, so ours are added to theirs."""
    if distribution and "config" in distribution.usual_flags:
        last_step = distribution.how_to_configure
    else:
        last_step = "Then restart kube-scheduler, which reads the file only when it starts."
    steps = ("If the file has one of these keys, change that key, and keep any other extenders.", last_step)
    return SchedulerFile(path=path, text=_EXTENDER_SETTINGS, steps=steps, exists=True)


def _is_readable(name: str, value: str) -> bool:
    if is_hidden(value):
        return False
    try:
        if name in _FIELDS:
            _FIELDS[name][1](value)
    except ValueError:
        return False
    return True


def _configuration(flags: Mapping[str, str]) -> str:
    lines = []
    if names := [name for name in _CONNECTION_FIELDS if name in flags]:
        connection = dict(_setting(name, flags[name]) for name in names)
        lines.append(_line("clientConnection", connection, flags=names))
    for name in _PROFILING_FIELDS:
        if name in flags:
            key, value = _setting(name, flags[name])
            lines.append(_line(key, value, flags=[name]))
    return _HEAD + "".join(lines) + _EXTENDER_SETTINGS


def _setting(flag: str, text: str) -> tuple[str, object]:
    key, read = _FIELDS[flag]
    return key, read(text)


def _line(key: str, value: object, *, flags: Sequence[str]) -> str:
    in_brackets = yaml.safe_dump([value], default_flow_style=True, sort_keys=False, width=math.inf).strip()
    origin = f"flag --{flags[0]}, which is" if len(flags) == 1 else "flags, which are"
    return f"{key}: {in_brackets[1:-1]}  # as in its {origin} then ignored\n"


CONFIGURATION: Final = _configuration(_KUBEADM_FLAGS)
"""The file for a kube-scheduler with kubeadm's default flags."""
