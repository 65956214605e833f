"""Write a `Preference` as preferred node affinity, and tell those terms from the owner's own.

The destination gets a weight of 100, each alternative 10, and any node but the source 1. kube-scheduler scales the
highest sum to 100 and doubles it. So the destination leads an unchecked node by nearly 200 points, and the alternatives
have that lead once it is full or outside the sample. Free requests give at most 100. But a `PreferNoSchedule` taint
gives 300, and soft spread and pod affinity 200 each, so any one of them can win. If the owner has preferred terms, our
weights grow up to tenfold.

Each term also has a requirement that is true of every node. The decoder drops the terms that have it, so no rule, plan
or snapshot sees them.

The terms stay in the pod, because nobody may edit them. kubernetes-sigs/descheduler and earlier releases of Bayplan
take them for the owner's preferences. Karpenter's source heeds only a pod's heaviest preferred term, so ours hides the
owner's there.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Final

from policies.values.steering import GATE, MOVED_BECAUSE, REPLACES, STEERED_TO, NodeTerm, Preference

_Raw = Mapping[str, Any]
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"
_OWNERS_COPIES: Final = 4  # an avoided node then trails by 160 points
# True of every node. A term has no name, and a pod's affinity cannot be edited afterwards.
_SIGNATURE: Final = {"key": "metadata.name", "operator": "NotIn", "values": ["added-by.bayplan.dev"]}


def steered_fields(pod: _Raw, preference: Preference) -> dict[str, dict[str, Any]]:
    """Return the fields of `metadata` and `spec` that steering sets on a pod, with their whole new values."""
    gates = {"schedulingGates": [{"name": GATE}]} if preference.gated else {}
    marks = {STEERED_TO: preference.node}
    marks |= {REPLACES: preference.replaces, MOVED_BECAUSE: preference.cause} if preference.cause else {}
    return {
        "metadata": {"annotations": {**(pod["metadata"].get("annotations") or {}), **marks}},
        "spec": {"affinity": with_preference(pod["spec"].get("affinity"), preference), **gates},
    }


def with_preference(affinity: _Raw | None, preference: Preference) -> dict[str, Any]:
    """Return a pod's affinity with terms for the preferred nodes."""
    own = _terms_of(affinity)
    added = preference.terms(beside=sum(term["weight"] for term in own))
    return _with_terms(affinity or {}, [*own, *map(_encode, added)])


def with_avoidance(affinity: _Raw | None, nodes: Sequence[str]) -> dict[str, Any]:
    """Return a pod's affinity with a term for all other nodes than these.

    The owner's terms would dilute it. So they are repeated for those other nodes, which keeps their order.
    """
    own = _terms_of(affinity)
    # A requirement on a field takes only one value.
    others = [{"key": "metadata.name", "operator": "NotIn", "values": [node]} for node in nodes]
    added = []
    for term in (*own * _OWNERS_COPIES, {"weight": 1, "preference": {}}):
        fields = [*(term["preference"].get("matchFields") or ()), *others, _SIGNATURE]
        added.append({**term, "preference": {**term["preference"], "matchFields": fields}})
    return _with_terms(affinity or {}, [*own, *added])


def without_preference(spec: _Raw) -> _Raw:
    """Return a pod's spec with the affinity that its owner wrote."""
    terms = _terms_of(spec.get("affinity"))
    own = [term for term in terms if _SIGNATURE not in (term["preference"].get("matchFields") or ())]
    if len(own) == len(terms):
        return spec
    kinds = _with_terms(spec["affinity"], own).items()
    return {**spec, "affinity": {kind: rules for kind, rules in kinds if rules and any(rules.values())} or None}


def _encode(term: NodeTerm) -> _Raw:
    # By field, as the label kubernetes.io/hostname may differ from the name, and Karpenter would try to meet it.
    named = {"key": "metadata.name", "operator": "NotIn" if term.against else "In", "values": [term.node]}
    return {"weight": term.weight, "preference": {"matchFields": [named, _SIGNATURE]}}


def _terms_of(affinity: _Raw | None) -> list[_Raw]:
    return ((affinity or {}).get("nodeAffinity") or {}).get(_PREFERRED) or []


def _with_terms(affinity: _Raw, terms: list[_Raw]) -> dict[str, Any]:
    return {**affinity, "nodeAffinity": {**(affinity.get("nodeAffinity") or {}), _PREFERRED: terms}}
