"""A descheduler that knows the contention model and the future load: it shows what single moves could gain."""

from collections.abc import Iterator
from typing import Final

from evaluation.contention.model import MACHINE, InterferenceModel
from simulator.samples import RunningPod

INTERVAL: Final = 20.0  # seconds; three times as many moves as the default limit for a cluster allows
_AHEAD: Final = range(30, 330, 50)  # seconds
_SOURCES: Final = 3


def best_move(pods: list[RunningPod], model: InterferenceModel, now: float) -> tuple[RunningPod, str] | None:
    """Return the move off one of the worst nodes that prevents most violations in the next five minutes, if any."""

    def violations(here: list[RunningPod]) -> int:
        names = [(pod.name, pod.app) for pod in here]
        demands = (one for ahead in _AHEAD for one in model.together(names, MACHINE, now + ahead))
        return sum(one.latency is not None and one.latency > 1 for one in demands)

    nodes: dict[str, list[RunningPod]] = {}
    for pod in pods:
        nodes.setdefault(pod.node, []).append(pod)
    before = {node: violations(here) for node, here in nodes.items()}

    def gains(pod: RunningPod) -> Iterator[tuple[int, RunningPod, str]]:
        relief = before[pod.node] - violations([other for other in nodes[pod.node] if other != pod])
        for node, here in nodes.items():
            cores = sum(model.workloads[one.app].service.cores for one in (*here, pod))
            if node != pod.node and cores <= MACHINE.cores:
                yield relief + before[node] - violations([*here, pod]), pod, node

    worst = sorted(nodes, key=lambda node: -before[node])[:_SOURCES]
    moves = [move for node in worst for pod in nodes[node] for move in gains(pod) if move[0] > 0]
    return max(moves, key=lambda move: move[0])[1:] if moves else None
