"""Checks the KubeSchedulerConfiguration for mistakes, and compares it with the extender's metrics."""

import math
from collections.abc import Iterator
from typing import Final

from bayplan.findings import Finding, error, note, unchecked, warning
from bayplan.installation.reader import EXTENDER, InstallationReader
from bayplan.installation.replicas import ReplicaStatus
from bayplan.installation.scheduler_config import (
    DEFAULT_TIMEOUT,
    ExtenderEntry,
    KubeSchedulerConfiguration,
    configurations,
    own_entries,
)

_TOLERATED_LATE: Final = 0.01


def check_entries(installation: InstallationReader) -> Iterator[Finding]:
    """Find a missing or wrong entry for the extender."""
    for configuration in configurations(installation):
        entries = own_entries(installation, configuration)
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
        for entry in own_entries(installation, configuration):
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
        enough = max(0.5, 2 * timeout, 2 * mean, 2 * high if math.isfinite(high) else DEFAULT_TIMEOUT)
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
