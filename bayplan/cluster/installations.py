"""Finds the namespaces that have a descheduler, and reads what it is doing, with whatever rights the user has.

It reads no policy and changes nothing. Every request has a short timeout, because it serves emergency commands.
"""

import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from bayplan.options import DEFAULT_NAMESPACE
from descheduler.reporting import reporter
from policies.values.status import CauseKind
from sources.kube import custom_resources, leases
from sources.kube.api import ApiError, Conflict, Forbidden, KubeApi, NotFound, Undecodable
from sources.runtime import Clock, SystemClock

type _Raw = Mapping[str, Any]
_SECONDS: Final = 3.0
# An idle leader renews its Lease every 5 s, and retries after 2 s. The polls together last longer than that.
_RENEWAL_POLLS = 16
_POLL_SECONDS = 0.5
_DESCHEDULER: Final = "bayplan-descheduler"


@dataclass(frozen=True, slots=True)
class _Trace:
    """An object that has the same name in every installation."""

    group: str
    plural: str
    name: str

    def path(self, namespace: str) -> str:
        return f"{self.group}/namespaces/{namespace}/{self.plural}/{self.name}"


_ACCOUNT: Final = _Trace("/api/v1", "serviceaccounts", _DESCHEDULER)
_LEADER: Final = _Trace("/apis/coordination.k8s.io/v1", "leases", _DESCHEDULER)
_REPORT: Final = _Trace(f"/apis/{custom_resources.API_VERSION}", "deschedulerreports", reporter.NAME)
_WORKLOADS: Final = (
    _Trace("/apis/apps/v1", "deployments", _DESCHEDULER),
    _Trace("/apis/batch/v1", "cronjobs", _DESCHEDULER),
    _Trace("/apis/apps/v1", "deployments", "bayplan-webhook"),  # it holds evictions by itself, and obeys a pause
)


@dataclass(frozen=True, slots=True)
class Installations:
    """The namespaces that have a descheduler, as far as the user can tell.

    `former` has those where only the Lease or report of an uninstalled one is left. `complete` is whether the
    user may search all namespaces.
    """

    current: frozenset[str]
    former: frozenset[str] = frozenset()
    complete: bool = True

    def choose(self, namespace: str) -> str | None:
        """Return `namespace` if it has a descheduler, or else the only one that has. Return None if in doubt."""
        if namespace in self.current:
            return namespace
        return next(iter(self.current)) if len(self.current) == 1 else None


def find_installations(api: KubeApi, namespace: str, *, read_only: bool = False) -> Installations:
    """Search the whole cluster or, if the user may not, `namespace` and the default one.

    With `read_only`, not even the dry run of a write is sent.

    Raises:
        ApiError: a request failed for another reason than a missing right.
    """
    likely = sorted({namespace, DEFAULT_NAMESPACE})
    accounts, leaders, reports = (_list(api, workload) for workload in (_ACCOUNT, _LEADER, _REPORT))
    ran = {*(leaders or ()), *(reports or ())}
    if leaders is None:
        ran.update(name for name in likely if (_exists(api, _LEADER, name) if read_only else _has_run(api, name)))
    if accounts is None:
        # Where the user may not look for the ServiceAccount, having run has to do.
        answers = {name: _exists(api, _ACCOUNT, name) for name in sorted(ran.union(likely))}
        current = {name for name, exists in answers.items() if exists or (exists is None and name in ran)}
    else:
        current = set(accounts)
    current |= {name for name in ran.union(likely) - current if _still_runs(api, name)}
    complete = accounts is not None or leaders is not None
    return Installations(frozenset(current), frozenset(ran - current), complete)


def _still_runs(api: KubeApi, namespace: str) -> bool:
    """Return whether an installation without the usual ServiceAccount has a workload, or a leader."""
    return any(_exists(api, workload, namespace) for workload in _WORKLOADS) or has_leader(
        api, namespace, SystemClock()
    )


def has_leader(api: KubeApi, namespace: str, clock: Clock) -> bool:
    """Return whether a descheduler renews the leader's Lease, which it may do from outside the cluster.

    This waits to see a renewal, because uninstalling takes the descheduler's rights before it can release the Lease.

    Raises:
        ApiError: the Lease cannot be read, for another reason than a missing right.
    """

    def renewal() -> str | None:
        try:
            response = api.request("GET", _LEADER.path(namespace), timeout=_SECONDS)
        except Forbidden, NotFound:
            return None
        held = _live_holder(response.body, now=response.date or clock.now())
        return response.body["spec"]["renewTime"] if held else None

    first = renewal()
    for _ in range(0 if first is None else _RENEWAL_POLLS):
        time.sleep(_POLL_SECONDS)
        if (latest := renewal()) != first:
            return latest is not None
    return False


def _list(api: KubeApi, trace: _Trace) -> dict[str, _Raw] | None:
    """Return the objects by namespace, or None if the user may not list them."""
    path = f"{trace.group}/{trace.plural}"
    query = {"fieldSelector": f"metadata.name={trace.name}"}
    try:
        body = api.request("GET", path, query=query, timeout=_SECONDS).body
    except Forbidden:
        return None
    except NotFound:  # no CRD
        return {}
    try:
        return {raw["metadata"]["namespace"]: raw for raw in body["items"] or ()}
    except (KeyError, TypeError) as error:
        raise Undecodable(f"expected a list of {trace.plural}, got another response") from error


def _exists(api: KubeApi, trace: _Trace, namespace: str) -> bool | None:
    """Return whether the object exists, or None if the user may not get it."""
    try:
        body = api.request("GET", trace.path(namespace), timeout=_SECONDS).body
    except Forbidden:
        return None
    except NotFound:
        return False
    metadata = body.get("metadata")  # a proxy may answer 200 with something else
    return isinstance(metadata, dict) and metadata.get("name") == trace.name


def _has_run(api: KubeApi, namespace: str) -> bool:
    """Return whether the leader's Lease exists. A dry run of creating it tells, and needs only the right to pause."""
    lease = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": _DESCHEDULER}}
    try:
        api.request("POST", leases.leases_path(namespace), query={"dryRun": "All"}, body=lease, timeout=_SECONDS)
    except Conflict:
        return True
    except NotFound:
        return False
    except Forbidden:
        return bool(_exists(api, _LEADER, namespace))
    return False


@dataclass(frozen=True, slots=True, kw_only=True)
class Activity:
    """What a descheduler is doing.

    `leader` is the process that holds the Lease, or "" if none does. `state` and `cause` are from the report, and are
    "" if there is none. Each is None if it could not be read, and `trouble` then says why. `kind` and `pause`
    are as in `Status`; earlier releases report no `pause`.
    """

    leader: str | None
    state: str | None
    cause: str = ""
    trouble: str = ""
    kind: CauseKind = CauseKind.OTHER
    pause: str = ""


def read_activity(api: KubeApi, namespace: str) -> Activity:
    """Read the leader's Lease and the report."""
    troubles: list[str] = []

    def read(trace: _Trace) -> tuple[_Raw | None, float | None]:
        try:
            response = api.request("GET", trace.path(namespace), timeout=_SECONDS)
        except NotFound:
            return {}, None
        except ApiError as error:
            denied = isinstance(error, Forbidden)
            troubles.append(f"you may not get {trace.plural} in {namespace}" if denied else str(error))
            return None, None
        return response.body, response.date

    report, _ = read(_REPORT)
    lease, date = read(_LEADER)
    status = report["status"] if report and isinstance(report.get("status"), dict) else {}
    return Activity(
        leader=None if lease is None else _live_holder(lease, now=date or SystemClock().now()),
        state=None if report is None else str(status.get("state") or ""),
        cause=str(status.get("cause") or ""),
        trouble=next(iter(troubles), ""),
        kind=cause_kind(status),
        pause=str(status.get("pauseChecksum") or ""),
    )


def cause_kind(status: _Raw) -> CauseKind:
    """Return the kind of the cause in a report's status. One that this release does not know counts as `other`."""
    return next((kind for kind in CauseKind if kind == status.get("causeKind")), CauseKind.OTHER)


def _live_holder(lease: _Raw, *, now: float) -> str:
    with suppress(AttributeError, TypeError):  # the response is no Lease
        if leases.is_live(lease, now):
            return str(lease["spec"].get("holderIdentity") or "")
    return ""
