"""Reads the present load of nodes, and finds the pods that cause it, without reading all pods."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import Executor
from contextlib import closing
from functools import partial
from typing import Any

from policies.buoyancy.saturation import Saturation, compute_saturation, per_unit
from policies.model.policy import Policy
from policies.values.cluster import Node
from policies.values.formatting import format_duration, format_number, format_quantity, format_share
from policies.values.pods import Pod
from policies.values.resources import CPU
from sources.kube.api import KubeApi, ask_server_time
from sources.kube.decode.fields import unix_seconds_or_none
from sources.metrics_server.pods import read_pod_usage
from sources.signals.factory import open_load
from sources.signals.prometheus.narrowing import NarrowedQueryRunner
from sources.signals.prometheus.reader import PrometheusReader, QuerySource
from sources.signals.reader import Inventory, SignalReader


class LoadUnreadableError(Exception):
    """The policy's source of signals gave no answer."""


class LoadReader:
    """Reads from the policy's source of signals, with the user's credentials."""

    def __init__(self, api: KubeApi, pool: Executor, policy: Policy, prometheus: Callable[[], QuerySource]) -> None:
        self._api = api
        self._pool = pool
        self._policy = policy
        self._prometheus = prometheus

    def saturation(self, nodes: Mapping[str, Node], *, at: float) -> Saturation:
        """Return the nodes' present scores and pressure.

        Raises:
            LoadUnreadableError: the source cannot be reached.
        """
        inventory = Inventory(nodes=nodes, server_time=partial(ask_server_time, self._api))
        with closing(self._open(inventory)) as reader:
            history = reader.history(at, span=0.0)
        if history.lost:
            raise LoadUnreadableError(history.lost)
        return compute_saturation(history, self._policy.signals, nodes=list(nodes))

    def pod_use(self, pods: Sequence[Pod], nodes: Mapping[str, Node], resource: str, *, at: float) -> dict[str, float]:
        """Return the usage of a resource by pod UID, for the pods that have a fresh sample.

        Without Prometheus it comes from metrics-server, since the kubelets cannot be reached from outside the cluster.

        Raises:
            LoadUnreadableError, ApiError, MalformedObject: the usage cannot be read.
        """
        if self._policy.signals.source != "prometheus":
            samples = [*self._pool.map(lambda pod: read_pod_usage(self._api, pod), pods)]  # a list would have all pods
            if pods and not any(samples):
                raise LoadUnreadableError("metrics-server is not installed, or has no samples of these pods")
            pairs = zip(pods, samples, strict=True)
            return {pod.uid: sample[resource] for pod, sample in pairs if sample and resource in sample}
        names = [*map(str, pods)]
        inventory = Inventory(nodes=nodes, pods=frozenset(names))
        runner = NarrowedQueryRunner(self._policy, inventory, residents=names, replicas=names)
        with closing(PrometheusReader(self._policy, self._prometheus(), lambda: inventory, asker=runner)) as reader:
            grid = reader.pods(resource, at)
            if not grid.objects and (failure := next(iter(reader.failures().values()), None)):
                raise LoadUnreadableError(failure)
        return {pod.uid: use for pod in pods if (use := grid.newest(str(pod))) is not None}

    def _open(self, inventory: Inventory) -> SignalReader:
        if self._policy.signals.source != "prometheus":
            return open_load(self._policy, lambda: inventory, api=self._api)
        return PrometheusReader(self._policy, self._prometheus(), lambda: inventory)


def measured_scores(row: Mapping[str, Any]) -> dict[str, float]:
    """Return the scores in the extender's description of a node, without the load that it assumes for new pods."""
    resources = row.get("resources", {}).items()
    return {name: reading["score"] - reading["assumed"] for name, reading in resources if reading["score"] is not None}


def measured_pressure(row: Mapping[str, Any]) -> dict[str, float]:
    """Return the part of those scores that is pressure, where there is any."""
    return {name: reading["pressure"] for name, reading in row.get("resources", {}).items() if "pressure" in reading}


def newest_scores(found: Saturation) -> dict[str, dict[str, float]]:
    """Return each node's fresh scores by resource."""
    rows = (zip(found.resources, scores, strict=True) for scores in found.scores[:, :, -1].T.tolist())
    # NaN, which stands for a missing score, fails the comparison.
    return {
        node: {name: score for name, score in row if score >= 0} for node, row in zip(found.nodes, rows, strict=True)
    }


def newest_pressure(found: Saturation, node: str) -> dict[str, float]:
    """Return the part of a node's newest scores that is pressure, where there is any."""
    if node not in found.row:
        return {}
    parts = zip(found.resources, found.pressure[:, found.row[node], -1].tolist(), strict=True)
    return {name: pressure for name, pressure in parts if pressure > 0}


def estimates_pressure(source: str | None) -> bool:
    """Return whether a source of metrics reports no pressure for any node, so that Bayplan estimates it from usage."""
    return source == "metrics-server"


def describe_load(
    scores: Mapping[str, float],
    full_at: Mapping[str, float] | None = None,
    *,
    pressure: Mapping[str, float] | None = None,
    estimated: bool = False,
) -> str:
    """Describe a node's scores, the highest first: `cpu 112% (96% usage + 16% pressure), memory 40% (limit 95%)`.

    A resource in `full_at` is shown as `kubectl top` and the records show it, since memory is never 102% used.
    `estimated` says that the pressure was not measured.
    """
    kind = "estimated pressure" if estimated else "pressure"

    def describe(name: str) -> str:
        if full := (full_at or {}).get(name):
            return f"{name} {format_share(scores[name] * full)} (limit {format_share(full)})"
        total, use = (round(100 * score) for score in (scores[name], scores[name] - (pressure or {}).get(name, 0.0)))
        parts = f" ({use}% usage + {total - use}% {kind})" if total > use else ""  # rounded so that they add up
        return f"{name} {format_share(scores[name])}{parts}"

    return ", ".join(map(describe, sorted(scores, key=lambda name: -scores[name])))


def reported_users(
    report: Mapping[str, Any], node: str, resource: str, *, pods: Iterable[Pod] | None, policy: Policy, now: float
) -> list[dict[str, Any]]:
    """Return a node's top users according to the descheduler's last cycle, with their `age` in seconds.

    If the node's present `pods` are known, users that have left since are omitted.
    """
    run = report.get("lastRun") or {}
    age = max(0, round(now - (unix_seconds_or_none(run.get("at")) or now)))
    present = None if pods is None else {*map(str, pods)}
    return [
        {key: value for key, value in user.items() if key != "node"}
        | {"age": age, "stale": age > policy.signals.stale_after}
        for user in run.get("topUsers") or ()
        if (user["node"], user["resource"]) == (node, resource) and (present is None or user["pod"] in present)
    ]


def describe_user(user: Mapping[str, Any]) -> str:
    """Describe a top user, with the age of a stale measurement: `uses 3.2 CPU, requests 0.5 (as of 5 min ago)`."""
    return _describe_use(user) + (f" (as of {format_duration(user['age'])} ago)" if user.get("stale") else "")


def _describe_use(user: Mapping[str, Any]) -> str:
    resource = user["resource"]
    if "share" in user:
        return f"uses {format_share(user['share'])} of {resource}"
    use, requests = (format_quantity(resource, round(user[key] * per_unit(resource))) for key in ("use", "requests"))
    if resource == CPU:
        use = f"{format_number(round(user['use'], 2))} CPU"
        requests = format_number(user["requests"])
    return f"uses {use}, requests {requests if user['requests'] else 'none'}"
