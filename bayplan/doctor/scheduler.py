"""Checks the KubeSchedulerConfiguration for mistakes, and compares it with the extender's metrics."""

import math
import re
from collections.abc import Iterator
from typing import Any, Final

from pydantic import BaseModel, ConfigDict, ValidationError, field_validator, model_validator
from pydantic.alias_generators import to_camel

from bayplan.doctor.findings import CannotCheckError, Finding, error, note, unchecked, warning
from bayplan.doctor.installation import EXTENDER, REAPPLY, SCHEDULER, InstallationReader, InstalledContainer
from bayplan.doctor.replicas import ReplicaStatus
from policies.model.fields import shown
from sources.input_files import LARGEST_SETTINGS, InputError, parse_foreign_yaml, read_input

_DEFAULT_TIMEOUT: Final = 5.0
_TOLERATED_LATE: Final = 0.01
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
    http_timeout: float = _DEFAULT_TIMEOUT
    node_cache_capable: bool = False
    ignorable: bool = False
    managed_resources: tuple[Any, ...] = ()

    @field_validator("http_timeout", mode="before")
    @classmethod
    def _go_duration(cls, text: object) -> float:
        if not isinstance(text, str) or not re.fullmatch(f"0|({_DURATION})+", text):
            raise ValueError(f"{shown(text)} is not a duration such as 500ms")
        return sum(float(number) * _UNITS[unit] for number, unit in re.findall(_DURATION, text)) or _DEFAULT_TIMEOUT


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
    ours = [container for container in installation.containers if container.service == SCHEDULER]
    yield from (mounted_configuration(installation, container) for container in ours)
    if installation.scheduler_config or set(map(str, installation.running(EXTENDER))) - set(map(str, ours)):
        yield _given_configuration(installation)


def _entries(installation: InstallationReader, configuration: KubeSchedulerConfiguration) -> list[ExtenderEntry]:
    """Return the `extenders` entries that point to Bayplan.

    Such an entry has a URL that ends in `/v1`, and that uses the extender's port or contains "bayplan".
    """
    ends = tuple(f":{container.option('--port', '8888')}/v1" for container in installation.running(EXTENDER))
    urls = ((entry, entry.url_prefix.rstrip("/")) for entry in configuration.extenders)
    return [entry for entry, url in urls if url.endswith(ends) or ("bayplan" in url and url.endswith("/v1"))]


def lacks_entry(installation: InstallationReader) -> bool:
    """Return whether no kube-scheduler is configured to call the extender."""
    return not any(_entries(installation, configuration) for configuration in configurations(installation))


def check_entries(installation: InstallationReader) -> Iterator[Finding]:
    """Find a missing or wrong entry for the extender."""
    for configuration in configurations(installation):
        entries = _entries(installation, configuration)
        if not entries:
            urls = ", ".join(extender.url_prefix for extender in configuration.extenders) or "no extender"
            port = installation.running(EXTENDER)[0].option("--port", "8888")
            change = f"add an entry for Bayplan to `extenders`, with a urlPrefix that ends in :{port}/v1"
            yield error(f"kube-scheduler does not call Bayplan: it calls {urls}", configuration.fix(change))
        for entry in entries:
            for seen, change in _entry_faults(entry):
                yield error(seen, configuration.fix(f"{change} for the extender {entry.url_prefix}"))


def _entry_faults(entry: ExtenderEntry) -> Iterator[tuple[str, str]]:
    if not entry.ignorable:
        yield "ignorable is false: while the extender is down, no pod is scheduled", "set `ignorable: true`"
    if not entry.node_cache_capable:
        effect = "calls carry full Node objects, and kube-scheduler's own scores see every node as empty"
        yield f"nodeCacheCapable is false: {effect}", "set `nodeCacheCapable: true`"
    for verb, given, effect in (
        ("filter", entry.filter_verb, "no node is filtered out for overload, moves or plans"),
        ("prioritize", entry.prioritize_verb, "nodes with spare capacity are not preferred"),
        ("preempt", entry.preempt_verb, "pods may be preempted on nodes that the filter then rejects"),
    ):
        if given != verb:
            yield f"{verb}Verb is {repr(given) if given else 'not set'}: {effect}", f"set `{verb}Verb: {verb}`"
    if entry.bind_verb:
        yield "bindVerb is set, but Bayplan binds no pods", "remove `bindVerb`"
    if entry.managed_resources:
        yield "managedResources is set: pods that request none of them bypass Bayplan", "remove `managedResources`"


def check_timeout(installation: InstallationReader) -> Iterator[Finding]:
    """Compare `httpTimeout` with the extender's latency."""
    for configuration in configurations(installation):
        for entry in _entries(installation, configuration):
            for replica in installation.replicas:
                yield from _late_calls(replica, entry.http_timeout, configuration)
    if not installation.replicas or any(replica.samples is None for replica in installation.replicas):
        yield unchecked(
            "cannot compare httpTimeout with the extender's latency: not every replica's metrics could be read",
            "see the check `extender`",
        ).explained_by(EXTENDER)
    elif not any(replica.total("request_seconds_bucket", le="+Inf") for replica in installation.replicas):
        yield note(
            "the extender has received no calls since it started, so there is no latency to compare with httpTimeout",
            "run `bayplan doctor` again after a pod in scope has been scheduled",
        )


def _late_calls(replica: ReplicaStatus, timeout: float, configuration: KubeSchedulerConfiguration) -> Iterator[Finding]:
    by_verb: dict[str, dict[float, float]] = {}
    for sample in replica.series("request_seconds_bucket"):
        by_verb.setdefault(sample.labels["verb"], {})[float(sample.labels["le"])] = sample.value
    for verb, within in by_verb.items():
        calls = within[math.inf]
        # The 99th percentile lies above `low` and is at most `high`.
        high = min(bound for bound, count in within.items() if calls - count <= _TOLERATED_LATE * calls)
        low = max((bound for bound in within if bound < high), default=0.0)
        if not calls or high <= timeout:
            continue
        mean = replica.total("request_seconds_sum", verb=verb) / calls
        enough = max(0.5, 2 * timeout, 2 * mean, 2 * high if math.isfinite(high) else _DEFAULT_TIMEOUT)
        seen = (
            f"httpTimeout is {timeout * 1000:g}ms, and {calls - within.get(low, 0):.0f} of {calls:.0f} {verb} calls "
            f"to {replica.name} took over {low * 1000:g}ms (overall mean: {mean * 1000:.1f}ms)"
        )
        fix = "give the extender more CPU, or " + configuration.fix(f"set `httpTimeout: {enough * 1000:.0f}ms`")
        if not math.isfinite(high):  # no timeout is above the histogram's last bucket
            fix += "\nrestart the extender to reset its counters"
        if max(low, mean) >= timeout:
            yield error(f"{seen}: kube-scheduler discards late answers", fix)
        else:
            yield unchecked(f"{seen}: the histogram is too coarse to tell whether they were late", fix)


def check_calls(installation: InstallationReader) -> Iterator[Finding]:
    """Report filter calls that carried full Node objects.

    They show that `nodeCacheCapable` is false, even if kube-scheduler's configuration file cannot be read.
    """
    whole = sum(replica.total("whole_object_requests_total", verb="filter") for replica in installation.replicas)
    calls = sum(replica.total("request_seconds_count", verb="filter") for replica in installation.replicas)
    if whole:
        finding = error if whole >= calls else warning  # the counters keep their values after a fix
        yield finding(
            f"{whole:.0f} of {calls:.0f} filter calls since the extender started carried full Node objects: "
            "they came from a kube-scheduler with nodeCacheCapable: false",
            "set `nodeCacheCapable: true` for every kube-scheduler and restart it\n"
            "restart the extender to reset its counters",
        )
