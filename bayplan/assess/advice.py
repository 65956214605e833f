"""How to install Bayplan on an assessed cluster: a policy whose lines say what they gain there, and the commands."""

import json
import shlex
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from bayplan.assess.assessment import Assessment
from bayplan.assess.fitting.control_plane import CONTROL_PLANE_LABEL
from bayplan.assess.fitting.distribution import minor_of
from bayplan.assess.fitting.platforms import Layout
from bayplan.assess.fitting.series import nested, resource_lines
from bayplan.assess.fitting.signals import SignalsChoice, is_local
from bayplan.assess.layout import STEERED_BY_DEFAULT, LayoutChoice
from bayplan.helm import VALUES_FILE, cluster_flags, helm_command, is_published
from bayplan.options import DEFAULT_NAMESPACE
from policies.model.loading import load_preset
from policies.model.presets import DEFAULT_PRESET
from policies.model.signals import Prometheus
from policies.values.formatting import format_count, printable

NO_DRAINS: Final = "this version of Karpenter would add needless nodes for delayed evictions"
_MOST_NAMESPACES: Final = 3
_OF_THE_PLATFORM: Final = ("kube-", "openshift-", "gke-", "gmp-", "cattle-")


@dataclass(frozen=True, slots=True, kw_only=True)
class Invocation:
    """How the user ran the command, so that the next commands read the same input.

    `values` is the chart's values file, and `wrote_values` is whether this run has written it.
    """

    arguments: Sequence[str] = ()
    namespace: str = DEFAULT_NAMESPACE
    registry: str | None = None
    values: Path = Path(VALUES_FILE)
    wrote_values: bool = False

    @property
    def lacks_registry(self) -> bool:
        """Whether nothing says where the images are."""
        return self.registry is None and not is_published()


def write_policy_text(assessment: Assessment, prometheus: Prometheus | None) -> str:
    """Return a short, observing policy. `prometheus` has the settings that the user gave, if any."""
    return "".join(f"{line}\n" for line in _policy_lines(assessment, prometheus))


def _policy_lines(assessment: Assessment, prometheus: Prometheus | None) -> Iterator[str]:
    layout = assessment.layout
    minor = minor_of(layout.version)
    adapted = f"  # adapted below to this cluster, on Kubernetes 1.{minor}" if minor else ""
    yield f"preset: {DEFAULT_PRESET}{adapted}"
    yield "# The chart adds the layout's settings."
    if layout.name is Layout.ALONE:
        yield f"signals: {{source: none}}  # the layout {layout.name} measures no load"
    else:
        yield from scope_lines(layout)
        source = _lines_without_prometheus(layout.signals) if layout.signals.url is None else ()
        yield from nested("signals", [*source, *prometheus_lines(layout.signals, prometheus)])
    yield "# enforce: [NAMESPACE]  # where Bayplan acts; until this or the chart's value says so, it only observes"
    if layout.name is not Layout.ALONE:
        if apart := sum(trouble.kind == "affinity" for trouble in assessment.misplaced):
            yield f"rules: {{podAffinity: {{enabled: true}}}}  # for {format_count(apart, 'pod')} with broken affinity"
        yield from nested("plan", [*_plan_lines(assessment)])
    if layout.autoscalers.against_drains:
        yield f"drains: {{enabled: false}}  # {NO_DRAINS}"
    elif assessment.drains.saved:
        pods = format_count(assessment.drains.saved, "pod")
        yield f"drains: {{enabled: true}}  # spares {pods} downtime or a stuck drain; needs the drains' webhook"


def _lines_without_prometheus(signals: SignalsChoice) -> Iterator[str]:
    if signals.metrics_server:
        yield f"# {printable(signals.why_kubelets)}, so load is read from metrics-server."
        yield "source: metrics-server"
        return
    yield f"# {printable(signals.why_kubelets)}, so load is read from the kubelets."
    if signals.certificates.signed is None:
        yield "# If their certificates are self-signed, as on kubeadm and kind, that fails: install metrics-server."
    yield "source: kubelet"


def _plan_lines(assessment: Assessment) -> Iterator[str]:
    if assessment.waiting:
        yield f"trigger: scheduling-failure  # looks for room for {format_count(len(assessment.waiting), 'pod')}"
    if (fewer := assessment.consolidation) is not None and fewer.moves:
        gain = f"{format_count(len(fewer.nodes), 'node')} with {format_count(len(fewer.moves), 'move')}"
        yield f"consolidation: {{mode: observe}}  # would free {gain}"


def scope_lines(layout: LayoutChoice) -> Iterator[str]:
    """Yield the policy's `scope`, without what the chart derives, which would contradict a change of its values."""
    extra = [name for name in layout.served if name not in STEERED_BY_DEFAULT]
    if layout.name is Layout.WEBHOOK and extra:
        yield f"scope: {{schedulerNames: {{add: {json.dumps(extra)}}}}}  # so that the webhook steers their pods"


def may_act_already(assessment: Assessment) -> bool:
    """Return whether Bayplan is installed and may act. New values would replace its lists, and what limits them."""
    chosen = assessment.judged_by
    return chosen.policy.acts if chosen.installed else bool(chosen.installations)


def prometheus_lines(signals: SignalsChoice, given: Prometheus | None) -> list[str]:
    """Return the lines under `signals` for the Prometheus that gives load and latencies, or only latencies."""
    if (url := signals.url or signals.latency_url) is None:
        return []
    purpose = "gives the load, and latencies for objectives" if signals.url else "only for objectives' latencies"
    if signals.access.barriers:
        purpose += ", which get no data until Bayplan's pods may query it"
    note = "change this to its address within the cluster" if is_local(url) else purpose
    settings = [f"url: {json.dumps(url)}  # {note}"]
    if signals.selector:
        settings.append(f"selector: {json.dumps(signals.selector)}  # it also holds other clusters' series")
    if given is not None and given.cloud_auth is not None:
        settings.append(f"cloudAuth: {given.cloud_auth}  # the pods need a cloud identity that may query it")
    resources = [*resource_lines(signals.missing, load_preset(DEFAULT_PRESET).policy)]
    return [*nested("prometheus", settings), *nested("resources", resources)]


def next_commands(assessment: Assessment, given: Invocation) -> list[str]:
    """Return the commands that write the values, install Bayplan, and let it act once the values are edited."""
    if obstacle := assessment.layout.obstacle:
        instead = assessment.layout.instead
        remedy = f"assess it again with --layout {instead}" if instead else "upgrade the cluster, then assess it again"
        return [f"# {obstacle}", f"# {remedy}"]
    layout = assessment.layout
    chosen = assessment.judged_by
    namespace = given.namespace
    flags = [f"-f {shlex.quote(str(given.values))}", cluster_flags("--kube-context")]
    file = printable(str(given.values))
    upgrade = helm_command("upgrade", *flags, namespace=namespace)
    before = [*_writing_values(given), *_opening_prometheus(layout), *_preparing(layout, namespace)]
    if may_act_already(assessment):  # pasted, it would empty `enforce`
        copying = f"# FIRST copy your own settings into {file}, with `enforce`; then run:"
        return [*before, copying, f"#   {upgrade}", *_scheduler_step(layout, given)]
    example = json.dumps(_namespaces(assessment) or ["NAMESPACE"])  # quoted, as YAML would read `2024` as a number
    how_to_act = f"list namespaces in {file}, such as `enforce: {example}`"
    return [
        *before,
        upgrade if chosen.installed else helm_command("install", *flags, namespace=namespace),
        *_scheduler_step(layout, given),
        f"# it now observes; when `bayplan status` looks right, {how_to_act}; then run:",
        f"#   {upgrade}",
    ]


def _writing_values(given: Invocation) -> Iterator[str]:
    file = shlex.quote(str(given.values))
    if not given.wrote_values:
        registry = "REGISTRY" if given.lacks_registry else given.registry
        images = "" if registry is None else f" --registry {shlex.quote(registry)}"
        again = shlex.join(["bayplan", "assess", *given.arguments])
        yield f"{again}{cluster_flags()} --write-values {file}{images}"
    elif given.lacks_registry:
        yield f"# FIRST fill in image.registry in {printable(file)}, or no pod of Bayplan can start"


def _opening_prometheus(layout: LayoutChoice) -> Iterator[str]:
    """Print the commands as comments: they open a port, and the values work without them."""
    if layout.name is Layout.ALONE and not layout.signals.is_untrusted:
        return
    purpose = "for load, and before you assess again" if layout.name is Layout.ALONE else "for latency objectives"
    for barrier in layout.signals.access.barriers:
        if barrier.objects:
            yield f"# {purpose}, {barrier.remedy}:"
        for manifest in barrier.objects:
            as_json = json.dumps(manifest, separators=(",", ":"))
            yield f"#   echo {shlex.quote(as_json)} | kubectl{cluster_flags()} apply -f -"


def _preparing(layout: LayoutChoice, namespace: str) -> Iterator[str]:
    yield from (f"# {line}" for line in layout.platform.first)
    if layout.name is not Layout.HOST:
        return
    kubectl = f"kubectl{cluster_flags()}"
    if unlabelled := layout.platform.control_plane.unlabelled_hosts:  # the extender's DaemonSet would get no pod there
        words = shlex.join([*unlabelled, f"{CONTROL_PLANE_LABEL}="])
        yield f"{kubectl} label node {words}"
    if layout.platform.enforces_pod_security:  # which refuses the host's network
        yield f"{kubectl} get namespace {namespace} 2>/dev/null || {kubectl} create namespace {namespace}"
        yield f"{kubectl} label --overwrite namespace {namespace} pod-security.kubernetes.io/enforce=privileged"


def _scheduler_step(layout: LayoutChoice, given: Invocation) -> Iterator[str]:
    if layout.name is Layout.HOST:
        lines = "the configuration above" if given.wrote_values else "the configuration that the first command prints"
        yield f"# then let kube-scheduler call the extender, with {lines}"
    elif layout.name is Layout.BASE and not layout.can_enrol:
        yield "# then set `schedulerName: bayplan-scheduler` in the pod templates"


def _namespaces(assessment: Assessment) -> list[str]:
    """Return the namespaces whose pods caused overload or wait, or else those with the most pods that may move."""
    pods = assessment.layout.pods
    held = {name for protected in assessment.mobility.holds for name in protected.names}
    served = _by_namespace(pods)
    causes = (cause.workload for overload in assessment.overloads for cause in overload.causes)
    affected = _by_namespace((*causes, *(trouble.pod for trouble in assessment.waiting)))
    movable = _by_namespace(pod for pod in pods if pod not in held)
    enrollable = _enrollable(served, assessment.layout)  # Prometheus also remembers namespaces that are gone
    choices = ([*affected], _largest_first(movable), _largest_first(served))
    allowed = ([name for name in names if name in enrollable] for names in choices)
    return next(filter(None, allowed), [])[:_MOST_NAMESPACES]


def _enrollable(names: Iterable[str], layout: LayoutChoice) -> set[str]:
    signals = layout.signals
    reserved = (*_OF_THE_PLATFORM, *layout.platform.own_namespaces)
    scope = load_preset(DEFAULT_PRESET).policy.scope.namespaces
    url = signals.url or signals.latency_url
    protected = url and Prometheus(url=url).namespace
    return {name for name in names if scope.cover(name) and name != protected and not name.startswith(reserved)}


def _by_namespace(names: Iterable[str]) -> Counter[str]:
    return Counter(name.partition("/")[0] for name in names)


def _largest_first(counts: Counter[str]) -> list[str]:
    return sorted(counts, key=lambda name: (-counts[name], name))
