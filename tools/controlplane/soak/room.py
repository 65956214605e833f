"""Finds pods that stay Pending although a node has room for them.

It restates kube-scheduler's filters for requests, taints, `nodeSelector`, required pod affinity and hard spread. A node
that Bayplan has closed counts as room, since it could be opened. What a plan reserves for other pods does not.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import Final

from controlplane.judge import matches
from controlplane.objects import Object
from controlplane.observer import ObjectRevision, ReplayedState, condition, controller, is_active_pod
from controlplane.soak.leftovers import CLOSED_TAINT, is_open
from controlplane.soak.moves import clock

_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_THOUSANDTHS: Final = {"m": 1, "": 1000, "Ki": 1000 * 2**10, "Mi": 1000 * 2**20, "Gi": 1000 * 2**30}


def pending_beside_room(changes: Sequence[ObjectRevision], *, longest: float, until: float) -> Iterator[str]:
    """Yield each time that a pod had no node for `longest` seconds or more while some node always had room."""
    state, waiting = ReplayedState(), dict[str, Object]()
    spells: dict[str, tuple[float, str, str]] = {}  # by UID: since when, the pod's name, and the node at that time

    def end(uid: str, at: float) -> Iterator[str]:
        since, name, node = spells.pop(uid)
        if at - since >= longest:
            yield f"{name} was Pending for {at - since:.0f} s from {clock(since)}, although {node} had room"

    for at, together in groupby(changes, key=lambda change: change.at):
        for change in together:
            state.apply(change)
            if change.kind == "Pod":
                pod = change.body
                waiting.pop(pod["metadata"]["uid"], None)
                if not change.gone and is_active_pod(pod) and not pod["spec"].get("nodeName"):
                    waiting[pod["metadata"]["uid"]] = pod
        rooms = {uid: node for uid, pod in waiting.items() if (node := _Cluster(state).room_for(pod))}
        for uid in sorted(spells.keys() - rooms.keys()):
            yield from end(uid, at)
        for uid, node in rooms.items():
            spells.setdefault(uid, (at, waiting[uid]["metadata"]["name"], node))
    for uid in [*spells]:
        yield from end(uid, until)


class _Cluster:
    """The nodes, bound pods and open plans of one moment."""

    def __init__(self, state: ReplayedState) -> None:
        objects = state.objects.items()
        self._nodes = {name: body for (kind, _, name), body in objects if kind == "Node"}
        self._plans = [body for (kind, _, _), body in objects if kind == "PlacementPlan" and is_open(kind, body)]
        pods = (body for (kind, _, _), body in objects if kind == "Pod" and body["spec"].get("nodeName") in self._nodes)
        self._bound = [pod for pod in pods if pod["status"].get("phase") not in {"Succeeded", "Failed"}]

    def room_for(self, pod: Object) -> str | None:
        """Return a node on which a pod could run now."""
        checks = _accepts, self._has_space, self._suits_affinity, self._suits_spread, self._is_not_source
        return next((name for name, node in self._nodes.items() if all(check(node, pod) for check in checks)), None)

    def _on(self, node: Object) -> list[Object]:
        return [pod for pod in self._bound if pod["spec"]["nodeName"] == node["metadata"]["name"]]

    def _has_space(self, node: Object, pod: Object) -> bool:
        used = sum(map(_requests, self._on(node)), self._reserved(node, pod))
        allocatable = _amounts(node["status"]["allocatable"])
        return all(used[name] + amount <= allocatable[name] for name, amount in _requests(pod).items())

    def _reserved(self, node: Object, pod: Object) -> Counter[str]:
        """Return what plans keep on a node for other controllers' pods that have not arrived yet."""
        kept: Counter[str] = Counter()
        for plan in self._plans:
            since = plan["metadata"]["creationTimestamp"]
            arrived = Counter(_owner(one) for one in self._on(node) if one["metadata"]["creationTimestamp"] >= since)
            for quota in plan["spec"].get("quotas") or ():
                owner = quota["controller"]["name"]
                if quota["node"] == node["metadata"]["name"] and owner != _owner(pod):
                    for _ in range(quota["wanted"] - arrived[owner]):
                        kept += _amounts(quota["requests"])
        return kept

    def _is_not_source(self, node: Object, pod: Object) -> bool:
        """A surge's replacement is of no use beside the pod that it replaces."""
        detached = (one["metadata"] for one in self._on(node) if is_active_pod(one) and not controller(one))
        return all(owner["name"] != _owner(pod) for one in detached for owner in one.get("ownerReferences") or ())

    def _domain(self, pod: Object, key: str) -> str | None:
        return _labels(self._nodes[pod["spec"]["nodeName"]]).get(key)

    def _suits_affinity(self, node: Object, pod: Object) -> bool:
        def near(other: Object, term: Object) -> bool:
            here = _labels(node).get(term["topologyKey"])
            return here is not None and here == self._domain(other, term["topologyKey"])

        for other in self._bound:
            terms = [term for term in _terms(pod, "podAntiAffinity") if _selects(term, pod, other)]
            terms += [term for term in _terms(other, "podAntiAffinity") if _selects(term, other, pod)]
            if any(near(other, term) for term in terms):
                return False
        wanted = _terms(pod, "podAffinity")
        return all(any(_selects(term, pod, other) and near(other, term) for other in self._bound) for term in wanted)

    def _suits_spread(self, node: Object, pod: Object) -> bool:
        for spread in pod["spec"].get("topologySpreadConstraints") or ():
            if spread["whenUnsatisfiable"] != "DoNotSchedule":
                continue
            key = spread["topologyKey"]
            eligible = {name: _labels(one).get(key) for name, one in self._nodes.items() if _is_selected(one, pod)}
            peers = (one for one in self._bound if is_active_pod(one) and _selects(spread, pod, one))
            counts = Counter(eligible.get(one["spec"]["nodeName"]) for one in peers)
            fewest = min((counts[domain] for domain in eligible.values() if domain is not None), default=0)
            if key not in _labels(node) or counts[_labels(node)[key]] + 1 - fewest > spread["maxSkew"]:
                return False
        return True


def _accepts(node: Object, pod: Object) -> bool:
    spec, tolerations = node.get("spec") or {}, pod["spec"].get("tolerations") or ()
    taints = (one for one in spec.get("taints") or () if one["effect"] != "PreferNoSchedule")
    barred = any(
        not any(_tolerates(one, taint) for one in tolerations) for taint in taints if taint["key"] != CLOSED_TAINT
    )
    in_service = condition(node, "Ready").get("status") == "True" and not spec.get("unschedulable")
    return in_service and not barred and _is_selected(node, pod)


def _tolerates(toleration: Object, taint: Object) -> bool:
    value = toleration.get("operator") == "Exists" or toleration.get("value", "") == taint.get("value", "")
    return value and all((toleration.get(part) or taint[part]) == taint[part] for part in ("key", "effect"))


def _is_selected(node: Object, pod: Object) -> bool:
    required = ((pod["spec"].get("affinity") or {}).get("nodeAffinity") or {}).get(_REQUIRED) or {}
    fields = (one for term in required.get("nodeSelectorTerms", ()) for one in term.get("matchFields", ()))
    named = all(node["metadata"]["name"] in one["values"] for one in fields)  # as a DaemonSet ties its pod
    return named and matches({"matchLabels": pod["spec"].get("nodeSelector")}, _labels(node))


def _terms(pod: Object, kind: str) -> Sequence[Object]:
    return ((pod["spec"].get("affinity") or {}).get(kind) or {}).get(_REQUIRED) or ()


def _selects(term: Object, owner: Object, pod: Object) -> bool:
    return owner["metadata"]["namespace"] == pod["metadata"]["namespace"] and matches(
        term["labelSelector"], _labels(pod)
    )


def _labels(body: Object) -> Mapping[str, str]:
    return body["metadata"].get("labels") or {}


def _owner(pod: Object) -> str | None:
    return (controller(pod) or {}).get("name")


def _requests(pod: Object) -> Counter[str]:
    each = ((one.get("resources") or {}).get("requests") or {} for one in pod["spec"]["containers"])
    return sum(map(_amounts, each), _amounts({"pods": "1"}))


def _amounts(quantities: Mapping[str, str]) -> Counter[str]:
    """Return quantities in thousandths."""
    found: Counter[str] = Counter()
    for name, text in quantities.items():
        if (parts := re.fullmatch(r"([\d.]+)(m|[KMG]i|)", text)) is None:
            raise ValueError(f"cannot read the quantity {text!r}: expected a number, alone or with m, Ki, Mi or Gi")
        found[name] = round(float(parts[1]) * _THOUSANDTHS[parts[2]])
    return found
