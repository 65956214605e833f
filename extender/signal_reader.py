"""The child process of `polling.SubprocessSignalReader`: runs the policy's queries and returns arrays.

The first message is the policy text; read requests follow.
"""

import gc
import logging
from collections.abc import Mapping
from multiprocessing.connection import Connection

from extender.polling import Addresses, SignalReadRequest
from policies.model.loading import load
from policies.values.cluster import Node
from sources.signals.opening import open_signals
from sources.signals.reader import Inventory
from sources.workers import parent_connection


class KnownNodes:
    """The nodes that the parent last sent."""

    def __init__(self) -> None:
        self.nodes: Mapping[str, Node] = {}

    def take(self, addresses: Addresses) -> None:
        """Replace the nodes by ones that have nothing but addresses."""
        self.nodes = {name: Node(name=name, addresses=found) for name, found in addresses.items()}

    def update(self, request: SignalReadRequest) -> None:
        """Apply what a request says about nodes."""
        if request.addresses is not None:
            self.take(request.addresses)
        if request.nodes is not None:
            self.nodes = request.nodes.applied_to(self.nodes)

    def __call__(self) -> Inventory:
        """Return the inventory of nodes to measure."""
        return Inventory(nodes=self.nodes)


def serve(line: Connection) -> None:
    """Answer read requests until the parent process exits."""
    known = KnownNodes()
    reader = open_signals(load(line.recv(), file="the parent's policy").policy, known)
    try:
        while True:
            question: SignalReadRequest = line.recv()
            known.update(question)
            line.send(reader.latest(question.at))
            gc.collect()
    except (EOFError, OSError):
        return
    finally:
        reader.close()


def main() -> None:
    """Serve the parent process."""
    logging.disable()  # failures are returned with each answer, and the parent logs them
    gc.disable()  # decoding makes many objects at a time and no cycles
    with parent_connection() as connection:
        serve(connection)


if __name__ == "__main__":
    main()
