"""Finds the logs of Bayplan's pods on real nodes, and keeps them after the kubelet has deleted them."""

import contextlib
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from controlplane.processes import RunSandbox

# The kubelet's layout is NAMESPACE_POD_UID/CONTAINER/RESTARTS.log.
_POD_LOGS: Final = "var/log/pods/bayplan-system_*/*/*.log"
_LOOK_EVERY: Final = 1.0  # seconds; no service starts and ends in less


@contextlib.contextmanager
def following_pod_logs(run: RunSandbox, node_roots: list[Path]) -> Iterator[None]:
    """During the block, add the logs of Bayplan's pods on these nodes to the run's logs."""
    stop = threading.Event()

    def look_until_stopped() -> None:
        while not stop.wait(_LOOK_EVERY):
            _link_new_logs(run, node_roots)

    thread = threading.Thread(target=look_until_stopped, name="pod-logs", daemon=True)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()
        _link_new_logs(run, node_roots)


def _link_new_logs(run: RunSandbox, node_roots: list[Path]) -> None:
    for root in node_roots:
        with contextlib.suppress(FileNotFoundError):  # the kubelet may be deleting a pod's folder
            for path in root.glob(_POD_LOGS):
                link = run.subfolder("logs") / "-".join(path.parts[-3:])
                if not link.exists():
                    link.hardlink_to(path)
                    run.service_logs.follow_container(link)
