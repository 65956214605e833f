"""Opens the record store as one process would, and writes records to it."""

from descheduler.records.store import RecordStore
from policies.values.evictions import EvictionRecord, RecordState
from simulator.kube.server import ApiServer
from tests.descheduler.builders import make_record


def keeper(server: ApiServer, writer: str = "a") -> RecordStore:
    """Return the record store of one process."""
    return RecordStore(server.connect(writer), namespace="bayplan-system", writer=writer, clock=server.clock)


def write(keeper: RecordStore, name: str = "uid-web-0", state: RecordState = RecordState.INTENT) -> EvictionRecord:
    """Write a record and return it."""
    return keeper.write(make_record(), name=name, state=state)
