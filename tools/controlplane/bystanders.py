"""The auditor's rule for undoing: a pod that is given back must cost no pod that ran before its surge.

A ReplicaSet does not say why it deletes a pod. So the auditor counts: from the start of a surge until the ReplicaSet is
at rest after it, it may delete only as many of the earlier pods as its owner has scaled it down by.
"""

from dataclasses import dataclass, field, replace

from controlplane.findings import Finding, Violation
from controlplane.objects import Object
from controlplane.observer import (
    Key,
    ObjectRevision,
    ReplayedState,
    condition,
    is_active_pod,
    is_healthy,
    replica_set_of,
)
from controlplane.surges import is_marked_for_drain


@dataclass(slots=True, kw_only=True)
class _Account:
    """The pods that left a ReplicaSet, each with the UIDs of its bystanders, and how many of those may go."""

    moved: dict[str, frozenset[str]]
    allowed: int


@dataclass
class BystanderReplay:
    """Finds the pods that a ReplicaSet deleted because of a surge, although they were not its replacement."""

    state: ReplayedState
    findings: list[Finding] = field(default_factory=list)
    _accounts: dict[Key, _Account] = field(default_factory=dict)

    def changed(self, before: Object, change: ObjectRevision) -> None:
        """Judge a change of an object; `state` does not have it yet."""
        self._accounts = {key: one for key, one in self._accounts.items() if not self._is_at_rest(key, one)}
        metadata, after = before["metadata"], change.body
        if account := self._accounts.get((change.kind, metadata.get("namespace", ""), metadata["name"])):
            account.allowed += max(0, _size(before) - _size(after))
        if change.kind != "Pod" or not is_active_pod(before) or (key := replica_set_of(before)) is None:
            return
        if change.gone or "deletionTimestamp" in after["metadata"]:
            if key in self._accounts and self._surplus(key) and not condition(after, "DisruptionTarget"):
                self._charge(replace(change, body=before), key)
        elif replica_set_of(after) is None:
            self._note_surge(after, key)

    def _note_surge(self, pod: Object, key: Key) -> None:
        name, moved = pod["metadata"]["name"], self._accounts[key].moved if key in self._accounts else {}
        # A drain surges several pods at once, and the replacement of one is no bystander to the next.
        if moved and is_marked_for_drain(pod):
            moved.setdefault(name, [*moved.values()][-1])
            return
        wave = {other: uids for other, uids in moved.items() if self._is_detached(key, other)}
        earlier = frozenset(one["metadata"]["uid"] for one in self._pods(key))
        self._accounts[key] = _Account(moved=wave | {name: earlier}, allowed=self._surplus(key))

    def _charge(self, seen: ObjectRevision, key: Key) -> None:
        pod, name, account = seen.body, seen.body["metadata"]["name"], self._accounts[key]
        # In a plan's wave, a replacement becomes a bystander once the pod that it replaces has left.
        staying = (uids for other, uids in account.moved.items() if self._find_active(key, other))
        earlier = next(staying, [*account.moved.values()][-1])
        if pod["metadata"]["uid"] not in earlier or (name in account.moved and not is_healthy(pod)):
            return
        if account.allowed:
            account.allowed -= 1
        else:
            text = f"{name} was deleted when {' or '.join(account.moved)} was given back, expected the replacement"
            self.findings.append(Finding(text, Violation.WRONG_VICTIM))

    def _is_at_rest(self, key: Key, account: _Account) -> bool:
        return not any(self._is_detached(key, name) for name in account.moved) and not self._surplus(key)

    def _is_detached(self, key: Key, name: str) -> bool:
        pod = self._find_active(key, name)
        return pod is not None and replica_set_of(pod) is None

    def _find_active(self, key: Key, name: str) -> Object | None:
        pod = self.state.find("Pod", key[1], name)
        return pod if pod is not None and is_active_pod(pod) else None

    def _pods(self, key: Key) -> list[Object]:
        return [pod for pod in self.state.of("Pod", key[1]) if replica_set_of(pod) == key and is_active_pod(pod)]

    def _surplus(self, key: Key) -> int:
        replica_set = self.state.objects.get(key)
        if replica_set is None or "deletionTimestamp" in replica_set["metadata"]:
            return 0
        return max(0, len(self._pods(key)) - _size(replica_set))


def _size(replica_set: Object) -> int:
    return int(replica_set["spec"].get("replicas", 1))
