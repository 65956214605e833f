"""Chooses the policy that a command goes by: the one given with `--policy`, else the installed one, else the preset."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from pathlib import Path
from typing import Any, Final

import click

from bayplan.cluster.installations import find_installations
from bayplan.exits import BadPolicy, exit_on_bad_policy
from bayplan.options import is_preset, policy_file
from bayplan.policy_files import read_given_policy
from bayplan.terminal import echo
from policies.model.loading import LoadedPolicy, load, load_preset
from policies.model.policy import DEFAULT_SCHEDULER, Policy
from policies.model.presets import DEFAULT_PRESET
from sources.kube.api import ApiError, Forbidden, KubeApi, NotFound
from sources.kube.decode.fields import unix_seconds

POLICY_MAP: Final = "bayplan-policy"


class Origin(StrEnum):
    """Where a policy comes from."""

    FILE = "file"
    PRESET = "preset"
    INSTALLED = "installed"


@dataclass(frozen=True, slots=True)
class ChosenPolicy:
    """A policy with its origin, and the name of its file, preset or ConfigMap.

    `installations` has the namespaces where Bayplan was found, if this policy serves in place of an installed one.
    `changed_at` is when an installed policy was last written, if its ConfigMap tells.
    """

    loaded: LoadedPolicy
    origin: Origin
    name: str = ""
    installations: tuple[str, ...] = ()
    changed_at: float | None = None

    @property
    def policy(self) -> Policy:
        return self.loaded.policy

    @property
    def installed(self) -> bool:
        """Whether it comes from the cluster, so that the files and programs it names are not this machine's."""
        return self.origin is Origin.INSTALLED

    def __str__(self) -> str:
        return {
            Origin.FILE: f"the policy {self.name}",
            Origin.PRESET: f"the preset {self.name}",
            Origin.INSTALLED: "the installed policy",
        }[self.origin]

    def as_json(self) -> dict[str, str]:
        return {"origin": self.origin.value, "name": self.name, "hash": self.loaded.hash}

    def announce(self) -> None:
        """Say on standard error if this is the installed policy, which the command line does not show."""
        if self.installed:
            echo(f"using {self} ({self.name}, hash {self.loaded.hash}); --policy chooses another", err=True)


class NoInstalledPolicy(click.UsageError):
    """The installed policy cannot be read. It is `absent` if Bayplan is not installed in that namespace."""

    def __init__(self, where: str, cause: str, *, absent: bool) -> None:
        hint = "specify Bayplan's namespace (not the pod's) with --namespace, or its policy with --policy"
        super().__init__(f"the policy cannot be read from {where}: {cause}; {hint}")
        self.cause = cause
        self.absent = absent


def default_choice() -> ChosenPolicy:
    """Return the shipped preset, which a command goes by if no policy is given or installed."""
    return ChosenPolicy(load_preset(DEFAULT_PRESET), Origin.PRESET, DEFAULT_PRESET)


def as_if_installed(chosen: ChosenPolicy) -> ChosenPolicy:
    """Let the shipped preset cover the default scheduler's pods too, as the chart does. Leave other policies alone."""
    if (chosen.origin, chosen.name) != (Origin.PRESET, DEFAULT_PRESET):
        return chosen
    scope = chosen.policy.scope
    wider = scope.model_copy(update={"scheduler_names": (*scope.scheduler_names, DEFAULT_SCHEDULER)})
    return replace(chosen, loaded=replace(chosen.loaded, policy=chosen.policy.model_copy(update={"scope": wider})))


def given_policy(path: Path | None) -> ChosenPolicy:
    """Load the file or preset that `--policy` names, or the shipped preset if it names none."""
    if path is None:
        return default_choice()
    with exit_on_bad_policy():
        return ChosenPolicy(
            read_given_policy(policy_file(path)), Origin.PRESET if is_preset(path) else Origin.FILE, str(path)
        )


def read_policy_map(api: KubeApi, namespace: str) -> tuple[Mapping[str, Any], str]:
    """Return the ConfigMap that has the installed policy, and its name.

    Raises:
        NoInstalledPolicy: there is none, or the user may not read it.
    """
    where = f"ConfigMap {namespace}/{POLICY_MAP}"
    try:
        found = api.request("GET", f"/api/v1/namespaces/{namespace}/configmaps/{POLICY_MAP}").body
    except (NotFound, Forbidden) as error:
        raise NoInstalledPolicy(where, str(error), absent=isinstance(error, NotFound)) from error
    if (found.get("data") or {}).get("policy.yaml") is None:
        raise NoInstalledPolicy(where, "it has no policy.yaml", absent=False)
    return found, where


def data_changed_at(config_map: Mapping[str, Any]) -> float | None:
    """Return when a ConfigMap's data was last written, or None if its managed fields do not tell."""
    writers = config_map.get("metadata", {}).get("managedFields") or ()
    data_writers = (writer for writer in writers if "time" in writer and "f:data" in writer.get("fieldsV1", ()))
    return max((unix_seconds(writer["time"]) for writer in data_writers), default=None)


def installed_policy(api: KubeApi, namespace: str) -> ChosenPolicy:
    """Load the policy that Bayplan's services mount.

    Raises:
        NoInstalledPolicy, BadPolicy: it cannot be read, or is invalid.
    """
    config_map, where = read_policy_map(api, namespace)
    with exit_on_bad_policy():
        loaded = load(config_map["data"]["policy.yaml"], file=where)
    return ChosenPolicy(loaded, Origin.INSTALLED, where, changed_at=data_changed_at(config_map))


def installed_or(default: ChosenPolicy, api: KubeApi, namespace: str, *, expected: bool = True) -> ChosenPolicy:
    """Return the installed policy, or else `default`, and say why on standard error.

    Unless an installation is `expected`, a cluster without any is not remarked on.
    """
    try:
        return installed_policy(api, namespace)
    except NoInstalledPolicy as error:
        if error.absent:
            return _in_place_of_none(default, api, namespace, expected=expected)
        echo(f"warning: using {default}, because an installed policy cannot be read: {error.cause}", err=True)
        return with_installations(default, api, namespace)
    except BadPolicy as error:
        first = error.message.partition("\n")[0]
        echo(f"warning: using {default}, because the installed policy is invalid: {first}", err=True)
        return replace(default, installations=(namespace,))


def with_installations(chosen: ChosenPolicy, api: KubeApi, namespace: str) -> ChosenPolicy:
    """Add the namespaces that have Bayplan to a policy that is not the installed one."""
    try:
        found = find_installations(api, namespace, read_only=True).current
    except ApiError:  # the search only adds a hint
        return chosen
    return replace(chosen, installations=tuple(sorted(found)))


def _in_place_of_none(default: ChosenPolicy, api: KubeApi, namespace: str, *, expected: bool) -> ChosenPolicy:
    chosen = with_installations(default, api, namespace)
    using = f"using {default}, because no policy is installed in {namespace}"
    if others := [other for other in chosen.installations if other != namespace]:
        choice = others[0] if len(others) == 1 else "NAME"
        echo(f"warning: {using}; Bayplan is in {', '.join(others)}: add --namespace {choice}", err=True)
    elif chosen.installations or expected:
        echo(using, err=True)
    return chosen
