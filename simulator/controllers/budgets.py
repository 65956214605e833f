"""The disruption controller, which writes the status of PodDisruptionBudgets.

An index follows every write, so that a change costs the same for any number of pods and budgets.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final

from policies.values.resources import LabelSelector, Operator
from simulator.kube.objects import Raw, ServedKind, kind_named, seconds
from simulator.kube.store import Key, Store, StoreChange, controller_of, key_of
from simulator.kube.writes import PDBS, PODS, Writer, is_ready
from sources.kube.decode.fields import label_selector

_DELETION_TIMEOUT: Final = 120.0  # DeletionTimeout: when a granted eviction that never happened expires
_SCALABLE: Final = {kind.name: kind for kind in map(kind_named, ("deployments", "replicasets", "statefulsets"))}
_INPUT_KINDS: Final = frozenset({PODS, PDBS, *_SCALABLE.values()})

Label = tuple[str, str, str]
"""A namespace, and a label's key and value. With both empty, it stands for every pod of the namespace."""
Owner = tuple[ServedKind, Key]


class DisruptionController:
    """Keeps each PDB's `disruptionsAllowed` up to date as the pods in its namespace change."""

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Recompute the outdated PDBs that select a changed pod, or all outdated ones if a workload or PDB changed.

        PDBs with `disruptedPods` are always recomputed, because the entries of that field expire.
        """
        if change.kind not in _INPUT_KINDS or not writer.store.count(PDBS):
            return
        if change.kind is not PODS and not _changes_spec(change):
            return
        index = writer.store.index(_BudgetIndex)
        namespace = change.now["metadata"]["namespace"]
        due = index.outdated[namespace]
        if change.kind is PODS:
            due = due & {key for pod in (change.now, change.before or change.now) for key in index.selecting(pod)}
        for key in sorted(due | index.disrupted[namespace]):
            pdb = writer.require(PDBS, key)
            writer.store.replace(PDBS, pdb | {"status": _status(pdb, index, writer)})
            index.outdated[namespace].discard(key)


@dataclass(slots=True)
class _Budget:
    """A PDB's selector, and counts of the pods that it selects."""

    selector: LabelSelector | None
    pods: int = 0
    healthy: int = 0
    owners: Counter[Owner] = field(default_factory=Counter)

    def selects(self, pod: Raw) -> bool:
        return self.selector is not None and self.selector.matches(pod["metadata"].get("labels") or {})

    def count(self, pod: Raw, sign: int) -> None:
        self.pods += sign
        self.healthy += sign * (_is_alive(pod) and is_ready(pod))
        if (owner := _scalable_owner(pod)) is not None:
            self.owners[owner] += sign
            if not self.owners[owner]:
                del self.owners[owner]

    def labels(self, namespace: str) -> set[Label]:
        """Return labels of which every selected pod has one."""
        if self.selector:
            for requirement in self.selector.requirements:
                if requirement.operator is Operator.IN:
                    return {(namespace, requirement.key, value) for value in requirement.values}
        return {(namespace, "", "")}


class _BudgetIndex:
    """Pods and PDBs by label. By namespace, it knows the PDBs whose status is outdated or has `disruptedPods`."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self.budgets: dict[Key, _Budget] = {}
        self.outdated: dict[str, set[Key]] = defaultdict(set)
        self.disrupted: dict[str, set[Key]] = defaultdict(set)
        self._pods: dict[Label, set[Key]] = defaultdict(set)
        self._budgets: dict[Label, set[Key]] = defaultdict(set)
        self._readers: dict[Owner, set[Key]] = defaultdict(set)  # the PDBs whose status depends on a workload
        for pod in store.all(PODS):
            self._count_pod(pod, 1)
        for pdb in store.all(PDBS):
            self._put_budget(pdb)

    def update(self, change: StoreChange) -> None:
        if change.kind is PODS:
            if change.before is not None:
                self._count_pod(change.before, -1)
            if change.type != "DELETED":
                self._count_pod(change.now, 1)
        elif change.kind is PDBS:
            if _changes_spec(change):
                self._forget_budget(key_of(change.now))
            if change.type != "DELETED":
                self._put_budget(change.now)
        else:
            for key in self._readers.pop((change.kind, key_of(change.now)), set()) & self.budgets.keys():
                self.outdated[key[0]].add(key)

    def selecting(self, pod: Raw) -> list[Key]:
        """Return the PDBs that select a pod."""
        near = {key for label in _labels(pod) for key in self._budgets.get(label, ())}
        return [key for key in near if self.budgets[key].selects(pod)]

    def scale(self, key: Key) -> int:
        """Return the total desired replicas of the top-level owners of a PDB's pods."""
        tops = filter(None, (self._top(owner, reader=key) for owner in self.budgets[key].owners))
        return sum({top["metadata"]["uid"]: top["spec"].get("replicas", 1) for top in tops}.values())

    def _top(self, owner: Owner | None, *, reader: Key) -> Raw | None:
        if owner is None:
            return None
        self._readers[owner].add(reader)
        raw = self._store.get(*owner)
        return None if raw is None else self._top(_scalable_owner(raw), reader=reader) or raw

    def _count_pod(self, pod: Raw, sign: int) -> None:
        for label in _labels(pod):
            (self._pods[label].add if sign > 0 else self._pods[label].discard)(key_of(pod))
        for key in self.selecting(pod):
            self.budgets[key].count(pod, sign)
            self.outdated[key[0]].add(key)

    def _put_budget(self, pdb: Raw) -> None:
        key = key_of(pdb)
        if key not in self.budgets:
            budget = self.budgets[key] = _Budget(label_selector(pdb["spec"].get("selector")))
            for label in budget.labels(key[0]):
                self._budgets[label].add(key)
                for pod in (self._store.get(PODS, name) for name in self._pods.get(label, ())):
                    if pod is not None and budget.selects(pod):
                        budget.count(pod, 1)
        self.outdated[key[0]].add(key)
        disrupted = self.disrupted[key[0]]
        (disrupted.add if (pdb.get("status") or {}).get("disruptedPods") else disrupted.discard)(key)

    def _forget_budget(self, key: Key) -> None:
        if (budget := self.budgets.pop(key, None)) is not None:
            for label in budget.labels(key[0]):
                self._budgets[label].discard(key)
            self.outdated[key[0]].discard(key)
            self.disrupted[key[0]].discard(key)


def _labels(pod: Raw) -> Iterator[Label]:
    meta = pod["metadata"]
    yield meta["namespace"], "", ""
    yield from ((meta["namespace"], key, value) for key, value in (meta.get("labels") or {}).items())


def _scalable_owner(raw: Raw) -> Owner | None:
    reference = controller_of(raw)
    if reference is None or reference["kind"] not in _SCALABLE:
        return None
    return _SCALABLE[reference["kind"]], (raw["metadata"]["namespace"], reference["name"])


def _is_alive(pod: Raw) -> bool:
    return "deletionTimestamp" not in pod["metadata"]


def _changes_spec(change: StoreChange) -> bool:
    """Return whether an object was added or deleted, or its spec changed."""
    return change.type != "MODIFIED" or change.before is None or change.now["spec"] != change.before["spec"]


def _status(pdb: Raw, index: _BudgetIndex, writer: Writer) -> Raw:
    key = key_of(pdb)
    now = writer.clock.now()
    budget = index.budgets[key]
    disrupted = {}
    healthy = budget.healthy
    for name, at in ((pdb.get("status") or {}).get("disruptedPods") or {}).items():
        pod = writer.store.get(PODS, (key[0], name))
        if pod is not None and _is_alive(pod) and budget.selects(pod) and now - seconds(at) < _DELETION_TIMEOUT:
            disrupted[name] = at
            healthy -= is_ready(pod)
    expected, wanted = _expected(pdb["spec"], pods=budget.pods, scale=index.scale(key))
    return {
        "observedGeneration": pdb["metadata"].get("generation", 1),
        "currentHealthy": healthy,
        "desiredHealthy": wanted,
        "expectedPods": expected,
        "disruptionsAllowed": max(healthy - wanted, 0) if expected > 0 else 0,
    } | ({"disruptedPods": disrupted} if disrupted else {})


def _expected(spec: Raw, *, pods: int, scale: int) -> tuple[int, int]:
    """Return how many pods there should be and how many of them must be healthy."""
    least = spec.get("minAvailable")
    most = spec.get("maxUnavailable")
    if isinstance(least, int):
        return pods, least
    if least is not None:
        return scale, _share(least, scale)
    return scale, max(scale - (most if isinstance(most, int) else _share(most or 0, scale)), 0)


def _share(value: int | str, whole: int) -> int:
    return math.ceil(int(str(value).rstrip("%")) * whole / 100)
