"""The pod that kube-scheduler will have to place when a running one is evicted.

A controller creates it from its template, admission mutates it, and the scheduler's profile adds its rules. Where the
running pod differs from its template, the cause may be admission or a later change, so the stricter value is used.

A toleration that a webhook added counts only while the pod's spec is unchanged, which Kubernetes reports since 1.33.
For custom resources, the pod's siblings stand in for a template. `defaultConstraints` are applied for each controller,
ignoring Services.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, lru_cache, reduce
from typing import Final

from policies.model.scheduler_profiles import SchedulerProfile
from policies.model.scope import Scheduler
from policies.scope import scheduler_by_enrolment
from policies.values.cluster import BUILT_IN, Cluster
from policies.values.pods import (
    DEFAULT_SCHEDULER,
    Constraints,
    Owner,
    Pod,
    Preferences,
    SpreadConstraint,
    Toleration,
    live_pods,
)
from policies.values.resources import (
    PODS,
    ContainerRequests,
    LabelSelector,
    NodeSelectorTerm,
    Operator,
    RequestParts,
    Requirement,
    Resources,
    as_declared,
    is_extended,
)
from policies.values.templates import PodTemplate
from policies.values.workload_kinds import HASH_LABELS

NO_SCHEDULER_RULES: Final = Scheduler.model_construct()
# The taints that DefaultTolerationSeconds and PodTolerationRestriction let every pod tolerate.
_TOLERATED_BY_ADMISSION: Final = frozenset(
    {"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable", "node.kubernetes.io/memory-pressure"}
)
# The topology keys and `maxSkew` of kube-scheduler's built-in default spread constraints.
_BUILT_IN_SPREAD: Final = (("kubernetes.io/hostname", 3), ("topology.kubernetes.io/zone", 5))
_CACHE_SIZE: Final = 4096  # templates; pods of one template follow each other, so a miss costs little


def expected_replacement(pod: Pod, template: PodTemplate | None) -> Pod:
    """Predict the pod that a controller will create to replace a running pod.

    The same object is returned if nothing differs or the template is unknown. The result keeps the running pod's name,
    UID and node, so that the filters do not count the pod against its own replacement.
    """
    if template is None:
        return pod
    requests = _requests(pod.requests, pod.request_parts, template.request_parts)
    admitted = pod.as_created and not template.edited
    constraints = _constraints(
        pod.constraints, template.constraints, requests, admitted=admitted, edited=template.edited
    )
    labels = pod.labels if template.labels.items() <= pod.labels.items() else {**pod.labels, **template.labels}
    scheduler = replacement_scheduler(pod, template)
    claims = _union(pod.claims, template.claims) if template.edited else pod.claims
    soft_spread = pod.soft_spread and (template.soft_spread or not template.edited)
    before = pod.requests, pod.constraints, pod.labels, pod.scheduler_name, pod.claims, pod.soft_spread
    if (requests, constraints, labels, scheduler, claims, soft_spread) == before:
        return pod
    return replace(
        pod,
        requests=requests,
        constraints=constraints,
        labels=labels,
        scheduler_name=scheduler,
        claims=claims,
        soft_spread=soft_spread,
    )


def beside_original(replacement: Pod) -> Pod:
    """Return a copy of a replacement pod that the filters treat as running alongside the original, as in a surge.

    A spread constraint or anti-affinity term on the template hash is left out, because the detached original no longer
    has that label.
    """

    def sees_original(selector: LabelSelector | None) -> bool:
        return selector is None or all(requirement.key not in HASH_LABELS for requirement in selector.requirements)

    own = replacement.constraints
    constraints = replace(
        own,
        spread=tuple(constraint for constraint in own.spread if sees_original(constraint.selector)),
        anti_affinity=tuple(term for term in own.anti_affinity if sees_original(term.selector)),
    )
    return replace(replacement, uid=f"{replacement.uid}+surge", node=None, constraints=constraints)


def replacement_scheduler(pod: Pod, template: PodTemplate) -> str:
    """Return the name of the scheduler that will place a pod's replacement.

    If an unedited template names no scheduler, the pod's scheduler was set at admission and will be set again.
    """
    unnamed = template.scheduler_name == DEFAULT_SCHEDULER and not template.edited
    return pod.scheduler_name if unnamed else template.scheduler_name


@lru_cache(_CACHE_SIZE)
def _requests(held: Resources, running: RequestParts, template: RequestParts) -> Resources:
    """Return a replacement's requests, taking the larger of the running and template values for each container.

    Comparing by container keeps an injected sidecar from hiding that another container was shrunk in place.
    """
    containers = {container.name: container for container in running.containers}
    for container in template.containers:
        known = containers.get(container.name, container)
        requests = container.requests.largest_with(known.requests)
        containers[container.name] = ContainerRequests(container.name, requests, container.ends and known.ends)
    merged = RequestParts(
        containers=tuple(containers.values()),
        pod_level=running.pod_level.largest_with(template.pod_level),
        overhead=running.overhead.largest_with(template.overhead),
    ).total()
    return held.largest_with(merged) if merged.lacking(held) else held


@lru_cache(_CACHE_SIZE)
def _constraints(
    running: Constraints, template: Constraints, requests: Resources, *, admitted: bool, edited: bool = False
) -> Constraints:
    """Merge the scheduling constraints of a running pod and its template.

    `admitted` means that any differences come from admission. Otherwise, extra tolerations may have been added by hand,
    and only the standard ones are kept.
    """
    kept = (
        toleration
        for toleration in running.tolerations
        if admitted or toleration in template.tolerations or _is_standard(toleration, requests)
    )
    return Constraints(
        node_selector=tuple((dict(running.node_selector) | dict(template.node_selector)).items()),
        node_terms=_both(running.node_terms, template.node_terms),
        # Admission saw the template's tolerations and dropped those that the pod lacks.
        tolerations=tuple(kept) if admitted else _union(tuple(kept), template.tolerations),
        affinity=_union(running.affinity, template.affinity),
        anti_affinity=_union(running.anti_affinity, template.anti_affinity),
        spread=_union(running.spread, template.spread),
        host_ports=_union(running.host_ports, template.host_ports),
        node_features=_union(running.node_features, template.node_features),
        preferences=template.preferences if edited else _preferences(running.preferences, template.preferences),
    )


def _preferences(running: Preferences | None, template: Preferences | None) -> Preferences | None:
    """Return a running pod's preferences, which include those from admission, as its replacement will have them.

    A term that names a node and is not in the template was meant for this pod alone.
    """
    if running is None:
        return template
    shared = () if template is None else template.nodes
    kept = tuple((weight, term) for weight, term in running.nodes if not term.fields or (weight, term) in shared)
    return replace(running, nodes=kept)


def _is_standard(toleration: Toleration, requests: Resources) -> bool:
    """Return whether one of Kubernetes' own admission plugins adds a toleration."""
    key = toleration.key
    return key in _TOLERATED_BY_ADMISSION or (is_extended(key) and requests[key] > 0)


def _union[T](first: tuple[T, ...], second: Iterable[T]) -> tuple[T, ...]:
    return (*first, *(element for element in second if element not in first))


def _both(
    first: tuple[NodeSelectorTerm, ...] | None, second: tuple[NodeSelectorTerm, ...] | None
) -> tuple[NodeSelectorTerm, ...] | None:
    """Return the intersection of two node affinities."""
    if first is None or second is None or first == second:
        return second if first is None else first
    empty = NodeSelectorTerm()  # matches no node, and would match some with requirements added
    return tuple(
        NodeSelectorTerm(_union(term.expressions, other.expressions), _union(term.fields, other.fields))
        for term in first
        for other in second
        if empty not in (term, other)
    )


@lru_cache(_CACHE_SIZE)
def _under_profile(own: Constraints, profile: SchedulerProfile, selector: LabelSelector | None) -> Constraints:
    """Add a scheduler profile's rules to a pod's constraints.

    The default spread constraints are added only if a `selector` is given.
    """
    spread = () if selector is None else tuple(constraint.compiled(selector) for constraint in profile.hard_constraints)
    return replace(own, spread=own.spread + spread, added_node_terms=profile.node_terms)


class Replacements:
    """Predicts the spec that each pod in a snapshot will have the next time it is scheduled."""

    def __init__(self, cluster: Cluster, scheduler: Scheduler = NO_SCHEDULER_RULES) -> None:
        self._cluster = cluster
        self._profiles = {profile.scheduler_name: profile for profile in scheduler.profiles}
        self._inferred: dict[tuple[str, Owner], PodTemplate] = {}

    def of(self, pod: Pod) -> Pod:
        """Return the pod to be scheduled, with the rules of the scheduler profile added.

        For a bound pod this is its expected replacement. For a pending pod it is the pod itself.
        """
        if pod.node is not None:
            scheduler = scheduler_by_enrolment(pod, self._cluster)
            pod = expected_replacement(pod, self._template(pod))
            if scheduler is not None and scheduler != pod.scheduler_name:
                pod = replace(pod, scheduler_name=scheduler)
        profile = self._profiles.get(pod.scheduler_name)
        if profile is None:
            return pod
        defaults = profile.hard_constraints and not (pod.constraints.spread or pod.soft_spread)
        selector = self._default_selector(pod) if defaults else None
        return replace(pod, constraints=_under_profile(pod.constraints, profile, selector))

    def default_spread(self, pod: Pod, scheduler: str) -> tuple[tuple[SpreadConstraint, ...], bool]:
        """Return the soft spread constraints that a scheduler adds to a pod, and whether they are its built-in ones."""
        selector = None if pod.constraints.spread or pod.soft_spread else self._default_selector(pod)
        if selector is None:
            return (), True
        profile = self._profiles.get(scheduler)
        if profile is None or not profile.default_constraints:
            return tuple(SpreadConstraint(key, skew, selector) for key, skew in _BUILT_IN_SPREAD), True
        soft = (constraint for constraint in profile.default_constraints if constraint not in profile.hard_constraints)
        return tuple(constraint.compiled(selector) for constraint in soft), False

    def size_is_certain(self, pod: Pod) -> bool:
        """Return whether the predicted requests of a pod's replacement are exact rather than an upper bound."""
        template = self._template(pod)
        if template is None:
            return True
        is_read = template.controller_uid in self._cluster.templates
        return is_read and as_declared(pod.requests) == as_declared(template.request_parts.total())

    def _template(self, pod: Pod) -> PodTemplate | None:
        """Return a pod's template. If the owner is a custom resource, it may be inferred from sibling pods."""
        if pod.owner is None:
            return None
        if pod.owner.kind in BUILT_IN:
            return self._cluster.templates.get(pod.owner.uid)
        return None if pod.as_created else self._inferred_template(pod, pod.owner)

    def _default_selector(self, pod: Pod) -> LabelSelector | None:
        """Return the selector that kube-scheduler's default spread constraints use for a pod.

        kube-scheduler joins the selectors of the pod's controller and Services. Services are not read: if the
        controller has no selector, the labels that the pod shares with its siblings are used.
        """
        if pod.owner is None:
            return _selector_of(pod.labels)
        return (self._cluster.templates.get(pod.owner.uid) or self._inferred_template(pod, pod.owner)).selector

    def _inferred_template(self, pod: Pod, owner: Owner) -> PodTemplate:
        key = pod.namespace, owner
        if key not in self._inferred:
            self._inferred[key] = _template_from_pods(owner, self._siblings.get(key) or [pod])
        return self._inferred[key]

    @cached_property
    def _siblings(self) -> Mapping[tuple[str, Owner], list[Pod]]:
        found: dict[tuple[str, Owner], list[Pod]] = {}
        for pod in live_pods(self._cluster.pods.values()):
            if pod.owner is not None and pod.owner.uid not in self._cluster.templates:
                found.setdefault((pod.namespace, pod.owner), []).append(pod)
        return found


def _template_from_pods(owner: Owner, pods: Sequence[Pod]) -> PodTemplate:
    """Infer a template from sibling pods, using their largest requests and their common labels and tolerations."""
    first = pods[0]
    largest = reduce(Resources.largest_with, {pod.requests for pod in pods})
    labels = {key: value for key, value in first.labels.items() if all(pod.labels.get(key) == value for pod in pods)}
    tolerations = (
        toleration
        for toleration in first.constraints.tolerations
        if all(toleration in pod.constraints.tolerations for pod in pods)
    )
    return PodTemplate(
        controller_uid=owner.uid,
        selector=_selector_of(labels),
        request_parts=RequestParts(pod_level=(largest - first.request_parts.overhead).without({PODS})),
        constraints=Constraints(tolerations=tuple(tolerations)),
    )


def _selector_of(labels: Mapping[str, str]) -> LabelSelector | None:
    requirements = tuple(Requirement(key, Operator.IN, (value,)) for key, value in sorted(labels.items()))
    return LabelSelector(requirements) if requirements else None
