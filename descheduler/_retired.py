"""Functions of earlier releases that Bayplan itself no longer uses."""

from descheduler.moves.surge.undo import reattach
from policies.values.pods import Pod
from sources.kube.api import KubeApi
from sources.runtime import SystemClock


def give_back(api: KubeApi, pod: Pod, *, move: str) -> bool:
    """Give back a pod that the surge `move` has detached, if that is safe. Return whether it was patched."""
    return reattach(api, pod, move=move, record=None, now=SystemClock().now, leads=lambda: True).patched
