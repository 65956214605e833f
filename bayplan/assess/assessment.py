"""Puts an assessment together."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Final

import numpy as np

from bayplan.assess.drains import DrainOutlook, preview_drains, with_missing_nodes
from bayplan.assess.fitting.platforms import Layout
from bayplan.assess.gain import Gain, PresentCluster, estimate_gain
from bayplan.assess.health import Health, check_health
from bayplan.assess.layout import LayoutChoice, choose_layout
from bayplan.assess.mobility import Mobility, PodVerdicts
from bayplan.assess.objectives import ServiceRow, list_services
from bayplan.assess.pods import PodTrouble, find_misplaced, find_stuck, find_waiting
from bayplan.assess.requests import RequestAdvice
from bayplan.assess.usage import NodeRequests, sample_workloads, sum_requests
from bayplan.assess.workloads import WorkloadRow, WorkloadTable, with_objectives
from bayplan.cluster.policy_choice import ChosenPolicy, Origin, default_choice
from bayplan.fewer_nodes.search import Search, consolidate_inputs, find_unsized, why_requests_mislead
from bayplan.fewer_nodes.wording import pins_by_check
from bayplan.gathering.inputs import AssessInputs, Basis, policy_of
from bayplan.gathering.overload import Overload, Workloads, find_causes, find_overloads
from bayplan.gathering.reading import is_own_descheduler
from bayplan.options import DEFAULT_NAMESPACE
from bayplan.terminal import Task, progress
from policies.eviction.checks.work_in_progress import find_workers
from policies.feasibility.occupancy import Occupancy
from policies.model.policy import Policy, with_prometheus
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.rules.registry import rules_for
from policies.values.cluster import PDBS, WorkloadRef
from policies.values.consolidation import Consolidation
from policies.values.formatting import format_count
from policies.values.index import ClusterIndex
from policies.values.pods import live_pods
from policies.values.resources import CPU
from sources.prometheus.responses import QueryError
from sources.runtime import COLLECTOR
from sources.signals.past_use import RESOURCES, NodeUse, PresentUse

_EXPLAINED: Final = 20  # overloads whose causes are looked up
_MOST_PODS_FOR_GAINS: Final = 5_000  # they take another search, which `plan solve` has time for
_WHOLE_DAY: Final = 23 * 3600.0  # leaves room for gaps between the samples


@dataclass(frozen=True, slots=True, kw_only=True)
class Assessment:
    """What was found. `seconds` is how far back there are samples, and `gain` is None if nothing was estimated.

    `has_nodes` is false if the nodes were only inferred from the pods, and `partial` is set if some pods are missing.
    `consolidation` is None in both cases, with `missing_nodes`, and if `saving_doubt` says why its answer is void.
    `unsized` counts the pods that request nothing. `price` is that of all nodes, if the policy has prices.
    `by_signals` says that consolidation went by the load that a policy's own signals gave, and not by `use`.
    `has_bayplan` says that Bayplan runs in the cluster, so the measured use may include the effect of its moves.
    `services` are the workloads that have a latency objective.
    `other_obstacles` ends the message of the pin that is shown for a safety check, if its advice is not enough.
    """

    at: float
    pods: int
    has_nodes: bool
    basis: Basis
    prometheus_url: str | None
    use: NodeUse
    seconds: float
    overloads: list[Overload]
    misplaced: list[PodTrouble]
    stuck: list[PodTrouble]
    waiting: list[PodTrouble]
    gain: Gain | None
    mobility: Mobility
    unknown: list[str]
    consolidation: Consolidation | None
    by_signals: bool
    judged_by: ChosenPolicy
    estimated_for: ChosenPolicy | None
    overloaded_now: list[Overload] | None
    drains: DrainOutlook
    layout: LayoutChoice
    partial: str | None
    health: Health
    workloads: Sequence[WorkloadRow]
    requests: Mapping[str, NodeRequests]
    price: float | None
    knows_budgets: bool
    missing_nodes: Sequence[str]
    unsized: int
    saving_doubt: str | None
    input_doubt: str | None
    has_bayplan: bool
    services: Sequence[ServiceRow]
    other_obstacles: Mapping[str, str]

    @property
    def lacks(self) -> str | None:
        """Why the nodes' free room is not known, or None if it is."""
        if self.partial or self.missing_nodes:
            return self.input_doubt or f"the input lacks some of the {'pods' if self.partial else 'nodes'}"
        return None if self.has_nodes else "the input has no nodes"

    @property
    def covers_a_day(self) -> bool:
        """Whether usage was measured for long enough to include the daily peak."""
        return self.seconds >= _WHOLE_DAY

    @property
    def unreadable_objectives(self) -> dict[str, str | None]:
        """The problem of each objective that cannot be read, by workload."""
        return {service.workload: service.problem for service in self.services if service.objective is None}

    @property
    def knows_nodes(self) -> bool:
        """Whether any node's share of use is known."""
        return bool(np.isfinite(self.use.shares[CPU]).any())

    @property
    def unmeasured(self) -> int:
        """For how many nodes the use of CPU or of memory is not known."""
        nothing = np.full((1, len(self.use.nodes)), np.nan)
        dark = np.any([np.isnan(self.use.shares.get(resource, nothing)).all(axis=0) for resource in RESOURCES], axis=0)
        return int(dark.sum()) + len(self.missing_nodes)


def assess_cluster(
    inputs: AssessInputs,
    *,
    past: float,
    chosen: ChosenPolicy | None = None,
    namespace: str = DEFAULT_NAMESPACE,
    asked: Layout | None = None,
) -> Assessment:
    """Assess a cluster over the last `past` seconds. What cannot be read on the way is noted, and left out.

    The installed policy is applied to the cluster as it is, and any other as if all namespaces were enrolled,
    in the layout that suits the cluster or that is `asked` for.
    """
    chosen = chosen or default_choice()
    with COLLECTOR.paused():  # each full collection would search the whole cluster
        return _Assessor(inputs, chosen, namespace=namespace, asked=asked).assess(past)


class _Assessor:
    """The steps of one assessment. Those that need the nodes' free room run only if all nodes and pods were read."""

    def __init__(self, inputs: AssessInputs, chosen: ChosenPolicy, *, namespace: str, asked: Layout | None) -> None:
        self._inputs = inputs
        self._cluster = inputs.cluster
        self._chosen = chosen
        self._namespace = namespace
        self._knows_room = inputs.has_nodes and not inputs.partial and not inputs.missing_nodes
        self._occupancy = Occupancy(ClusterIndex(self._cluster, ()))
        self._workloads = Workloads(self._cluster)
        self._waiting = [*find_waiting(self._cluster, self._occupancy)] if self._knows_room else []
        all_nodes = chosen.policy.plan.consolidation.mode == "enforce"  # it draws new pods to a few nodes
        self._layout = choose_layout(
            inputs, pods_wait=bool(self._waiting), asked=asked, namespace=namespace, all_nodes=all_nodes
        )
        self._policy = self._policy_of(chosen)
        self._unknown = [*inputs.unknown]
        self._verdicts = self._judge_pods(chosen)

    def _policy_of(self, chosen: ChosenPolicy) -> Policy:
        """A Prometheus that is kept for objectives protects its namespace too."""
        policy = policy_of(chosen, self._inputs)
        url = self._layout.signals.latency_url
        return with_prometheus(policy, url=url) if url and chosen.origin is Origin.PRESET else policy

    def assess(self, past: float) -> Assessment:
        inputs = self._inputs
        cluster = self._cluster
        use = self._read_nodes(past)
        with progress("checking the pods"):
            # Nodes that were only inferred from the pods have no labels, which would break every constraint on them.
            misplaced = [*find_misplaced(cluster, has_all_pods=self._knows_room)] if inputs.has_nodes else []
            mobility = self._verdicts.count()
            drains = preview_drains(inputs, self._policy, namespace=self._namespace, provider=self._layout.managed_by)
        overloads = find_overloads(use) if use.step or inputs.overloaded_now is None else [*inputs.overloaded_now]
        estimated_for = self._chosen if _is_modelled(self._policy) else default_choice()
        gain = None
        samples = {}
        try:
            overloads = self._with_causes(overloads, use)
            if any(overload.resource == CPU for overload in overloads):
                gain = self._estimate(use, estimated_for)
            samples = self._sample_workloads(use)
        except QueryError as error:
            self._unknown.append(f"the pods' use cannot be read: {error}")
        api = inputs.surroundings.api(cluster.now)
        advice = RequestAdvice(overloads, self._workloads, self._occupancy, api, knows_room=self._knows_room)
        occupancy = self._occupancy if self._knows_room else None
        fewer = self._find_fewer_nodes(use)
        table = WorkloadTable(self._verdicts, drains, occupancy=occupancy, requests=advice)
        with progress("measuring the objectives"):
            services = list_services(inputs, self._policy)
        doubt = why_requests_mislead(fewer, cluster) if fewer else None
        settings = self._policy.plan.consolidation
        return Assessment(
            at=cluster.now,
            pods=len(live_pods(cluster.pods.values())),
            has_nodes=inputs.has_nodes,
            basis=inputs.basis,
            prometheus_url=inputs.prometheus_url,
            use=use,
            seconds=float(np.isfinite(use.shares[CPU]).any(axis=1).sum() * use.step),
            overloads=overloads,
            misplaced=misplaced,
            stuck=find_stuck(cluster),
            waiting=self._waiting,
            gain=gain,
            mobility=mobility,
            consolidation=None if doubt else fewer,
            saving_doubt=doubt,
            input_doubt=inputs.snapshot.doubt if inputs.snapshot else None,
            unsized=sum(find_unsized(cluster).values()),
            missing_nodes=inputs.missing_nodes,
            unknown=self._unknown,
            by_signals=inputs.snapshot is not None and inputs.snapshot.is_measured,
            judged_by=self._chosen,
            estimated_for=estimated_for if gain else None,
            overloaded_now=inputs.overloaded_now,
            drains=drains,
            layout=self._layout,
            partial=inputs.partial,
            health=check_health(cluster),
            workloads=with_objectives(table.rows(self._workloads, samples), services),
            requests=sum_requests(self._occupancy.view, use.nodes, has_all_pods=not inputs.partial),
            other_obstacles=self._describe_other_obstacles(fewer) if fewer else {},
            has_bayplan=self._has_bayplan(),
            services=services,
            knows_budgets=inputs.snapshot is None or PDBS not in inputs.snapshot.lacks,
            price=sum(settings.price_of(node.labels) for node in cluster.nodes.values()) if settings.prices else None,
        )

    def _describe_other_obstacles(self, fewer: Consolidation) -> dict[str, str]:
        endings = {}
        for check, pins in pins_by_check(fewer).items():
            _, shown, _ = pins[0]
            if pod := self._cluster.pods.get(shown.uid):
                endings[check] = self._verdicts.describe_other_obstacles(pod, check, in_plans=True)
        return endings

    def _has_bayplan(self) -> bool:
        if self._chosen.installed or self._chosen.installations:
            return True
        return any(map(is_own_descheduler, self._cluster.pods.values()))

    def _judge_pods(self, chosen: ChosenPolicy) -> PodVerdicts:
        layout = self._layout
        served = None
        if layout.name.has_extender and not self._chosen.installed:
            served = {*layout.served, *self._policy.scope.scheduler_names}
        policy = self._policy_of(chosen)
        enrolled = not chosen.installed
        cluster = with_missing_nodes(self._cluster) if self._inputs.missing_nodes else self._cluster
        verdicts = PodVerdicts(cluster, policy, namespace=self._namespace, enrolled=enrolled, served=served)
        verdicts.assume_use({CPU: self._cores_of_workers})
        return verdicts

    @cached_property
    def _cores_of_workers(self) -> dict[str, float]:
        """The present usage of the workers, by UID. The preset takes more pods for workers than any other policy."""
        workers = {str(pod): pod.uid for pod in find_workers(self._cluster, default_choice().policy)}
        if not workers or self._inputs.basis == "requests":
            return {}
        try:
            found = self._inputs.source.of_pods(CPU, np.array([self._cluster.now]))
        except QueryError as error:
            self._unknown.append(f"whether workers are idle cannot be read: {error}")
            return {}
        return {workers[use.pod]: float(use.values[0]) for use in found if use.pod in workers and use.values[0] >= 0}

    def _read_nodes(self, past: float) -> NodeUse:
        source = self._inputs.source
        if self._inputs.partial and isinstance(source, PresentUse):  # the sum of some pods is no node's use
            source = PresentUse(self._cluster, {}, {}) if self._inputs.basis == "requests" else source.without_pods()
        with progress("reading the nodes' use") as task:
            use = source.of_nodes(past, partial(_advance, task))
        self._unknown += use.problems
        measured = np.isfinite(use.shares[CPU]).any(axis=0)
        if self._inputs.basis != "requests" and measured.any() and not measured.all():
            self._unknown.append(f"the use of {format_count(int((~measured).sum()), 'node')} is not measured")
        return use

    def _with_causes(self, overloads: Sequence[Overload], use: NodeUse) -> list[Overload]:
        found = [*overloads]
        if self._inputs.partial:  # the largest user may be among the missing pods
            return found
        with progress("reading the pods' use") as task:
            for at, overload in enumerate(overloads[:_EXPLAINED]):
                found[at] = replace(overload, causes=find_causes(overload, use, self._inputs.source, self._workloads))
                _advance(task, (at + 1) / min(len(overloads), _EXPLAINED))
        return found

    def _estimate(self, use: NodeUse, chosen: ChosenPolicy) -> Gain | None:
        if self._inputs.basis == "requests" or self._inputs.partial or self._inputs.missing_nodes:
            return None
        with progress("estimating the gain"):
            verdicts = self._verdicts if chosen is self._chosen else self._judge_pods(chosen)
            present = PresentCluster(
                cluster=self._cluster, occupancy=self._occupancy, workloads=self._workloads, movable=verdicts.movable
            )
            return estimate_gain(present, use, self._inputs.source, verdicts.context.policy)

    def _sample_workloads(self, use: NodeUse) -> dict[str, dict[WorkloadRef, list[float]]]:
        if self._inputs.basis == "requests":
            return {}
        with progress("reading the workloads' use"):
            source = self._inputs.source
            pods = len(self._cluster.pods)
            return {
                resource: sample_workloads(source, use, self._workloads, resource=resource, pods=pods)
                for resource in RESOURCES
            }

    def _find_fewer_nodes(self, use: NodeUse) -> Consolidation | None:
        if not self._knows_room:
            return None
        with progress("looking for nodes that could go"):
            search = Search(namespace=self._namespace, gains=len(self._cluster.pods) <= _MOST_PODS_FOR_GAINS)
            fewer = consolidate_inputs(self._inputs, self._chosen, search, use=use)
        if fewer.failure:
            self._unknown.append(f"the search for nodes that could go failed: {fewer.failure}")
        return None if fewer.failure else fewer


def _is_modelled(policy: Policy) -> bool:
    """Return whether a policy moves pods for CPU by the rule that the fast model plays."""
    rules = rules_for(policy)
    return CPU in policy.signals.resources and any(isinstance(rule.settings, ExpectedOverloadRule) for rule in rules)


def _advance(task: Task, share: float) -> None:
    task.share = lambda: share
