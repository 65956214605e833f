"""Finds a hard scheduling constraint that a pod has and its replacement lacks.

Both come from one template, so only admission makes them differ. A replacement may be stricter.
"""

from collections.abc import Container, Iterator, Sequence
from typing import Final

from policies.values.pods import Constraints, Pod, PodTerm, SpreadConstraint
from policies.values.resources import LabelSelector, NodeSelectorTerm, Operator, Requirement
from policies.values.workload_kinds import HASH_LABELS

type _Selection = frozenset[tuple[str, Operator, frozenset[str]]] | None
_ANY_NODE: Final = (NodeSelectorTerm(),)


def find_lost_constraint(old: Pod, new: Pod) -> str | None:
    """Name the first constraint of `old` that `new` lacks. A gated pod lacks none yet: it may still get some."""
    if new.gated or old.constraints == new.constraints:
        return None
    # `matchLabelKeys` puts a pod's own values into its selectors, and detaching takes the hash off.
    own_keys = {*HASH_LABELS, *(key for key, _ in old.labels.items() ^ new.labels.items())}
    had = old.constraints
    has = new.constraints
    return next(_lost_of_nodes(had, has), None) or next(_lost_of_pods(had, has, own_keys), None)


def _lost_of_nodes(had: Constraints, has: Constraints) -> Iterator[str]:
    selected = tuple(Requirement(key, Operator.IN, (value,)) for key, value in has.node_selector)
    terms = _ANY_NODE if has.node_terms is None else _possible(has.node_terms)
    for choice in ((*selected, *term.expressions, *term.fields) for term in terms):
        for key, value in had.node_selector:
            if not _ensures(choice, [Requirement(key, Operator.IN, (value,))]):
                yield f"nodeSelector {key}={value}"
        allowed = (_ensures(choice, term.expressions + term.fields) for term in _possible(had.node_terms or ()))
        if had.node_terms is not None and not any(allowed):
            yield "required node affinity"


def _possible(terms: Sequence[NodeSelectorTerm]) -> Sequence[NodeSelectorTerm]:
    """Leave out the empty terms, which match no node."""
    return [term for term in terms if term.expressions or term.fields]


def _ensures(given: Sequence[Requirement], wanted: Sequence[Requirement]) -> bool:
    return all(
        any(requirement.key == other.key and _implies(requirement, other) for requirement in given) for other in wanted
    )


def _implies(given: Requirement, wanted: Requirement) -> bool:
    if given.operator is Operator.IN:
        return all(wanted.matches({given.key: value}) for value in given.values)
    if given.operator is Operator.DOES_NOT_EXIST:
        return wanted.matches({})
    return given.operator is wanted.operator and {*given.values} >= {*wanted.values}


def _lost_of_pods(had: Constraints, has: Constraints, own_keys: Container[str]) -> Iterator[str]:
    def essence(term: PodTerm) -> object:
        namespaces = term.namespaces, _selection(term.namespace_selector, ())
        return term.topology_key, _selection(term.selector, own_keys), namespaces

    def counted(spread: SpreadConstraint) -> object:
        return spread.topology_key, _selection(spread.selector, own_keys)

    for name, before, after in (
        ("affinity", had.affinity, has.affinity),
        ("anti-affinity", had.anti_affinity, has.anti_affinity),
    ):
        kept = [*map(essence, after)]
        yield from (f"required pod {name} by {term.topology_key}" for term in before if essence(term) not in kept)
    for spread in had.spread:
        alike = (constraint for constraint in has.spread if counted(constraint) == counted(spread))
        if not any(
            constraint.max_skew <= spread.max_skew and constraint.min_domains >= spread.min_domains
            for constraint in alike
        ):
            yield f"topology spread by {spread.topology_key}"


def _selection(selector: LabelSelector | None, ignored: Container[str]) -> _Selection:
    if selector is None:
        return None
    kept = (requirement for requirement in selector.requirements if requirement.key not in ignored)
    return frozenset((requirement.key, requirement.operator, frozenset(requirement.values)) for requirement in kept)
