"""Faults of the in-memory API server's watches and lists."""

from simulator.kube.server import ApiServer
from simulator.kube.watches import Stream
from sources.kube.api import Interrupted


def compact(server: ApiServer) -> None:
    """Discard all history, so that old resource versions and continue tokens get 410."""
    with server._changed:
        server._store.compact()
        server._lister.compact()
        server._changed.notify_all()


def end_watches(server: ApiServer, path: str = "*") -> int:
    """End watches cleanly, as a server-side timeout would, and return how many were ended."""

    def end(stream: Stream) -> None:
        stream.ended = True

    return server.watches.each(path, end)


def break_watches(server: ApiServer, path: str = "*") -> int:
    """Reset the connection of every watch whose path matches, and return how many were reset."""

    def snap(stream: Stream) -> None:
        stream.broken = Interrupted(f"watch of {stream.path}: connection reset")

    return server.watches.each(path, snap)


def freeze_watches(server: ApiServer, path: str = "*") -> int:
    """Stall watches without closing them, as behind a dead load balancer."""

    def freeze(stream: Stream) -> None:
        stream.frozen = True

    return server.watches.each(path, freeze)
