"""The status that the replicas of extender and descheduler report in `/readyz` and `/metrics`."""

from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from functools import partial
from http import HTTPStatus
from itertools import chain, repeat
from typing import Any, Final

from prometheus_client.parser import text_string_to_metric_families
from prometheus_client.samples import Sample

from policies.values.messages import RemarkCause, cause_of, decode_message
from sources.kube.api import ApiError
from sources.kube.extender_proxy import AdminPage, ExtenderPod
from sources.signals.prober import NOT_YET

type GetPage = Callable[[ExtenderPod, str], AdminPage]
_PREFIX: Final = "bayplan_extender_"


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplicaStatus:
    """The `/readyz` and `/metrics` responses of one extender replica.

    If `failure` is set, `samples` is None and `readyz` may be empty. `remarks_failure` is set if the replica reports
    problems whose details could not be read. `is_own_fault` means that the replica was reached, and itself answered
    with a server error.
    """

    name: str
    readyz: Mapping[str, Any] = field(default_factory=dict)
    samples: Sequence[Sample] | None = None
    failure: str = ""
    remarks_failure: str = ""
    is_own_fault: bool = False

    @property
    def remarks(self) -> list[str]:
        """The reported problems that do not affect readiness."""
        return [text for text in _decode_remarks(self.readyz) if cause_of(text) is not RemarkCause.WITHHELD]

    def series(self, name: str) -> list[Sample]:
        """Return the samples of a metric, given its name without the extender's prefix."""
        return [sample for sample in self.samples or () if sample.name == _PREFIX + name]

    def total(self, name: str, **labels: str) -> float:
        """Return the sum of a metric's samples that have these labels."""
        return sum(sample.value for sample in self.series(name) if labels.items() <= sample.labels.items())


def _decode_remarks(readyz: Mapping[str, Any]) -> list[str]:
    causes = chain(readyz.get("remarkCauses", ()), repeat(None))
    return [*map(decode_message, readyz.get("remarks", ()), causes, repeat(RemarkCause))]


def read_replicas(get_page: GetPage, pods: Sequence[ExtenderPod]) -> list[ReplicaStatus]:
    """Query all replicas in parallel, so that their timeouts do not add up."""
    with ThreadPoolExecutor() as pool:
        return list(pool.map(partial(_read_with_remarks, get_page), pods))


def _read_with_remarks(get_page: GetPage, pod: ExtenderPod) -> ReplicaStatus:
    """Read a replica's status through the API server's pod proxy.

    A replica may give the details of its problems only on loopback. Port forwarding is used only in that case, so
    permission on `pods/proxy` is enough to check a healthy replica.
    """
    status = _read(get_page, pod)
    if RemarkCause.WITHHELD not in map(cause_of, _decode_remarks(status.readyz)):
        return status
    forwarded = _read(get_page, replace(pod, loopback=True))
    if forwarded.failure and not forwarded.is_own_fault:
        return replace(status, remarks_failure=forwarded.failure)
    return forwarded


def _read(get_page: GetPage, pod: ExtenderPod) -> ReplicaStatus:
    try:
        page = get_page(pod, "/readyz")
        readyz = page.json()
        if "policyHash" not in readyz:
            return _unusable(pod, "/readyz", page)
        metrics_page = get_page(pod, "/metrics")
    except ApiError as problem:
        return ReplicaStatus(name=pod.name, failure=str(problem))
    try:
        samples = [sample for family in text_string_to_metric_families(metrics_page.text) for sample in family.samples]
    except ValueError:
        samples = []
    if not samples:
        return replace(_unusable(pod, "/metrics", metrics_page), readyz=readyz)
    return ReplicaStatus(name=pod.name, readyz=readyz, samples=samples)


def _unusable(pod: ExtenderPod, path: str, page: AdminPage) -> ReplicaStatus:
    """Describe an answer that is not the page. It is the pod's own, since `get_page` raises those of the proxy."""
    failure = f"{path} gave {page.status} {page.text[:80]!r}"
    return ReplicaStatus(name=pod.name, failure=failure, is_own_fault=page.status >= HTTPStatus.INTERNAL_SERVER_ERROR)


def read_readiness(get_page: GetPage, pods: Sequence[ExtenderPod]) -> dict[str, Mapping[str, Any]]:
    """Return the body of each pod's `/readyz` by its name, or an empty one if it does not answer."""

    def read(pod: ExtenderPod) -> tuple[str, Mapping[str, Any]]:
        try:
            return pod.name, get_page(pod, "/readyz").json()
        except ApiError:
            return pod.name, {}

    with ThreadPoolExecutor() as pool:
        return dict(pool.map(read, pods))


def read_deschedulers(get_page: GetPage, pods: Sequence[ExtenderPod]) -> list[ReplicaStatus]:
    """Return what the leader says about its signals, in the extender's terms. Without one, all count as starting."""
    with ThreadPoolExecutor() as pool:
        found = list(pool.map(partial(_read_descheduler, get_page), pods))
    return [replica for replica in found if replica.readyz.get("leading")] or found


def _read_descheduler(get_page: GetPage, pod: ExtenderPod) -> ReplicaStatus:
    try:
        said = get_page(pod, "/readyz").json()
        if "remarks" not in said:  # they are given only on loopback
            said = get_page(replace(pod, loopback=True), "/readyz").json()
    except ApiError as problem:
        return ReplicaStatus(name=pod.name, failure=str(problem))
    if "remarks" not in said:
        return ReplicaStatus(name=pod.name, failure="/readyz has no details")
    by_query = said.get("signalCauses", {})
    failures = [
        decode_message(f"{query}: {why}", by_query.get(query), RemarkCause) for query, why in said["signals"].items()
    ]
    remarks = [*failures, *_decode_remarks(said)] if said["leading"] else [NOT_YET]
    causes = [*map(cause_of, remarks)]
    samples = [
        Sample(f"{_PREFIX}signal_nodes", {"resource": name, "state": state}, count)
        for name, nodes in said["resources"].items()
        for state, count in (("fresh", nodes["fresh"]), ("missing", nodes["nodes"] - nodes["fresh"]))
    ]
    counts = said["resources"].values()
    expected = [count for count in counts if count["nodes"]] or counts  # no node is expected to measure IO without PSI
    awaits = not failures and (RemarkCause.UNCHECKED in causes or not all(count["fresh"] for count in expected))
    readyz = {"policyHash": said["policy"], "leading": said["leading"], "remarks": remarks, "awaitsSignals": awaits}
    return ReplicaStatus(name=pod.name, readyz=readyz | {"remarkCauses": causes}, samples=samples)
