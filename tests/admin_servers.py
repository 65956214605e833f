"""Runs a service's admin server in a thread."""

import threading
from contextlib import contextmanager


@contextmanager
def running(server):
    """Yield the port of a server, which answers until the block ends."""
    stop = threading.Event()
    thread = threading.Thread(target=server.run, args=[stop])
    thread.start()
    try:
        yield server.port
    finally:
        stop.set()
        thread.join()
