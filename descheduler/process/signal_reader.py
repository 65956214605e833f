"""Keeps one signal reader open from cycle to cycle, and replaces it when the policy changes."""

from typing import NamedTuple

from descheduler.process.config import OpenSignals
from policies.model.loading import LoadedPolicy
from sources.kube.signal_store import ClusterSignalStore
from sources.signals.factory import keeps_reader
from sources.signals.reader import Inventory, SignalReader
from sources.signals.stores import StoringReader


class _Opened(NamedTuple):
    loaded: LoadedPolicy
    reader: SignalReader


class SignalReaderCache:
    """Holds the reader of the current policy. If `store` is set, a reader keeps its samples there between runs."""

    def __init__(self, open_signals: OpenSignals) -> None:
        self.store: ClusterSignalStore | None = None
        self._open_signals = open_signals
        self._opened: _Opened | None = None
        self._inventory = Inventory()

    @property
    def current(self) -> SignalReader | None:
        """The reader that is open, if any."""
        opened = self._opened  # read once, since the cycle's thread may close it meanwhile
        return None if opened is None else opened.reader

    def reader_for(self, loaded: LoadedPolicy, inventory: Inventory) -> SignalReader:
        """Return the policy's signal reader. A new policy gets a new one, unless that would lose a history."""
        self._inventory = inventory
        opened = self._opened
        if opened and (opened.loaded.hash == loaded.hash or keeps_reader(opened.loaded.policy, loaded.policy)):
            return opened.reader
        self.close()
        reader = self._open_signals(loaded.policy, lambda: self._inventory)
        if self.store is not None and isinstance(reader, StoringReader):
            reader.keep_in(self.store)
        self._opened = _Opened(loaded, reader)
        return reader

    def close(self) -> None:
        if self._opened is not None:
            self._opened.reader.close()
            self._opened = None
