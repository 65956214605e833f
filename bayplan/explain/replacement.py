"""Describes how a pod's replacement would differ from the pod itself, for `bayplan explain`."""

from collections.abc import Iterator

from policies.feasibility.replacement import Replacements
from policies.model.scope import Scheduler
from policies.values.cluster import BUILT_IN, Cluster
from policies.values.formatting import format_quantity
from policies.values.pods import Constraints, Pod
from policies.values.resources import NodeSelectorTerm


def replacement_differences(pod: Pod, cluster: Cluster, scheduler: Scheduler) -> list[str]:
    """Describe how a running pod differs from its template, and which constraints the scheduler profile adds."""
    made = Replacements(cluster).of(pod)
    placed = Replacements(cluster, scheduler).of(pod)
    lines = [*_from_template(pod, made), *_from_profile(made, placed)]
    if pod.node is not None and pod.owner is not None and pod.owner.kind not in BUILT_IN:
        lines.append(f"the {pod.owner.kind}'s pod template is inferred from the pod and its siblings")
    return lines


def _from_template(pod: Pod, made: Pod) -> Iterator[str]:
    for name in made.requests.lacking(pod.requests):
        later, now = (format_quantity(name, version.requests[name]) for version in (made, pod))
        yield f"requests {name} {later}, now {now}"
    if made.scheduler_name != pod.scheduler_name:
        yield f"is placed by {made.scheduler_name}, now {pod.scheduler_name}"
    yield from (f"has the label {key}={value}" for key, value in made.labels.items() if pod.labels.get(key) != value)
    yield from (f"needs the PVC {claim}" for claim in made.claims if claim not in pod.claims)
    for toleration in pod.constraints.tolerations:
        if toleration not in made.constraints.tolerations:
            yield f"may not tolerate {toleration.key or 'every taint'}: the template lacks this toleration"
    before = set(_demands(pod.constraints))
    yield from (f"needs {demand}" for demand in _demands(made.constraints) if demand not in before)


def _demands(constraints: Constraints) -> Iterator[str]:
    yield from (f"a node with {key}={value}" for key, value in constraints.node_selector)
    if constraints.node_terms is not None:
        yield f"a node with {_terms(constraints.node_terms)}"
    yield from (f"pod affinity by {term.topology_key}" for term in constraints.affinity)
    yield from (f"pod anti-affinity by {term.topology_key}" for term in constraints.anti_affinity)
    yield from (
        f"spread by {constraint.topology_key} with maxSkew {constraint.max_skew}" for constraint in constraints.spread
    )
    yield from (f"host port {port.port}/{port.protocol}" for port in constraints.host_ports)
    yield from (f"the node feature {feature}" for feature in constraints.node_features)


def _from_profile(made: Pod, placed: Pod) -> Iterator[str]:
    name = placed.scheduler_name
    constraints = placed.constraints
    for constraint in constraints.spread[len(made.constraints.spread) :]:
        among = " and ".join(map(str, constraint.selector.requirements if constraint.selector else ()))
        spread = f"maxSkew {constraint.max_skew} by {constraint.topology_key}"
        yield f"defaultConstraints of {name}: {spread}, among pods with {among}"
    if constraints.added_node_terms is not None:
        yield f"addedAffinity of {name}: a node with {_terms(constraints.added_node_terms)}"


def _terms(terms: tuple[NodeSelectorTerm, ...]) -> str:
    return ", or ".join(" and ".join(map(str, (*term.expressions, *term.fields))) for term in terms)
