"""Records each placement and each move of a run with Bayplan, together with what kube-scheduler would do alone."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

import numpy as np

from evaluation.spread.risks import Risks
from evaluation.spread.scenes import Scene, Workload
from policies.values import plans
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from simulator.kube.store import StoreChange
from simulator.kube.writes import PODS, Writer
from simulator.scheduling.cache import Cache, has_ended, read_bound
from simulator.scheduling.filters import diagnose
from simulator.scheduling.pods import read_pod
from simulator.scheduling.scheduler import existing_objects
from simulator.scheduling.scores import score
from sources.kube.custom_resources import decode_record

_REVISION: Final = "pod-template-hash"
_RULES_WITHOUT_LOAD: Final = frozenset({"evenOut", plans.RULE})
_OBJECTIVES_RULE: Final = "objectives"
_MEASURED_AFTER: Final = 120.0  # seconds after a node joins; a rate covers a minute and arrives late


@dataclass(frozen=True, slots=True, kw_only=True)
class Placement:
    """A pod that was bound to `node`, and the cluster at that moment.

    `siblings` has the node of every other pod of its ReplicaSet. `stock_scores` has kube-scheduler's own score for each
    node where the pod fits. `at_risk` has the nodes that would be at risk with the pod. `unmeasured` has those that
    have only just joined, to which no pod may be moved yet.
    """

    second: float
    pod: str
    workload: Workload
    node: str
    siblings: tuple[str, ...]
    stock_scores: Mapping[str, int]
    at_risk: frozenset[str]
    unmeasured: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True, kw_only=True)
class Move:
    """A pod that Bayplan moved off `source`. `has_risk` says whether a node at risk was truly a reason for that."""

    second: float
    pod: str
    source: str
    rule: str
    replacement: str | None
    has_risk: bool

    @property
    def is_for_objective(self) -> bool:
        """Whether the move was for a service that missed its objective."""
        return self.rule == _OBJECTIVES_RULE

    @property
    def is_for_load(self) -> bool:
        """Whether the move was for a node's load, rather than for an objective, for spread or for a Pending pod."""
        return self.rule not in _RULES_WITHOUT_LOAD and not self.is_for_objective


class DecisionRecorder:
    """Watches the API server from now on, with a scheduler cache of its own."""

    def __init__(self, server: ApiServer, scene: Scene, risks: Risks) -> None:
        self.placements: list[Placement] = []
        self._scene = scene
        self._risks = risks
        self._workloads = {workload.name: workload for workload in scene.workloads}
        self._clock = server.clock
        self._started_at = server.clock.now()
        self._cache = Cache.empty()
        self._records: dict[str, Raw] = {}  # by UID, as is the next
        self._record_began: dict[str, tuple[float, frozenset[str]]] = {}  # when, and the nodes at risk then
        self._joined_at: dict[str, float] = {}  # by node
        with server.writing() as writer:
            for change in existing_objects(writer):
                self.react(change, writer)
        self._joined_at.clear()  # the first nodes have a day of samples
        server.join(self)

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Take note of a change in the cluster."""
        uid = change.now["metadata"]["uid"]
        if change.kind.plural == "evictionrecords":
            self._records[uid] = change.now
            self._record_began.setdefault(uid, (self._second(), self._risks.at_risk_now()))
        elif change.kind is not PODS:
            list(self._cache.take(change))
            if change.kind.plural == "nodes" and change.type == "ADDED":
                self._joined_at[change.now["metadata"]["name"]] = self._second()
        elif change.type == "DELETED" or has_ended(change.now):
            self._cache.unbind(uid)
        elif node := change.now["spec"].get("nodeName"):
            # The cache does not have this pod yet, so it still shows what kube-scheduler saw.
            if change.before is not None and not change.before["spec"].get("nodeName"):
                self._record_placement(change.before, node, writer)
            if bound_pod := read_bound(change, self._cache.bound.get(uid)):
                self._cache.bind(bound_pod)

    def moves(self) -> list[Move]:
        """Return the moves so far, including those that were rolled back."""
        moves = []
        for uid, manifest in self._records.items():
            record = decode_record(manifest)
            if not record.uses_limits:
                continue
            second, at_risk = self._record_began[uid]
            # In a relief plan, pods leave safe nodes to make room for one that is at risk.
            has_risk = record.node in at_risk or (record.rule == plans.RELIEF and bool(at_risk))
            move = Move(
                second=second,
                pod=record.pod,
                source=record.node,
                rule=record.rule,
                replacement=record.verification.replacement,
                has_risk=has_risk,
            )
            moves.append(move)
        return moves

    def _record_placement(self, pending_pod: Raw, node: str, writer: Writer) -> None:
        name = pending_pod["metadata"]["name"]
        workload = self._workloads[pending_pod["metadata"]["labels"]["app"]]
        placement = Placement(
            second=self._second(),
            pod=name,
            workload=workload,
            node=node,
            siblings=_sibling_nodes(pending_pod, writer),
            stock_scores=self._stock_scores(pending_pod),
            at_risk=self._risks.at_risk_with(workload, pod=name),
            unmeasured=self._unmeasured_nodes(),
        )
        self.placements.append(placement)

    def _unmeasured_nodes(self) -> frozenset[str]:
        measured_if_before = self._second() - _MEASURED_AFTER
        return frozenset(node for node, second in self._joined_at.items() if second > measured_if_before)

    def _stock_scores(self, pending_pod: Raw) -> dict[str, int]:
        info = read_pod(pending_pod)
        occupancy = self._cache.standing
        nodes = occupancy.rows.nodes
        feasible = np.flatnonzero(diagnose(info.pod, occupancy, among=np.ones(len(nodes), np.bool_)).open)
        scores = score(info, occupancy, feasible, self._cache.siblings(info), packs=self._scene.most_allocated)
        return {nodes[row].name: points for row, points in zip(feasible.tolist(), scores.tolist(), strict=True)}

    def _second(self) -> float:
        return self._clock.now() - self._started_at


def _sibling_nodes(pod: Raw, writer: Writer) -> tuple[str, ...]:
    """Return the nodes of a pod's siblings. Pods of an older revision are about to go, and so is a detached one."""
    own_labels = pod["metadata"]["labels"]
    nodes = []
    for other_pod in writer.store.listed(PODS):
        metadata = other_pod["metadata"]
        labels = metadata.get("labels", {})
        is_sibling = labels.get("app") == own_labels["app"] and labels.get(_REVISION) == own_labels[_REVISION]
        stays = "nodeName" in other_pod["spec"] and "deletionTimestamp" not in metadata
        if is_sibling and stays and metadata["uid"] != pod["metadata"]["uid"]:
            nodes.append(other_pod["spec"]["nodeName"])
    return tuple(nodes)
