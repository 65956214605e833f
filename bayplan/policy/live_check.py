"""`bayplan policy check --live`: probes a policy's signals in a cluster and prints a report. Read-only."""

from contextlib import suppress
from dataclasses import dataclass, fields, replace
from functools import partial
from pathlib import Path
from typing import Any, Final

from rich.table import Column, Table
from rich.text import Text

from bayplan.cluster.access import cluster_connection
from bayplan.cluster.load import measured_scores
from bayplan.cluster.policy_choice import NoInstalledPolicy, installed_policy
from bayplan.cluster.probing import probe_signals
from bayplan.cluster.signals import NO_CREDENTIALS, NoExtenderError, ask_for_scores, open_prometheus
from bayplan.exits import BadPolicy, Exit, require_listed
from bayplan.findings import Finding, Severity
from bayplan.objectives.findings import objective_findings
from bayplan.objectives.probes import ANNOTATED_KINDS, ObjectiveProbes, probe_objectives, read_services
from bayplan.tables import console
from bayplan.terminal import echo
from policies.model.fields import duration_text
from policies.model.kubelet import IO
from policies.model.loading import content_hash
from policies.model.policy import Policy, with_prometheus
from policies.values.cluster import Cluster
from policies.values.formatting import first_and_count, printable
from sources.kube.api import ServerTime
from sources.kube.client import KubeClient
from sources.kube.listing import NODES, PODS, list_cluster
from sources.signals.probing import (
    NO_NODE_PRESSURE,
    Probe,
    Report,
)

_MOST_ROWS: Final = 50


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterReport(Report):
    """A report with the objectives, and what was found about them."""

    objectives: ObjectiveProbes
    findings: tuple[Finding, ...]


def _messages(report: ClusterReport) -> dict[str, list[str]]:
    """Return the errors, warnings and notes. Objectives that cannot be checked count as an error."""
    found = {"error": report.errors, "warning": report.warnings, "note": report.notes}
    for finding in report.findings:
        severity = "error" if finding.severity is Severity.UNCHECKED else finding.severity
        found[severity].append(f"{finding.seen} ({finding.fix})")
    return found


def _probes(report: ClusterReport) -> tuple[Probe, ...]:
    return tuple(probe for part in (report, report.objectives.slos) if part and not part.lost for probe in part.probes)


def probe_cluster(
    policy: Policy, kubeconfig: Path | None, *, direct: bool, namespace: str, installed: bool
) -> ClusterReport:
    """List nodes, pods and workloads, and run every query. Bayplan does not need to be installed.

    If the source cannot be read from here but the extender reads the same signals, its results are reported.
    """
    with cluster_connection(kubeconfig) as api:
        clock = ServerTime()
        listed = list_cluster(api, kinds=(NODES, PODS, *ANNOTATED_KINDS), server_time=clock)
        require_listed({kind: why for kind, why in listed.unreadable.items() if kind in {NODES.name, PODS.name}})
        local = with_prometheus(policy, **NO_CREDENTIALS) if installed else policy
        report = probe_signals(local, api, listed, namespace=namespace, direct=direct)
        if report.lost and not (direct and policy.signals.source == "prometheus"):
            with suppress(NoExtenderError):
                why = report.lost
                report = _probe_extender(policy, api, listed, namespace)
                service = "descheduler" if policy.steers_by_webhook else "extender"
                echo(f"using the {service}'s results, for nodes only: {why}", err=True)
        now = clock.now()
        known, _ = read_services(api, namespace, policy_hash=content_hash(policy), at=now)
        connect = partial(open_prometheus, local.signals.prometheus, api, at=now, namespace=namespace, direct=direct)
        return _with_objectives(report, probe_objectives(local, replace(listed, now=now), known=known, connect=connect))


def _with_objectives(report: Report, objectives: ObjectiveProbes) -> ClusterReport:
    findings = objective_findings(objectives)
    if report.lost and report.policy.signals.source == "prometheus":  # which is said once
        findings = [finding for finding in findings if finding.severity is not Severity.UNCHECKED]
    own = {field.name: getattr(report, field.name) for field in fields(report)}
    return ClusterReport(**own, objectives=objectives, findings=tuple(findings))


def _probe_extender(policy: Policy, api: KubeClient, listed: Cluster, namespace: str) -> Report:
    """Report which nodes the extender has fresh scores of, provided that it runs with this policy's signals.

    Raises:
        NoExtenderError: it does not answer, or has other signals.
    """
    page = ask_for_scores(api, namespace, policy)
    service = "extender" if "extender" in page else "descheduler"
    try:
        installed = installed_policy(api, namespace)
    except (NoInstalledPolicy, BadPolicy) as error:
        raise NoExtenderError(error.message) from error
    theirs = installed.policy.signals
    if theirs.source != "prometheus":  # it then serves objectives only
        theirs = theirs.model_copy(update={"prometheus": policy.signals.prometheus})
    if page["policyHash"] != installed.loaded.hash or theirs != policy.signals:
        raise NoExtenderError("the extender reads other signals")
    left_out = {row["node"]: row["leftOut"] for row in page["nodes"] if row.get("leftOut")}
    ready = {name for name, node in listed.nodes.items() if node.ready} - left_out.keys()
    probes = []
    for name in policy.signals.resources:
        fresh = {row["node"] for row in page["nodes"] if name in measured_scores(row)}
        probe = Probe(name=f"{name}.node", query=f"{service} {page[service]}", series=len(fresh), matched=len(fresh))
        # The extender lists a resource that is missing, but not one that the node cannot measure.
        exempt = {row["node"] for row in page["nodes"] if row.get("resources") and name not in row["resources"]}
        expected = ready - exempt if name == IO and policy.signals.source == "kubelet" else ready
        note = "" if expected == ready else NO_NODE_PRESSURE
        probe = replace(probe, expected=len(expected), fresh=len(fresh & expected), note=note)
        if lacking := sorted(expected - fresh):
            gap = f"no fresh sample for {len(lacking)} of {len(expected)} nodes ({first_and_count(lacking)})"
            enough = probe.fresh >= policy.signals.min_coverage * len(expected)
            probe = replace(probe, warnings=(gap,)) if enough else replace(probe, trouble=gap)
        probes.append(probe)
    return Report(policy=policy, probes=tuple(probes), left_out=left_out)


def exit_code(report: ClusterReport) -> Exit:
    """Return the exit code for a report; warnings do not affect it."""
    if report.lost:
        return Exit.NO_SIGNALS
    return Exit.BAD_SIGNALS if _messages(report)["error"] else Exit.OK


def as_json(report: ClusterReport) -> dict[str, Any]:
    messages = _messages(report)
    return {
        "ok": not messages["error"],
        **{f"{kind}s": texts for kind, texts in messages.items()},
        "effective": {} if report.lost else _effective(report.policy),
        "leftOut": dict(report.left_out),
        "queries": [_fields(probe) for probe in _probes(report)],
        "objectives": [*report.objectives.rows()],
    }


def _effective(policy: Policy) -> dict[str, str]:
    return {
        "staleAfter": duration_text(policy.signals.stale_after),
        "descheduleAfter": duration_text(policy.buoyancy.deschedule_after),
    }


def _fields(probe: Probe) -> dict[str, Any]:
    return {
        "name": probe.name,
        "query": probe.query,
        "kind": probe.kind,
        "series": probe.series,
        "matched": probe.matched,
        "expected": probe.expected,
        "fresh": probe.fresh,
        "ageSeconds": probe.age,
        "intervalSeconds": probe.interval,
        "windowSeconds": probe.window,
        "error": probe.trouble,
        "warnings": list(probe.warnings),
    }


def print_report(report: ClusterReport) -> None:
    """Print a row for each query, then the findings."""
    out = console()
    if probes := _probes(report):
        names = ("query", "series", "matched", "fresh", "age", "interval", "window", "state")
        table = Table(*(Column(name, overflow="fold") for name in names), title="Signals")
        for probe in probes:
            table.add_row(*_row(probe))
        out.print(table)
        out.print("in effect: " + ", ".join(f"{name} {value}" for name, value in _effective(report.policy).items()))
    if rows := [*report.objectives.rows()]:
        out.print(_objectives_table(rows))
    for why in sorted(set(report.left_out.values())):
        nodes = sorted(name for name, reason in report.left_out.items() if reason == why)
        out.print(f"left out: {first_and_count(nodes)} ({why})", markup=False, soft_wrap=True)
    lines = [f"{kind}: {text}" for kind, texts in _messages(report).items() for text in texts]
    for line in lines or [_summary(report)]:
        out.print(line, markup=False, soft_wrap=True)


def _objectives_table(rows: list[dict[str, Any]]) -> Table:
    columns = (Column(name, overflow="fold") for name in ("workload", "objective", "by", "pods measured"))
    more = f"and {len(rows) - _MOST_ROWS} more: see --output json" if len(rows) > _MOST_ROWS else None
    table = Table(*columns, title="Objectives", caption=more)
    for row in sorted(rows, key=lambda row: bool(row["measured"]))[:_MOST_ROWS]:
        pods = "-" if row["measured"] is None else f"{row['measured']} of {row['pods']}"
        table.add_row(Text(printable(row["workload"])), row["objective"] or "invalid", row["by"] or "-", pods)
    return table


def _summary(report: ClusterReport) -> str:
    if not report.probes:
        return "the policy has no queries"
    if untested := [probe.name for probe in report.probes if not probe.expected and not probe.matched]:
        return f"no query failed, but the cluster has no nodes or pods to compare with: {', '.join(untested)}"
    return "every query works"


def _row(probe: Probe) -> tuple[str, ...]:
    return (
        probe.name,
        str(probe.series),
        f"{probe.matched} {probe.kind}{'' if probe.matched == 1 else 's'}",
        f"{probe.fresh} of {probe.expected}",
        *("-" if time is None else duration_text(round(time)) for time in (probe.age, probe.interval, probe.window)),
        "error" if probe.trouble else "warning" if probe.warnings else "note" if probe.note else "ok",
    )
