"""The controller that makes a simulated cluster follow a recording, in place of the workload controllers.

Each recorded pod has one simulated counterpart. At first this is a copy of the pod. If the replay evicts the copy, its
replacement becomes the counterpart. During a surge, the detached pod stays the counterpart until it is evicted.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from policies.feasibility.replacement import Replacements
from policies.model.policy import Policy
from policies.scope import with_enrolment
from policies.values.cluster import Cluster
from policies.values.pods import Phase, Pod
from policies.values.surges import TEMPLATE_HASH
from policies.values.workload_kinds import find_mark, traits_of
from simulator.kube.encoding import encode_pod
from simulator.kube.objects import Raw, ServedKind, kind_named, kind_of
from simulator.kube.server import ApiServer
from simulator.kube.store import Key, StoreChange, controller_of, key_of
from simulator.kube.writes import PODS, DeleteOptions, Writer
from simulator.replay.objects import pdb_object, supporting_objects
from simulator.services import OWN
from sources.kube.decode.pods import decode_pod
from sources.kube.enrolment import NAME, decode_enrolment
from sources.recordings.format import differs
from sources.recordings.reading import Recording

_Manifests = dict[tuple[ServedKind, Key], Raw]


@dataclass(frozen=True, slots=True)
class DisplacedPod:
    """A recorded pod whose simulated counterpart has a different name or node.

    `node` is None while the counterpart is not running.
    """

    recorded: Pod
    name: str
    node: str | None


class ReplayController:
    """Writes recorded states to the server, and replaces the pods that the replay evicts or preempts.

    `state` is the recorded cluster; `nodes_by_pod` has the last node of every simulated pod, deleted ones included.
    """

    def __init__(self, server: ApiServer, recording: Recording, policy: Policy) -> None:
        self._policy = policy
        self.state = Cluster(now=0.0)
        self.nodes_by_pod: dict[str, str] = {}
        self._server = server
        self._already_bound = {uid for uid, pod in recording.snapshot.cluster.pods.items() if pod.node}
        later = (pod for change in recording.changes for pod in change.changed.cluster.pods.values())
        self._recorded_nodes = {pod.uid: pod.node for pod in later if pod.node}
        self._supporting: _Manifests = {}
        self._pdbs: _Manifests = {}
        self._counterparts: dict[str, Raw] = {}  # by recorded UID
        self._origins: dict[str, str] = {}  # maps the current counterpart's UID to the recorded UID
        self._replacements: Counter[str] = Counter()
        self._surged: dict[str, Key] = {}  # the replacements of detached counterparts, by recorded UID

    def follow(self, state: Cluster) -> None:
        """Apply the differences between the last recorded state and this one."""
        before = self.state
        self.state = state
        if state is before:
            return
        self._supporting = self._sync(supporting_objects(state), self._supporting)
        with self._server.writing() as writer:
            for uid in before.pods:
                if uid not in state.pods:
                    self._remove(uid, writer)
            for uid, pod in state.pods.items():
                if uid not in before.pods:
                    scheduled = pod.node is None or not (uid in self._already_bound or pod.static or pod.ended)
                    self._put(uid, _pending(pod, writer.clock.now()) if scheduled else pod, writer)
                elif differs(before.pods[uid], pod):
                    self._update(pod, writer)
        # PDBs come last because each is recounted whenever one of its pods is written.
        self._pdbs = self._sync(map(pdb_object, state.pdbs), self._pdbs)

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Track the counterpart of a recorded pod, and replace it if it is deleted while the recorded pod runs."""
        meta = change.now["metadata"]
        if change.kind is not PODS or (uid := self._origins.get(meta["uid"])) is None:
            return
        self._counterparts[uid] = change.now
        if node := change.now["spec"].get("nodeName"):
            self.nodes_by_pod["/".join(key_of(change.now))] = node
        if change.type == "DELETED":
            del self._counterparts[uid]
        pod = self.state.pods[uid]
        if pod.owner is None or pod.terminating or pod.ended:
            return
        if change.type == "DELETED" or ("deletionTimestamp" in meta and not traits_of(pod.owner).ordered):
            del self._origins[meta["uid"]]
            surged = writer.store.get(PODS, self._surged.pop(uid, ("", "")))
            if surged is None or "deletionTimestamp" in surged["metadata"]:
                self._put(uid, self._replacement(pod, writer), writer)
            else:
                self._origins[surged["metadata"]["uid"]] = uid
                self.react(replace(change, type="MODIFIED", now=surged), writer)
        elif controller_of(change.now) is None or find_mark(meta["labels"]):
            self._follow_surge(pod, change.now, writer)

    def _replacement(self, pod: Pod, writer: Writer) -> Pod:
        self._replacements[pod.uid] += 1
        suffix = f"-r{self._replacements[pod.uid]}"
        now = writer.clock.now()
        name = pod.name if traits_of(pod.owner).ordered else pod.name + suffix
        made = Replacements(self._enrolled(writer)).of(pod)
        return replace(_pending(made, now), name=name, uid=pod.uid + suffix, created_at=now)

    def _follow_surge(self, pod: Pod, raw: Raw, writer: Writer) -> None:
        """Simulate a ReplicaSet's reaction to a surge.

        When a pod is detached, start a replacement. If the pod is given back, adopt it and delete the replacement.
        """
        if TEMPLATE_HASH in raw["metadata"]["labels"]:
            self._end_surge(pod.uid, writer)
            owners = [owner | {"controller": True} for owner in raw["metadata"]["ownerReferences"]]
            writer.patch(PODS, key_of(raw), {"metadata": {"ownerReferences": owners}})
        elif pod.uid not in self._surged:
            made = encode_pod(self._replacement(pod, writer), now=writer.clock.now())
            self._surged[pod.uid] = key_of(writer.put(writer.steered(PODS, made), PODS))

    def _end_surge(self, uid: str, writer: Writer) -> None:
        if (key := self._surged.pop(uid, None)) is not None and writer.store.get(PODS, key) is not None:
            writer.delete(PODS, key, DeleteOptions())

    def _enrolled(self, writer: Writer) -> Cluster:
        """Return the recorded cluster as it would be with the replayed policy's `scope.enrolment` setting."""
        switch = writer.store.get(kind_named("enrolments"), (OWN, NAME))
        return with_enrolment(self.state, None if switch is None else decode_enrolment(switch), self._policy)

    def gets_ready(self, raw: Raw) -> bool:
        """Return whether a started pod becomes Ready. This is False while the recorded pod is bound but not Ready."""
        pod = self.state.pods.get(self._origins.get(raw["metadata"]["uid"], ""))
        return pod is None or pod.node is None or pod.ready

    def displaced(self) -> Iterator[DisplacedPod]:
        """Yield the pods whose name or node differs from the recording. An evicted pod is yielded with no node."""
        for uid, pod in self.state.pods.items():
            raw = self._counterparts.get(uid)
            if raw is None or "deletionTimestamp" in raw["metadata"]:
                if not pod.terminating and not pod.ended:
                    yield DisplacedPod(pod, str(pod), None)
            elif (raw["metadata"]["name"], raw["spec"].get("nodeName")) != (pod.name, pod.node):
                yield DisplacedPod(pod, "/".join(key_of(raw)), raw["spec"].get("nodeName"))

    def _sync(self, objects: Iterable[Raw], before: _Manifests) -> _Manifests:
        wanted = {(kind_of(raw), key_of(raw)): raw for raw in objects}
        with self._server.writing() as writer:
            for kind, key in before:
                if (kind, key) not in wanted:
                    writer.store.remove(kind, key)
                    if kind.name == "Node":
                        self._remove_pods_on(key[1], writer)
            for (kind, key), raw in wanted.items():
                if raw != before.get((kind, key)):
                    writer.put(raw, kind)
        return wanted

    def _remove_pods_on(self, node: str, writer: Writer) -> None:
        """Delete the simulated pods on a node that no longer exists in the recording."""
        for uid, raw in self._counterparts.items():
            if raw["spec"].get("nodeName") == node and uid in self.state.pods and self.state.pods[uid].node != node:
                writer.store.remove(PODS, key_of(raw))

    def _put(self, uid: str, pod: Pod, writer: Writer) -> None:
        raw = encode_pod(replace(pod, terminating=False), now=writer.clock.now())
        if pod.node is None and pod.uid in self._recorded_nodes:
            # Tie-breaks are not recorded, so prefer the recorded node. Filters and the extender can still overrule it.
            term = {"key": "metadata.name", "operator": "In", "values": [self._recorded_nodes[pod.uid]]}
            affinity = raw["spec"]["affinity"].setdefault("nodeAffinity", {})
            preferred = affinity.setdefault("preferredDuringSchedulingIgnoredDuringExecution", [])
            preferred.append({"weight": 100, "preference": {"matchFields": [term]}})
        if pod.uid not in self._origins and pod.uid != uid:  # a replacement, on its creation
            raw = writer.steered(PODS, raw)
        self._origins[pod.uid] = uid
        self._counterparts[uid] = writer.put(raw, PODS)
        if pod.terminating:
            writer.delete(PODS, key_of(raw), DeleteOptions())

    def _update(self, pod: Pod, writer: Writer) -> None:
        raw = self._counterparts.get(pod.uid)
        if raw is None or "deletionTimestamp" in raw["metadata"]:
            return
        if pod.uid in self._surged and not pod.terminating:
            return  # the recorded labels and owner would undo the surge
        self._end_surge(pod.uid, writer)
        live = decode_pod(raw)
        if pod.node is not None and (live.uid, live.node) == (pod.uid, pod.node):
            self._put(pod.uid, pod, writer)
            return
        if live.phase is Phase.RUNNING and pod.node is not None and live.ready != pod.ready:
            live = replace(live, ready=pod.ready, ready_since=writer.clock.now())
        if pod.ended:
            live = replace(live, phase=pod.phase, ready=False, health=pod.health)
        copied = ("labels", "annotations", "requests", "request_parts", "constraints", "gated", "terminating")
        self._put(pod.uid, replace(live, **{name: getattr(pod, name) for name in copied}), writer)

    def _remove(self, uid: str, writer: Writer) -> None:
        self._end_surge(uid, writer)
        raw = self._counterparts.pop(uid, None)
        if raw is not None:
            del self._origins[raw["metadata"]["uid"]]
            writer.store.remove(PODS, key_of(raw))


def _pending(pod: Pod, now: float) -> Pod:
    """Return a pod as it is before kube-scheduler has seen it."""
    return replace(
        pod,
        node=None,
        nominated_node=None,
        phase=Phase.PENDING,
        ready=False,
        created_at=min(pod.created_at, now),
        bound_at=None,
        started_at=None,
        ready_since=None,
        unschedulable_since=None,
        health=None,
    )
