"""Says what keeps objectives from having an effect, each cause once with the workloads that it concerns."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from bayplan.findings import Finding, error, note, unchecked, warning
from bayplan.helm import VALUES_FILE, write_value
from bayplan.objectives.probes import ObjectiveProbes, needs_prometheus
from policies.model.rules.objectives import ObjectivesRule
from policies.values.formatting import name_some, printable
from policies.values.grouping import grouped
from policies.values.pods import LATENCY
from sources.signals.combined import SENSITIVE_NEEDS
from sources.signals.objectives.latency_readings import in_force, latency_of

_MOST_CAUSES: Final = 5  # of those that quote what a team wrote
_ADDRESS: Final = "check `signals.prometheus`; the NetworkPolicy bayplan-egress must allow its port"
_REFERENCE: Final = "see docs/tasks/protect-a-service.md"


def objective_findings(probes: ObjectiveProbes) -> list[Finding]:
    """Return the findings, causes first. A team's annotation is never an error of the installation."""
    steps = (_without_effect, _invalid, _ignored, _of_slos, _unmeasured, _partly, _unknown, _suspects, _measured)
    return [replace(finding, seen=printable(finding.seen)) for step in steps for finding in step(probes)]


def _by_text(texts: Iterable[tuple[str, str]]) -> list[tuple[str, str]]:
    """Turn pairs of workload and text into pairs of text and workloads, the most common first."""
    names = grouped((text, name) for name, text in sorted(texts) if text)
    return [(text, name_some(names[text])) for text in sorted(names, key=lambda text: -len(names[text]))]


def _without_effect(probes: ObjectiveProbes) -> Iterator[Finding]:
    policy = probes.policy
    lines = in_force(probes.workload_objectives)
    if policy.protects_services or not (lines or policy.slos):
        return
    if policy.signals.source == "none":
        yield warning("no objective is measured: signals.source is none", write_value("layout", "webhook"))
    elif any(rule.enabled and isinstance(rule, ObjectivesRule) for rule in policy.rules.values()):
        yield warning(
            "the rule `objectives` is idle: no CPU usage is measured",
            f"add an additive `policy.signals.resources.cpu` to {VALUES_FILE}",
        )
    else:
        yield (warning if lines else note)(
            "the rule `objectives` is off, so no neighbour moves for a service, and no pod is placed by its tolerance",
            write_value("policy.rules.objectives.enabled", "true"),
        )


def _invalid(probes: ObjectiveProbes) -> Iterator[Finding]:
    causes = _by_text(
        (name, objective.problem) for name, objective in probes.workload_objectives.items() if objective.latency is None
    )
    for text, names in causes[:_MOST_CAUSES]:
        yield warning(f"{names}: {text}", "correct the annotation")
    if len(causes) > _MOST_CAUSES:
        yield warning("more annotations are invalid", "kubectl get events -A --field-selector reason=ObjectiveIgnored")


def _ignored(probes: ObjectiveProbes) -> Iterator[Finding]:
    policy = probes.policy
    ignored = sorted(
        name
        for name, objective in probes.workload_objectives.items()
        if objective.latency is not None and objective.problem
    )
    outside = {name for name in ignored if not policy.scope.namespaces.cover(name.partition("/")[0])}
    if unlisted := [name for name in ignored if name not in outside]:
        namespaces = name_some(sorted({name.partition("/")[0] for name in unlisted}))
        listing = f"add {namespaces} to `objectives.namespaces`"
        yield warning(
            f"the policy ignores the annotation {LATENCY} of {name_some(unlisted)}",
            listing if policy.protects_services or policy.objectives.enabled else "use the preset recommended-v2",
        )
    if outside:
        seen = f"objectives outside the policy's scope are ignored: {name_some(sorted(outside))}"
        yield note(seen, "if that is not intended, widen `scope.namespaces`")
    idle = {
        name for name, objective in probes.workload_objectives.items() if not objective.pods and not objective.problem
    }
    if absent := sorted(idle & policy.objectives.latency.keys()):
        yield warning(f"no pod runs for {name_some(absent)}", "check the names in `objectives.latency`")


def _of_slos(probes: ObjectiveProbes) -> Iterator[Finding]:
    if probes.slos is not None:
        fix = "correct the query in `slos`, or scrape its metric"
        yield from (error(text, fix) for text in probes.slos.errors)
        yield from (warning(text, fix) for text in probes.slos.warnings)


def _unmeasured(probes: ObjectiveProbes) -> Iterator[Finding]:
    for text, names in _by_text((name, probe.problem) for name, probe in probes.here.items() if not probe.pods):
        yield warning(f"the objective of {names} is disabled: {text}", _REFERENCE)
    theirs = {
        name: reported.problem
        for name, reported in probes.reported.items()
        if (not reported.pods if name in probes.workload_objectives else probes.lost)
    }
    for text, names in _by_text((name, text) for name, text in theirs.items() if name not in probes.here):
        yield warning(
            f"the descheduler has disabled the objective of {names}: {text}",
            f"{_REFERENCE}; if it cannot reach Prometheus, {_ADDRESS}" if probes.lost else _REFERENCE,
        )
    measured_here = (name for name, measurement in probes.here.items() if measurement.pods)
    for text, names in _by_text((name, theirs.get(name, "")) for name in measured_here):
        yield warning(f"this machine can measure {names}, but the descheduler cannot: {text}", _ADDRESS)


def _partly(probes: ObjectiveProbes) -> Iterator[Finding]:
    measured = [row for row in probes.rows() if row["measured"]]
    for text, names in _by_text((row["workload"], row["problem"] or "") for row in measured):
        yield warning(f"{names}: {text}", _REFERENCE)


def _unknown(probes: ObjectiveProbes) -> Iterator[Finding]:
    policy = probes.policy
    known = probes.here.keys() | probes.reported.keys()
    unknown = {
        name: objective for name, objective in sorted(in_force(probes.workload_objectives).items()) if name not in known
    }
    unread = [name for name, objective in unknown.items() if needs_prometheus(objective, policy)]
    if probes.unlisted and policy.objectives.namespaces:
        yield unchecked(
            f"the annotations of {name_some(probes.unlisted)} are unknown", "run as a user who may list them"
        )
    if probes.lost and (unread or not probes.reported):
        yield unchecked(
            f"{name_some(unread) or '`slos`'} could not be measured from this machine: {probes.lost}",
            f"{write_value('policy.signals.prometheus.url', 'ADDRESS')}, "
            "or forward Prometheus' port and pass --prometheus-url",
        )
    sensitive = [name for name in unread if not latency_of(unknown[name]).percentile]
    if policy.signals.source == "metrics-server" and sensitive:
        yield note(
            f"{name_some(sensitive)}: {SENSITIVE_NEEDS}",
            "see docs/setup/metrics-sources.md#latency-objectives-without-prometheus",
        )
    if policy.signals.source == "kubelet" and (others := sorted(unknown.keys() - set(unread))):
        yield note(
            f"only the descheduler can read the CPU pressure of {name_some(others)}, and has not reported it yet",
            "check again once it has run with this policy for a few minutes",
        )


def _suspects(probes: ObjectiveProbes) -> Iterator[Finding]:
    if nodes := probes.suspects:
        yield warning(
            f"suspect, as several services missed their objectives there at low load: {name_some(nodes)}",
            f"look for a slow disk, network or processor, or replace the node: bayplan explain node {nodes[0]}",
        )


def _measured(probes: ObjectiveProbes) -> Iterator[Finding]:
    found = _by_text((row["workload"], row["by"]) for row in probes.rows() if row["measured"])
    if found:
        yield note("; ".join(f"{by} measures {names}" for by, names in found), "no action needed")
