"""Lists the services that have a latency objective: whether it can be measured, and if a higher request may help."""

from contextlib import closing
from dataclasses import dataclass, replace
from typing import Any

from bayplan.gathering.inputs import AssessInputs
from bayplan.objectives.autoscalers import hpa_finder
from bayplan.objectives.probes import ObjectiveProbes, probe_objectives
from policies.explain.higher_request import HigherRequest, advise_requests
from policies.model.policy import Policy, with_prometheus, with_rate_windows
from policies.rules.analysis import analyse_signals, lasting_misses, with_pod_use
from policies.rules.objectives.cpu_wait import limited_misses
from policies.values.cluster import Cluster
from policies.values.resources import CPU
from sources.signals.past_use import PrometheusUse
from sources.signals.prometheus.narrowing import NarrowedQueryRunner
from sources.signals.prometheus.reader import PrometheusReader, QuerySource
from sources.signals.reader import Inventory


@dataclass(frozen=True, slots=True, kw_only=True)
class ServiceRow:
    """A workload's objective, which is None if it cannot be read. `measured` is None if that is not known.

    Of the `measured` pods, `missing` are beyond the objective now. `request` is as in `HigherRequest.as_json`.
    """

    workload: str
    kind: str
    objective: str | None
    pods: int
    measured: int | None
    missing: int | None
    by: str | None
    problem: str | None
    request: dict[str, Any] | None

    @property
    def measurement(self) -> str:
        """Whether the objective can be measured, and by what or why not."""
        if self.measured:
            missed = f", missed by {self.missing}" if self.missing else ""
            partly = f"; {self.problem}" if self.problem else ""
            return f"{self.measured} of {self.pods} measured by {self.by}{missed}{partly}"
        return f"not measured: {self.problem or ('its pods are too new' if self.pods else 'it has no pod')}"


def list_services(inputs: AssessInputs, policy: Policy) -> list[ServiceRow]:
    """Return the services, first those with advice and then those that miss or are not measured."""
    use = inputs.source
    source = use.source if isinstance(use, PrometheusUse) else None
    if isinstance(use, PrometheusUse) and not policy.signals.prometheus.selector:
        policy = with_prometheus(policy, selector=use.selector)
    # Closing a source only ends its connections, so it can be used again.
    connect = None if source is None else lambda: (source, "")
    probes = probe_objectives(policy, inputs.cluster, known=inputs.reported_services, connect=connect)
    advice = _read_advice(probes, inputs.cluster, source) if source else {}
    advice |= {name: request for name, request in inputs.reported_requests.items() if name in probes.reported}
    find_hpa = hpa_finder(inputs.surroundings.api(inputs.cluster.now))
    unasked = "only a running descheduler could tell" if source else "no Prometheus is known; pass --prometheus-url"
    rows = []
    for row in probes.rows():
        name = row["workload"]
        if row["measured"] is None and row["pods"]:
            row["problem"] = row["problem"] or probes.lost or unasked
        request = advice[name].as_json(find_hpa(name, advice[name].kind)) if name in advice else None
        rows.append(ServiceRow(**row, kind=probes.workload_objectives[name].kind, request=request))
    return sorted(rows, key=lambda row: (not row.request, not row.missing, bool(row.measured)))


def _read_advice(probes: ObjectiveProbes, cluster: Cluster, source: QuerySource) -> dict[str, HigherRequest]:
    """Read the last minutes of the services that miss now, as the descheduler would."""
    policy = probes.policy
    workload_objectives = {
        name: probes.workload_objectives[name] for name, measurement in probes.here.items() if measurement.missing
    }
    if not workload_objectives or policy.signals.source != "prometheus" or CPU not in policy.signals.resources:
        return {}
    nodes = {pod.node for objective in workload_objectives.values() for pod in objective.pods.values()}
    part = replace(cluster, nodes={name: node for name, node in cluster.nodes.items() if name in nodes})
    pods = {name for objective in workload_objectives.values() for name in objective.pods}
    inventory = Inventory(nodes=part.nodes, pods=pods, workload_objectives=workload_objectives)
    runner = NarrowedQueryRunner(policy, inventory, residents=pods, replicas=pods)
    with closing(PrometheusReader(policy, source, lambda: inventory, asker=runner)) as reader:
        history = reader.history(cluster.now, span=policy.history_span)
        policy = with_rate_windows(policy, history.rate_windows)
        seen = analyse_signals(part, history, records=(), policy=policy)
        if next(lasting_misses(seen), None) is None:
            return {}
        seen = replace(
            with_pod_use(seen, {CPU: reader.pods(CPU, cluster.now)}),
            past_cpu=reader.traces(CPU, cluster.now, span=policy.debounce),
            pod_pressure=reader.pod_pressure(cluster.now, span=policy.debounce, limited=limited_misses(seen)),
        )
    return advise_requests(seen, cluster)
