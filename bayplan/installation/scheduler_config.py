"""Reads the KubeSchedulerConfiguration of each kube-scheduler that should call the extender."""

import re
from collections.abc import Iterator
from typing import Any, Final

from pydantic import BaseModel, ConfigDict, ValidationError, field_validator, model_validator
from pydantic.alias_generators import to_camel

from bayplan.findings import CannotCheckError
from bayplan.installation.reader import EXTENDER, REAPPLY, SCHEDULER, InstallationReader, InstalledContainer
from policies.model.fields import shown
from sources.input_files import LARGEST_SETTINGS, InputError, parse_foreign_yaml, read_input

DEFAULT_TIMEOUT: Final = 5.0
_UNITS: Final = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1.0, "m": 60.0, "h": 3600.0}
_DURATION: Final = rf"(\d+(?:\.\d*)?|\.\d+)({'|'.join(_UNITS)})"
_GIVE_FILE: Final = "pass a copy of kube-scheduler's --config file: bayplan doctor --scheduler-config FILE"


class _ConfigurationPart(BaseModel):
    model_config = ConfigDict(alias_generator=to_camel, frozen=True)

    @model_validator(mode="before")
    @classmethod
    def _without_nulls(cls, raw: object) -> object:
        return {key: value for key, value in raw.items() if value is not None} if isinstance(raw, dict) else raw


class ExtenderEntry(_ConfigurationPart):
    """An entry in kube-scheduler's `extenders` list, with its defaults. `http_timeout` is in seconds."""

    url_prefix: str = ""
    filter_verb: str = ""
    prioritize_verb: str = ""
    preempt_verb: str = ""
    bind_verb: str = ""
    http_timeout: float = DEFAULT_TIMEOUT
    node_cache_capable: bool = False
    ignorable: bool = False
    managed_resources: tuple[Any, ...] = ()

    @field_validator("http_timeout", mode="before")
    @classmethod
    def _go_duration(cls, text: object) -> float:
        if not isinstance(text, str) or not re.fullmatch(f"0|({_DURATION})+", text):
            raise ValueError(f"{shown(text)} is not a duration such as 500ms")
        return sum(float(number) * _UNITS[unit] for number, unit in re.findall(_DURATION, text)) or DEFAULT_TIMEOUT


class ProfileEntry(_ConfigurationPart):
    """An entry in kube-scheduler's `profiles` list."""

    scheduler_name: str = "default-scheduler"
    percentage_of_nodes_to_score: int | None = None
    plugins: dict[str, Any] = {}
    plugin_config: tuple[Any, ...] = ()


class LeaderElectionEntry(_ConfigurationPart):
    """The Lease that kube-scheduler's replicas use for leader election."""

    leader_elect: bool = True
    resource_namespace: str = "kube-system"
    resource_name: str = "kube-scheduler"


class KubeSchedulerConfiguration(_ConfigurationPart):
    """The parts of kube-scheduler's configuration that matter to Bayplan. `origin` says where they were read from."""

    origin: str
    extenders: tuple[ExtenderEntry, ...] = ()
    profiles: tuple[ProfileEntry, ...] = (ProfileEntry(),)
    percentage_of_nodes_to_score: int = 0
    leader_election: LeaderElectionEntry = LeaderElectionEntry()

    def fix(self, change: str) -> str:
        """Return instructions for a configuration change, which takes effect only when kube-scheduler restarts."""
        return f"in {self.origin}, {change}; then restart kube-scheduler"


def parse_configuration(text: str | bytes, origin: str) -> KubeSchedulerConfiguration:
    """Read a configuration.

    Raises:
        CannotCheckError: the text is not a valid KubeSchedulerConfiguration.
    """
    try:
        raw = next(iter(parse_foreign_yaml(text)), None)  # kube-scheduler reads only the first document
        if isinstance(raw, dict) and raw.get("kind") == "KubeSchedulerConfiguration":
            fields = raw | {"origin": origin, "profiles": raw.get("profiles") or None}
            return KubeSchedulerConfiguration.model_validate(fields)
        why = "it lacks `kind: KubeSchedulerConfiguration`"
    except InputError as problem:
        why = str(problem)
    except ValidationError as problem:
        why = "; ".join(f"{'.'.join(map(str, detail['loc']))}: {detail['msg']}" for detail in problem.errors())
    raise CannotCheckError(
        f"{origin} cannot be read: {why}", "compare it with docs/setup/layouts.md#add-the-extender-to-kube-scheduler"
    )


def mounted_configuration(
    installation: InstallationReader, container: InstalledContainer
) -> KubeSchedulerConfiguration:
    """Return the configuration of a kube-scheduler in Bayplan's namespace, from its ConfigMap or the given file."""
    file = installation.mounted(container, container.option("--config"))
    if file is None:
        return _given_configuration(installation)
    if file.text is None:
        raise CannotCheckError(f"{file}, which {container} mounts, does not exist", REAPPLY)
    return parse_configuration(file.text, str(file))


def _given_configuration(installation: InstallationReader) -> KubeSchedulerConfiguration:
    if installation.scheduler_config is None:
        raise CannotCheckError("kube-scheduler's configuration file cannot be read through the API", _GIVE_FILE)
    file = installation.scheduler_config
    try:
        return parse_configuration(read_input(file, limit=LARGEST_SETTINGS), str(file))
    except InputError as problem:
        raise CannotCheckError(f"{file}: {problem}", _GIVE_FILE) from problem


def configurations(installation: InstallationReader) -> Iterator[KubeSchedulerConfiguration]:
    """Yield the configuration of every kube-scheduler that should call an extender."""
    ours = installation.containers_of(SCHEDULER)
    yield from (mounted_configuration(installation, container) for container in ours)
    if installation.scheduler_config or set(map(str, installation.running(EXTENDER))) - set(map(str, ours)):
        yield _given_configuration(installation)


def own_entries(installation: InstallationReader, configuration: KubeSchedulerConfiguration) -> list[ExtenderEntry]:
    """Return the `extenders` entries that point to Bayplan.

    Such an entry has a URL that ends in `/v1`, and that uses the extender's port or contains "bayplan".
    """
    ends = tuple(f":{container.option('--port', '8888')}/v1" for container in installation.running(EXTENDER))
    urls = ((entry, entry.url_prefix.rstrip("/")) for entry in configuration.extenders)
    return [entry for entry, url in urls if url.endswith(ends) or ("bayplan" in url and url.endswith("/v1"))]


def lacks_entry(installation: InstallationReader) -> bool:
    """Return whether no kube-scheduler is configured to call the extender."""
    return not any(own_entries(installation, configuration) for configuration in configurations(installation))
