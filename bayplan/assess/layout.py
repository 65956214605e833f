"""Chooses the layout in which to install Bayplan on an assessed cluster.

The first layout of `_rank` that applies is advised, unless the platform hinders it. The values, the pods that may move
and the estimate all follow that layout. For `descheduler`, which moves nothing for load, the estimate and the nodes
that could go show what another layout would do.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from bayplan.assess.fitting.autoscalers import AutoscalerAdvice, advise_on_autoscalers
from bayplan.assess.fitting.control_plane import CONTROL_PLANE_LABEL
from bayplan.assess.fitting.distribution import (
    OPENSHIFT_DNS_PORT,
    ChartValue,
    chart_values,
    find_version,
    is_openshift,
    minor_of,
    why_not_installable,
)
from bayplan.assess.fitting.platforms import NEEDS_A_KUBELET, Layout, Platform, find_platform
from bayplan.assess.fitting.signals import SignalsChoice, choose_signals
from bayplan.assess.own_scheduler import SchedulerFile, scheduler_files, scheduler_warnings
from bayplan.cluster.providers import ENROLS_FROM, SUPPORTED, find_provider, runs_own_scheduler
from bayplan.cluster.schedulers import (
    ALWAYS_SEARCHED,
    GKE_SCHEDULER,
    FoundScheduler,
    describe_admission,
    find_schedulers,
)
from bayplan.gathering.inputs import AssessInputs
from policies.model.kubelet import MAX_NODES
from policies.model.loading import load_preset
from policies.model.presets import DEFAULT_PRESET
from policies.scope import SYSTEM_PRIORITY, is_fargate
from policies.values.cluster import Cluster
from policies.values.enrolment import ENROLLED_KINDS, SECOND_SCHEDULER
from policies.values.pods import DEFAULT_SCHEDULER, Pod, live_pods

STEERED_BY_DEFAULT: Final = (DEFAULT_SCHEDULER, GKE_SCHEDULER)
_FARGATE_SCHEDULER: Final = "fargate-scheduler"
_NEEDS_TRUST: Final = "load needs a Prometheus, metrics-server or signed kubelet certificates"
_MOST_ON_AUTOSCALERS: Final = 2  # remarks on the screen; JSON has all


@dataclass(frozen=True, slots=True, kw_only=True)
class LayoutChoice:
    """A layout, why it was chosen, and what speaks against it.

    `served` names the schedulers whose pods it would move for load. `can_enrol` is whether pods may be enrolled.
    `pods` are those that it would serve. `values` are further ones for the chart. `obstacle` is why it cannot work.
    `instead` is a layout without that obstacle, if there is one. `all_nodes` is whether the policy needs kube-scheduler
    to weigh every node.
    """

    name: Layout = Layout.BASE
    why: str = ""
    version: str = ""
    managed_by: str | None = None
    schedulers: Sequence[FoundScheduler] = ()
    served: Sequence[str] = ()
    can_enrol: bool = True
    warnings: Sequence[str] = ()
    signals: SignalsChoice = field(default_factory=SignalsChoice)
    autoscalers: AutoscalerAdvice = field(default_factory=AutoscalerAdvice)
    pods: Sequence[str] = ()
    values: Sequence[ChartValue] = ()
    obstacle: str | None = None
    instead: Layout | None = None
    platform: Platform = field(default_factory=Platform)
    all_nodes: bool = False

    @property
    def scheduler_files(self) -> list[SchedulerFile]:
        """What the user must give to the cluster's own kube-scheduler in this layout."""
        if self.name is not Layout.HOST:
            return []
        return scheduler_files(self.platform.control_plane, all_nodes=self.all_nodes)

    def as_json(self) -> dict[str, Any]:
        facts = {"kubernetes": self.version or None, "managedBy": self.managed_by}
        remarks = {"warnings": [*self.warnings], "autoscalers": [*self.autoscalers.settings]}
        return {"name": self.name.value, "why": self.why, **facts, **remarks}


def choose_layout(
    inputs: AssessInputs, *, pods_wait: bool, asked: Layout | None, namespace: str, all_nodes: bool
) -> LayoutChoice:
    """Choose a layout, unless the user has `asked` for one. `pods_wait` says that plans would have work.

    If load could come only from kubelets that cannot be verified, the layout is `descheduler`, whatever was asked.
    """
    cluster = inputs.cluster
    version = find_version(inputs)
    too_old = why_not_installable(version, of_kubelets=not inputs.server_version)
    inputs = replace(inputs, server_version=version)
    api = inputs.surroundings.api(cluster.now)
    preset = load_preset(DEFAULT_PRESET).policy
    signals = choose_signals(inputs, api, preset, namespace=namespace)
    platform = find_platform(api, cluster, version, namespace=namespace)
    pods = _pods_to_serve(cluster)
    moving = find_schedulers(cluster, pods)
    advised, why = _first_that_suits(platform, _rank(inputs, moving, signals))
    name = advised
    if asked not in {None, Layout.ALONE} and signals.is_untrusted:
        why = f"you asked for {asked}, but {_NEEDS_TRUST}"
    elif asked:
        name, why = asked, "you asked for it"
    obstacle = too_old or platform.refused.get(name)
    fixed = {Layout.BASE: [DEFAULT_SCHEDULER, SECOND_SCHEDULER], Layout.HOST: [DEFAULT_SCHEDULER]}
    served = fixed.get(name) or [*dict.fromkeys((*STEERED_BY_DEFAULT, *(scheduler.name for scheduler in moving)))]
    choice = LayoutChoice(
        name=name,
        why=why,
        version=version,
        managed_by=find_provider(cluster, version),
        schedulers=find_schedulers(cluster),
        served=served,
        can_enrol=_can_enrol(version) is not False,
        signals=signals,
        autoscalers=advise_on_autoscalers(inputs, api, preset),
        pods=[str(pod) for pod in pods if pod.scheduler_name in served],
        obstacle=obstacle,
        instead=advised if obstacle and not too_old else None,
        platform=platform,
        all_nodes=all_nodes,
    )
    warnings = [obstacle] if obstacle else [*_warnings(choice, inputs, moving), *_surrounding_warnings(choice)]
    if name is Layout.WEBHOOK and not obstacle:
        whom = "the pods that wait now" if pods_wait else "waiting pods"
        warnings.insert(0, f"the extender would also keep new pods off overloaded nodes, and reserve room for {whom}")
    return replace(choice, warnings=warnings, values=[*_values(choice, cluster)])


def _pods_to_serve(cluster: Cluster) -> list[Pod]:
    """Jobs' pods never move for load, nor do those of the system or on Fargate."""
    fargate = {name for name, node in cluster.nodes.items() if is_fargate(node)}
    ordinary = (pod for pod in live_pods(cluster.pods.values()) if pod.priority < SYSTEM_PRIORITY)
    owned = (pod for pod in ordinary if pod.owner and pod.owner.kind in ENROLLED_KINDS)
    return [pod for pod in owned if pod.node not in fargate and pod.scheduler_name != _FARGATE_SCHEDULER]


def _values(choice: LayoutChoice, cluster: Cluster) -> Iterator[ChartValue]:
    yield from chart_values(cluster, choice.version)
    yield from choice.platform.values
    if choice.name is Layout.HOST and len(cluster.nodes) > ALWAYS_SEARCHED and not choice.all_nodes:
        why = f"above {ALWAYS_SEARCHED} nodes, kube-scheduler's sample may lack a replacement's node"
        yield ChartValue(("extender", "nominate"), value=True, reason=why)
    ports = [(OPENSHIFT_DNS_PORT, "UDP"), (OPENSHIFT_DNS_PORT, "TCP")] if is_openshift(cluster) else []
    if choice.name is not Layout.ALONE:
        ports += [(port, "TCP") for port in choice.signals.ports]
    if ports:
        listed = [{"port": port, "protocol": protocol} for port, protocol in ports]
        yield ChartValue(("networkPolicy", "extraEgressPorts"), listed, "where the pods of DNS or Prometheus listen")


def _first_that_suits(platform: Platform, ranked: Sequence[tuple[Layout, str]]) -> tuple[Layout, str]:
    """If the platform rules out a better layout, that is the reason for the choice."""
    passed_over = ""
    for name, why in ranked:
        if (against := platform.against(name)) is None:
            return name, passed_over or why
        passed_over = against
    return Layout.ALONE, passed_over


def _rank(inputs: AssessInputs, moving: Sequence[FoundScheduler], signals: SignalsChoice) -> list[tuple[Layout, str]]:
    """Prefer the extender where it needs no second scheduler."""
    busiest = moving[0].name if moving else DEFAULT_SCHEDULER
    provider = find_provider(inputs.cluster, inputs.server_version)
    choices = (
        (
            _lacks_signals(inputs, signals),
            Layout.ALONE,
            f"above {MAX_NODES} nodes, moves for load need a Prometheus or metrics-server",
        ),
        (signals.is_untrusted, Layout.ALONE, _NEEDS_TRUST),
        (busiest == SECOND_SCHEDULER, Layout.BASE, f"most pods already use {SECOND_SCHEDULER}"),
        (provider, Layout.WEBHOOK, f"{provider} manages the scheduler, so it cannot be given the extender"),
        (busiest != DEFAULT_SCHEDULER, Layout.WEBHOOK, f"most pods use {busiest}, and can keep it"),
        (
            runs_own_scheduler(inputs.cluster),
            Layout.HOST,
            "kube-scheduler is a static pod, which can call the extender",
        ),
    )
    otherwise = Layout.WEBHOOK, "no kube-scheduler was found that you could give the extender"
    return [*((name, why) for applies, name, why in choices if applies), otherwise]


def _warnings(choice: LayoutChoice, inputs: AssessInputs, moving: Sequence[FoundScheduler]) -> Iterator[str]:
    name = choice.name
    if against := choice.platform.against(name):
        yield against
    if name is Layout.ALONE:
        others = (layout for layout in Layout if layout is not Layout.ALONE)
        has_other = not (choice.signals.is_untrusted or all(map(choice.platform.against, others)))
        alternative = ": moves for load and emptying nodes need another layout" if has_other else ""
        yield f"it only fixes placement and cleans up{alternative}"
    elif _lacks_signals(inputs, choice.signals):
        yield f"above {MAX_NODES} nodes, moves for load need metrics-server or a Prometheus: pass --prometheus-url"
    if name is Layout.HOST:
        yield from _host_warnings(choice)
    for scheduler in moving:
        if scheduler.at_admission:
            yield f"{describe_admission(scheduler)}, which defeats enrolment in the layout base"
        if name is Layout.WEBHOOK and scheduler.name not in STEERED_BY_DEFAULT:
            yield f"take {scheduler.name} out of the values unless it honours preferred node affinity"
    if len(inputs.cluster.nodes) > ALWAYS_SEARCHED:
        yield from _large_cluster_warnings(choice)
    if name is Layout.BASE:
        yield from _base_warnings(inputs.server_version)


def _large_cluster_warnings(choice: LayoutChoice) -> Iterator[str]:
    if choice.name is Layout.WEBHOOK:
        yield (
            f"above {ALWAYS_SEARCHED} nodes a preference is often missed, and emptying nodes needs gates; "
            "with `steering: {gates: true}` in the values, a replacement waits for Bayplan to nominate its node"
        )
    if choice.name is Layout.HOST:
        yield (
            "the extender costs kube-scheduler CPU time and lowers its top rate, which the layout webhook avoids: "
            "see docs/measurements/speed.md#what-the-extender-costs"
        )
    yield "Bayplan's default requests and limits suit smaller clusters: see docs/setup/large-clusters.md"


def _surrounding_warnings(choice: LayoutChoice) -> Iterator[str]:
    autoscalers = choice.autoscalers
    yield from choice.platform.warnings
    if (minor_of(choice.version) or 0) > SUPPORTED[-1]:
        yield f"Bayplan is tested only up to Kubernetes 1.{SUPPORTED[-1]}"
    if choice.name is Layout.WEBHOOK:
        yield from autoscalers.against_steering
    yield from autoscalers.against_drains
    if choice.name is not Layout.ALONE or choice.signals.is_untrusted:
        yield from choice.signals.warnings
    if choice.name is not Layout.ALONE:
        yield from autoscalers.settings[:_MOST_ON_AUTOSCALERS]
        if more := autoscalers.settings[_MOST_ON_AUTOSCALERS:]:
            yield f"-o json has {len(more)} more on autoscalers"


def _host_warnings(choice: LayoutChoice) -> Iterator[str]:
    if choice.managed_by:
        yield f"{choice.managed_by} does not let you configure its kube-scheduler"
    yield from scheduler_warnings(choice.scheduler_files)
    if not choice.platform.control_plane.hosts:
        yield f"no node was found to run kube-scheduler: give those that do the label {CONTROL_PLANE_LABEL}="
        yield f"if kube-scheduler runs on no node, {NEEDS_A_KUBELET}"
    if choice.signals.url is not None and not choice.signals.access.admits_hosts:
        yield (
            "the extender uses the hosts' network, so a NetworkPolicy keeps it from Prometheus: "
            "admit the addresses of the control-plane hosts by an ipBlock"
        )


def _base_warnings(version: str) -> Iterator[str]:
    if (can_enrol := _can_enrol(version)) is None:
        yield f"the version is unknown: enrolment needs Kubernetes 1.36, or else workloads must name {SECOND_SCHEDULER}"
    elif not can_enrol:
        yield f"enrolment needs Kubernetes 1.36, so workloads must name {SECOND_SCHEDULER}"
    yield "two schedulers can give away the same room, and a kubelet then fails the surplus pods"


def _lacks_signals(inputs: AssessInputs, signals: SignalsChoice) -> bool:
    return signals.reads_kubelets and len(inputs.cluster.nodes) > MAX_NODES


def _can_enrol(version: str) -> bool | None:
    """Return whether a version serves MutatingAdmissionPolicy, or None if it is not known."""
    return None if (minor := minor_of(version)) is None else minor >= ENROLS_FROM
