"""Undoes surges when it is hardest: the replacement is Ready, so the ReplicaSet may prefer to delete another pod."""

import random
from collections.abc import Callable
from functools import partial
from typing import Final

from controlplane.observer import replica_set_of
from descheduler.moves.surge.undo import Undoer
from descheduler.records.store import RecordStore
from policies.values.controls import Pause
from policies.values.surges import DELETION_COST
from simulator.controllers.standard import set_ready
from simulator.controllers.workloads import active
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from simulator.kube.store import Key, StoreChange, key_of
from simulator.kube.writes import PODS, Writer, is_ready
from simulator.services import OWN
from sources.kube.leases import PAUSE, encode_pause

GIVE_BACK: Final = "bayplan-give-back"  # the user who runs that command
_VETO: Final = "bayplan.dev/no-evict"
_LASTS: Final = 25.0  # seconds of a pause, a veto or a failing probe
_WITHIN: Final = 4.0  # seconds after the replacement is Ready; less than any `readyFor` here


def is_detaching(change: StoreChange) -> bool:
    """Return whether a write takes a pod out of its ReplicaSet."""
    return bool(
        change.kind is PODS and change.before and replica_set_of(change.before) and not replica_set_of(change.now)
    )


class LateUndos:
    """Pauses, vetoes or gives back the surges that `strikes` picks. `tell` hears what was done, and to which pod."""

    def __init__(
        self, server: ApiServer, dice: random.Random, *, strikes: Callable[[], bool], tell: Callable[[str, str], None]
    ) -> None:
        self._server, self._dice, self._strikes, self._tell = server, dice, strikes, tell
        self._surges: dict[object, tuple[Key, list[Key]]] = {}  # by ReplicaSet: the detached pod and its siblings
        self._kinds = {"late pause": self._pause, "late veto": self._veto, "late give-back": self._give_back}

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Follow each surge until a new pod is Ready."""
        if change.kind is not PODS or change.before is None:
            return
        owner, key = replica_set_of(change.before), key_of(change.now)
        if is_detaching(change):
            pods = active(writer.store.all(PODS, key[0]))
            self._surges[owner] = key, [key_of(one) for one in pods if replica_set_of(one) == owner and is_ready(one)]
        elif owner in self._surges and is_ready(change.now) and key not in self._surges[owner][1]:
            undo = partial(self._undo, *self._surges.pop(owner))
            self._server.clock.call_after(self._dice.uniform(0, _WITHIN), undo)

    def _undo(self, key: Key, siblings: list[Key]) -> None:
        pod = self._server.find("pods", key[1], key[0])
        if pod is None or replica_set_of(pod) or not active([pod]) or not self._strikes():
            return
        lure = self._dice.choice(("", "deletion cost", "unready sibling"))
        if lure == "deletion cost":
            self._annotate(cheap := self._dice.choice([key, *siblings]), {DELETION_COST: "-10"})
            self._tell(lure, cheap[1])
        elif lure and siblings:
            self._set_ready(failing := self._dice.choice(siblings), ready=False)
            self._server.clock.call_after(_LASTS, partial(self._set_ready, failing, ready=True))
            self._tell(lure, failing[1])
        kind = self._dice.choice([*self._kinds])
        self._tell(kind, key[1])
        self._kinds[kind](key)

    def _pause(self, _key: Key) -> None:
        if self._server.find("leases", PAUSE, OWN) is None:
            self._server.put(encode_pause(Pause(by="operator"), OWN))
            self._server.clock.call_after(_LASTS, partial(self._server.remove, "leases", PAUSE, OWN))

    def _veto(self, key: Key) -> None:
        self._annotate(key, {_VETO: "true"})
        self._server.clock.call_after(_LASTS, partial(self._annotate, key, {_VETO: None}))

    def _give_back(self, _key: Key) -> None:
        """Do as the command does, beside a descheduler that goes on working."""
        api, clock = self._server.connect(GIVE_BACK), self._server.clock
        record_store = RecordStore(api, namespace=OWN, writer="", clock=clock)
        Undoer(
            api, record_store=record_store, clock=clock, namespace=OWN, leads=lambda: True, pause=lambda _: None
        ).give_back_all("by hand")

    def _annotate(self, key: Key, annotations: Raw) -> None:
        with self._server.writing() as writer:
            if writer.store.get(PODS, key) is not None:
                writer.patch(PODS, key, {"metadata": {"annotations": annotations}})

    def _set_ready(self, key: Key, *, ready: bool) -> None:
        with self._server.writing() as writer:
            if writer.store.get(PODS, key) is not None:
                set_ready(key, writer, ready=ready)
