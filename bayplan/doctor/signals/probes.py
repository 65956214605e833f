"""Checks the policy's queries as `policy check --live` does, and looks for clock skew that affects samples."""

from collections.abc import Iterator, Mapping
from contextlib import closing
from dataclasses import replace
from typing import Final

from bayplan.cluster.probing import probe_signals
from bayplan.cluster.signals import NO_CREDENTIALS, open_prometheus
from bayplan.doctor.signals.history import check_history
from bayplan.findings import Finding, error, note, unchecked, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.reader import DESCHEDULER, EXTENDER, NEW_POLICY, PROMETHEUS, InstallationReader, Raw
from bayplan.installation.replicas import ReplicaStatus
from policies.model.kubelet import IO
from policies.model.policy import Policy, with_prometheus
from policies.scope import left_out_nodes
from policies.values.cluster import NODES, PODS
from policies.values.formatting import first_and_count, printable
from policies.values.messages import RemarkCause, cause_of
from sources.kube.decode.fields import unix_seconds
from sources.kube.listing import list_raw
from sources.prometheus.responses import QueryError
from sources.signals import queries
from sources.signals.probing import NO_NODE_PRESSURE, Report
from sources.signals.prometheus.reader import QuerySource
from sources.signals.reader import Inventory

_MAX_OFFSET: Final = 10.0
_CLOCK: Final = "the clock of Prometheus"
_NODE_LEASES: Final = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
_SYNCHRONISE: Final = "synchronise the clocks of that host and the control plane: timedatectl set-ntp true"
_FORWARD: Final = "forward Prometheus' port, then: bayplan doctor --prometheus-url http://127.0.0.1:PORT"
_ENABLE_PSI: Final = "to measure pressure, run Kubernetes 1.34 or later on nodes with cgroup v2 and PSI"
_FIXES: Final[Mapping[str | None, str]] = {
    RemarkCause.NO_SERIES: "scrape the exporter of this metric, or correct the query's metric name and labels",
    RemarkCause.FOREIGN_SERIES: (
        "label the series with this cluster's object names; "
        f"set `policy.signals.nodeLabel` in {VALUES_FILE} to the node label"
    ),
    RemarkCause.STALE: f"fix scraping for these targets, or raise `policy.signals.staleAfter` in {VALUES_FILE}",
    RemarkCause.KUBELETS_UNREADABLE: (
        f"correct the permissions, or `policy.signals.kubelet` in {VALUES_FILE}; "
        "NetworkPolicies and firewalls must allow the kubelets' port"
    ),
    RemarkCause.NO_PRESSURE: _ENABLE_PSI,
    RemarkCause.GAPS: "run and scrape the exporter for the missing objects too",
}
# The other sources have no queries and no exporters, so a gap or an old sample has another remedy.
_FIXES_BY_SOURCE: Final = {
    "metrics-server": (
        "check that `kubectl top nodes` and `kubectl top pods -A` list them; "
        "metrics-server's log says which kubelet it cannot read"
    ),
    "kubelet": (
        "check that the kubelets answer `kubectl get --raw /api/v1/nodes/NODE/proxy/stats/summary`, "
        "and that NetworkPolicies and firewalls let Bayplan's pods reach their port"
    ),
}
# A source that is down causes none of these.
_OWN_CAUSES: Final = frozenset(
    {
        RemarkCause.NO_SERIES,
        RemarkCause.FOREIGN_SERIES,
        RemarkCause.GAPS,
        RemarkCause.NO_PRESSURE,
        RemarkCause.CLOCK_SKEW,
    }
)
_FOR_ANY_SOURCE: Final = frozenset({RemarkCause.KUBELETS_UNREADABLE, RemarkCause.NO_PRESSURE})


def about_signals(remark: str) -> bool:
    """Return whether a problem listed in the extender's `/readyz` concerns a query or its data source."""
    return cause_of(remark) not in {None, RemarkCause.OTHER}


def _is_skew(message: str) -> bool:
    return cause_of(message) is RemarkCause.CLOCK_SKEW


def _from_here(installation: InstallationReader) -> Policy:
    """Return a copy of the policy that is safe for running queries from this machine.

    The policy's file paths refer to files in the pods. Reading those paths locally would let a ConfigMap send any local
    file to any server. The same holds for this machine's cloud credentials.
    """
    url = installation.prometheus_url or installation.policy.signals.prometheus.url
    return with_prometheus(installation.policy, url=url, **NO_CREDENTIALS)


def connect_from_here(installation: InstallationReader) -> tuple[QuerySource, str]:
    """Connect to Prometheus from this machine, as `open_prometheus` does."""
    return open_prometheus(
        _from_here(installation).signals.prometheus,
        installation.untimed_api,
        at=installation.clock.now(),
        namespace=installation.namespace,
        direct=bool(installation.prometheus_url),
    )


def _probing_replicas(installation: InstallationReader) -> list[ReplicaStatus]:
    """Return the replicas that have probed the installed policy's queries from inside the cluster."""
    return [
        replica
        for replica in installation.measuring
        if replica.readyz.get("policyHash") == installation.loaded.hash
        and replica.samples is not None
        and RemarkCause.UNCHECKED not in map(cause_of, replica.remarks)
        if not replica.remarks_failure
    ]


def _awaits_policy(installation: InstallationReader) -> bool:
    """Return whether a replica has yet to get the queries of a new policy."""
    hashes = {replica.readyz.get("policyHash") for replica in installation.measuring if replica.readyz}
    return bool(hashes - {installation.loaded.hash}) and installation.is_policy_new()


def _service(installation: InstallationReader) -> str:
    return DESCHEDULER if installation.steers_by_webhook else EXTENDER


def _probes_passed(installation: InstallationReader) -> bool:
    """Return whether the extender tested the policy's queries itself and found no problems, or is about to.

    If it found none, any clock skew is too small to affect the samples.
    """
    starting = installation.starting_replicas
    replicas = [replica for replica in _probing_replicas(installation) if replica.name not in starting]
    unread = any(replica.remarks_failure for replica in installation.measuring)
    doubtful = unread or any(about_signals(text) for replica in replicas for text in replica.remarks)
    elsewhere = installation.prometheus_url is not None and installation.policy.signals.source == "prometheus"
    return not elsewhere and bool(replicas or starting or _awaits_policy(installation)) and not doubtful


def _why_unverified(installation: InstallationReader) -> str:
    """Return the part to blame if neither this machine nor a service can vouch for the queries."""
    if installation.measuring or installation.is_standalone:
        return installation.policy.signals.source
    return _service(installation)


def _sources_blamed(remarks: list[str], policy: Policy) -> set[str]:
    """Return the sources whose outage would explain a replica's remarks, or none if a remark has its own cause."""
    if any(cause_of(remark) in _OWN_CAUSES for remark in remarks):
        return set()
    latencies = queries.slo_name("")
    sources: set[str] = {PROMETHEUS if remark.startswith(latencies) else policy.signals.source for remark in remarks}
    return sources or {policy.signals.source}


def _fix(message: str, policy: Policy) -> str:
    cause = cause_of(message)
    advice = _FIXES.get(cause, "correct the query or its source")
    # Latencies come from Prometheus under every source.
    is_about_latency = message.startswith(queries.slo_name(""))
    if cause not in _FOR_ANY_SOURCE and not is_about_latency:
        advice = _FIXES_BY_SOURCE.get(policy.signals.source, advice)
    if policy.signals.source == "kubelet" and not is_about_latency:  # only a pod can read the kubelets
        return f"{advice}\nthen run `bayplan doctor` again"
    return f"{advice}\ntest a change with: bayplan policy check --live FILE"


def check_signals(installation: InstallationReader) -> Iterator[Finding]:
    """Run every query from this machine. If Prometheus is unreachable, report the services' results instead."""
    policy = _from_here(installation)
    listed = replace(installation.cluster(NODES, PODS), now=installation.clock.now())
    report = probe_signals(
        policy,
        installation.untimed_api,
        listed,
        namespace=installation.namespace,
        direct=bool(installation.prometheus_url),
    )
    if not report.lost:
        yield from (error(printable(text), _fix(text, policy)) for text in report.errors if not _is_skew(text))
        yield from (warning(printable(text), _fix(text, policy)) for text in report.warnings)
        yield from (note(text, _ENABLE_PSI) for text in report.notes)
        if report.errors:
            return
        if policy.signals.source == "metrics-server":
            yield note(
                "metrics-server reports no pressure, IO or page cache, so nodes are judged by their use",
                "docs/setup/metrics-sources.md says what another source would add",
            )
        if policy.signals.source == "prometheus" and policy.signals.with_history:
            yield from check_history(
                policy, connect_from_here(installation)[0], Inventory(nodes=listed.nodes), at=listed.now
            )
    elif _awaits_policy(installation):
        yield NEW_POLICY
    starting = installation.starting_replicas
    if starting:
        seen = f"{first_and_count(starting)} has just started, and has not read all metrics yet"
        yield note(seen, "run `bayplan doctor` again in a minute")
    for replica in _probing_replicas(installation):
        if replica.name not in starting:
            yield from _check_replica(installation, replica, report)
    if report.lost and not _probes_passed(installation):
        fix = f"{_FORWARD}\nor, if it needs credentials: bayplan policy check --live FILE"
        others = {"metrics-server": "kubectl top nodes", "kubelet": f"{installation.kubectl} get deschedulerreport"}
        yield unchecked(
            f"no query could be run from this machine: {report.lost}", others.get(policy.signals.source, fix)
        ).explained_by(_why_unverified(installation))


def _check_replica(installation: InstallationReader, replica: ReplicaStatus, report: Report) -> Iterator[Finding]:
    """Report a replica that gets no values, or has problems of which the queries from this machine showed nothing."""
    remarks = [text for text in replica.remarks if about_signals(text) and text not in report.warnings]
    sources = _sources_blamed(remarks, installation.policy)
    if blind := _unmeasured(installation, replica):
        yield error(
            "\n".join((f"{replica.name} has no fresh value of {', '.join(blind)} for any node", *remarks)),
            f"{_fix_blind(installation.policy, report)}\n"
            f"{installation.kubectl} logs {replica.name} --container {_service(installation)}",
        ).explained_by(*sources)
    elif remarks:
        seen = "\n".join((f"{replica.name} reports:", *remarks))
        yield warning(seen, _fix(remarks[0], installation.policy)).explained_by(*sources)
    if report.lost and _lacks_psi(installation, replica):
        yield note(NO_NODE_PRESSURE, _ENABLE_PSI)


def _fix_blind(policy: Policy, report: Report) -> str:
    if policy.signals.source == "metrics-server":  # it is read through the API server, so no port is missing
        return "check that `kubectl top nodes` works, and that Bayplan may list nodes and pods of metrics.k8s.io"
    cause = f"check `policy.signals` in {VALUES_FILE}" if report.lost else "the policy's queries work from this machine"
    fix = f"{cause}; the NetworkPolicy bayplan-egress must allow the source's port"
    if policy.signals.source == "prometheus":
        fix += "\nPrometheus' own NetworkPolicies and service mesh must admit Bayplan's pods too"
    return fix


def _lacks_psi(installation: InstallationReader, replica: ReplicaStatus) -> bool:
    """Return whether a replica expects IO from fewer nodes than another resource."""
    signals = installation.policy.signals
    counts = {name: replica.total("signal_nodes", resource=name) for name in signals.resources}
    return signals.source == "kubelet" and IO in counts and counts[IO] < max(counts.values())


def _unmeasured(installation: InstallationReader, replica: ReplicaStatus) -> list[str]:
    resources = installation.policy.signals.resources
    blind = (name for name in resources if not replica.total("signal_nodes", resource=name, state="fresh"))
    return [name for name in blind if name != IO or not _lacks_psi(installation, replica)]


def _apart(offset: float) -> str:
    side = "ahead of" if offset > 0 else "behind"
    return f"{abs(offset):.0f} s {side} the API server's; expected at most {_MAX_OFFSET:.0f} s"


def check_prometheus_clock(installation: InstallationReader) -> Iterator[Finding]:
    """Compare the Date headers of Prometheus and the API server."""
    policy = _from_here(installation)
    if policy.signals.source != "prometheus" or not queries.all_queries(policy):
        return
    why = "its response has no Date header"
    source, not_proxied = connect_from_here(installation)
    with closing(source):
        try:
            source.instant("vector(1)", installation.clock.now())
        except QueryError as problem:
            why = not_proxied or str(problem)
        dated = source.dated
    if dated is not None:
        offset = dated.date - (installation.clock.now() - (installation.clock.monotonic() - dated.received))
        if abs(offset) > _MAX_OFFSET:
            yield error(f"{_CLOCK} is {_apart(offset)}", _SYNCHRONISE)
    elif reported := [text for replica in installation.measuring for text in replica.remarks if _is_skew(text)]:
        yield error(f"the {_service(installation)} reports: {reported[0]}", _SYNCHRONISE)
    elif not _probes_passed(installation):
        yield unchecked(f"{_CLOCK} could not be read: {why}", _FORWARD).explained_by(_why_unverified(installation))


def _stamps(lease: Raw) -> list[str]:
    managers = lease["metadata"].get("managedFields", ())
    return [
        manager["time"]
        for manager in managers
        if "time" in manager and "f:renewTime" in manager["fieldsV1"].get("f:spec", {})
    ]


def written_at(lease: Raw) -> float:
    """Return when a Lease was renewed.

    The API server's timestamp in `managedFields` is preferred to the one written by the Lease's holder.
    """
    return unix_seconds(max(_stamps(lease), default=lease["spec"]["renewTime"]))


def check_node_clocks(installation: InstallationReader) -> Iterator[Finding]:
    """Compare the time that each kubelet wrote into its Lease with the time at which the API server stored it."""
    offsets = {
        lease["metadata"]["name"]: unix_seconds(lease["spec"]["renewTime"]) - written_at(lease)
        for lease in list_raw(installation.api, _NODE_LEASES).items
        if _stamps(lease)
    }
    apart = sorted((name for name in offsets if abs(offsets[name]) > _MAX_OFFSET), key=lambda name: -abs(offsets[name]))
    if apart:
        others = f"\nalso out of sync: {first_and_count(apart[1:])}" if apart[1:] else ""
        yield error(f"the clock of node {apart[0]} is {_apart(offsets[apart[0]])}{others}", _SYNCHRONISE)
    nodes = installation.cluster(NODES).nodes
    known = offsets.keys() | left_out_nodes(nodes, installation.policy).keys()  # a virtual node may have no Lease
    if unknown := sorted(name for name, node in nodes.items() if node.ready and name not in known):
        yield unchecked(
            f"found no Lease from which to read the clock of node {first_and_count(unknown)}",
            "compare `date` on those nodes and on the control plane, then use --skip clocks",
        )
