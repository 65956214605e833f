"""The child process of `polling.SubprocessSignalReader`: runs the policy's queries and returns arrays.

The first message is the policy text; read requests follow.
"""

import gc
import logging
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from functools import partial
from multiprocessing.connection import Connection

from extender.scores.polling import SignalReadRequest
from policies.model.loading import load
from policies.values.cluster import Node
from policies.values.signals import SignalHistory
from sources.signals.factory import open_signals
from sources.signals.reader import Inventory, InventoryProvider, SignalReader
from sources.signals.stores import ParentStore, StoringReader
from sources.workers import ParentLine, parent_connection


class ReadServer:
    """Answers read requests with a reader of the nodes that they have told of."""

    def __init__(
        self, open_reader: Callable[[InventoryProvider], SignalReader], *, parent: ParentLine | None = None
    ) -> None:
        self._parent = parent
        self._nodes: Mapping[str, Node] = {}
        self._reader = open_reader(lambda: Inventory(nodes=self._nodes))

    def respond(self, request: SignalReadRequest) -> SignalHistory:
        """Apply what a request says about nodes, and read the signals."""
        if request.kept is not None and self._parent is not None and isinstance(self._reader, StoringReader):
            self._reader.keep_in(ParentStore(request.kept, self._parent.keep))
        self._nodes = request.nodes.applied_to(self._nodes)
        return self._reader.latest(request.at)

    def close(self) -> None:
        self._reader.close()


def serve(line: Connection) -> None:
    """Answer read requests until the parent process exits."""
    policy = load(line.recv(), file="the parent's policy").policy
    parent = ParentLine(line)
    with closing(ReadServer(partial(open_signals, policy), parent=parent)) as server, suppress(EOFError, OSError):
        while True:
            parent.answer(partial(server.respond, line.recv()))
            gc.collect()


def main() -> None:
    """Serve the parent process."""
    logging.disable()  # failures are returned with each answer, and the parent logs them
    gc.disable()  # decoding makes many objects at a time and no cycles
    with parent_connection() as connection:
        serve(connection)


if __name__ == "__main__":
    main()
