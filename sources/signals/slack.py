"""Poll a worker process for the minimum objective slack of each node's pods.

A vector of 150,000 pod series is 16 MB, and decoding it holds the GIL for half a second, too long for a webhook to
wait. A long-lived child therefore queries and decodes, and returns one number per node. A child that makes no
progress is killed; the next poll starts another.

The worker keeps its own window of samples, because a range query would return about nine for each pod at every step.
After a start, nodes are therefore scored by headroom alone for one window.
"""

import logging
import sys
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import batched, chain
from typing import Any, Final

from policies.buoyancy.node_scores import NO_SLACKS, NodeSlacks, ObjectiveCompliance
from policies.model.loading import dump
from policies.model.policy import Policy
from policies.objectives.evaluation import slo_matcher
from policies.scope import workload_of
from policies.values.pods import Pod
from sources.runtime import Clock, SystemClock
from sources.signals.reader import QueryErrorLog
from sources.signals.slack_worker import polled_slos
from sources.workers import START_UP_FACTOR, Worker, WorkerHandle

_LOG = logging.getLogger("sources.signals.folding")
_CHUNK: Final = 2000  # pod placements per message: holds the GIL for about a millisecond
_LOOKS_EVERY: Final = 1.0  # while it rests
_DECODING: Final = 10.0  # seconds allowed for decoding: 150,000 series take 2
Place = tuple[str, float | None] | tuple[str, float | None, str]  # node, since when samples count, workload
Key = tuple[int, str]


class SlackPoller:
    """Polls a worker for objective slack once per policy step, so that `newest` never blocks.

    With `by_workload` the result also has the slack of workloads, including objectives that are `per: workload`.
    `windows` returns the rate windows if another reader measures them. Nothing is asked while `rests` holds.
    """

    def __init__(  # noqa: PLR0913  # all but two are optional keywords
        self,
        policy: Policy,
        pods: Callable[[], Iterable[Pod]],
        *,
        clock: Clock | None = None,
        by_workload: bool = False,
        start_worker: Callable[[str], WorkerHandle] = Worker,
        windows: Callable[[], Mapping[str, float] | None] = lambda: None,
        rests: Callable[[], bool] = lambda: False,
    ) -> None:
        self._rests = rests
        self._by_workload = by_workload
        self._slos = polled_slos(policy, by_workload=by_workload)
        self._policy = policy
        self._timeout = 2 * policy.signals.prometheus.timeout + _DECODING
        self._pods = pods
        self._clock = clock or SystemClock()
        self._reaches = [slo_matcher(slo, policy) for slo in self._slos]
        self._troubles = QueryErrorLog()
        self._windows = windows
        self._start_worker = start_worker
        self._child: WorkerHandle | None = None
        self._sent: Mapping[Key, Place] = {}  # what the child knows
        self._newest = NO_SLACKS
        self._took = 0.0
        self._answered_at = -float("inf")

    def newest(self) -> NodeSlacks:
        """Return the worker's last result, or `NO_SLACKS` if it is stale."""
        signals = self._policy.signals
        # The objectives are read one after the other, so with a slow server the next result takes more than a step.
        fresh = self._clock.monotonic() - self._answered_at <= signals.stale_after + max(signals.step, self._took)
        return self._newest if fresh else NO_SLACKS

    def failures(self) -> Mapping[str, str]:
        """Return the current errors of the queries and of the worker itself."""
        return self._troubles.now()

    def run(self, stop: threading.Event) -> None:
        """Poll once per step until `stop` is set, then shut the worker down."""
        if not self._reaches or (self._policy.buoyancy.include_slack == "off" and not self._by_workload):
            stop.wait()
            return
        try:
            while not stop.is_set():
                if self._rests():
                    stop.wait(_LOOKS_EVERY)
                    continue
                began = self._clock.monotonic()
                self.fold()
                stop.wait(max(0.0, self._policy.signals.step - (self._clock.monotonic() - began)))
        finally:
            self._end_child()

    def fold(self) -> None:
        """Poll the worker once. If it fails, shut it down and keep the previous result."""
        began = self._clock.monotonic()
        try:
            answer = self._ask_child()
        except OSError as error:
            self._end_child()
            self._troubles.tell("slack folding", f"the worker failed and will be restarted: {error}")
            return
        objectives = {name: ObjectiveCompliance(*figures) for name, figures in answer["objectives"].items()}
        self._newest = NodeSlacks(
            any=answer["any"], verified=answer["verified"], objectives=objectives, workloads=answer.get("workloads", ())
        )
        self._answered_at = self._clock.monotonic()
        self._took = self._answered_at - began
        self._troubles.replace(answer["failures"])

    def _ask_child(self) -> Any:  # noqa: ANN401  # the child's answer
        """Start the child if there is none, send the changed placements, and return the result."""
        settings: list[object] = []
        if self._child is None:
            settings.append({"policy": dump(self._policy), "byWorkload": self._by_workload})
            self._child = self._start_worker("sources.signals.slack_worker")
            self._sent = {}
        places = self._places()
        request = {"fold": self._clock.now(), "windows": self._windows()}
        messages = chain(settings, placement_messages(self._sent, places), [request])
        self._sent = places
        return self._child.request(messages, timeout=self._timeout * (START_UP_FACTOR if settings else 1))

    def _places(self) -> dict[Key, Place]:
        """Return the node of each pod covered by an objective, and the time from which its samples count.

        Pods of one template share their label mapping, so selectors are evaluated once per template.
        """
        tried: dict[tuple[str, int], tuple[int, ...]] = {}
        found: dict[Key, Place] = {}
        for pod in self._pods():
            if pod.node is None or pod.ended:
                continue
            template = (pod.namespace, id(pod.labels))
            about = tried.get(template)
            if about is None:
                about = tried[template] = tuple(at for at, reaches in enumerate(self._reaches) if reaches(pod))
            for slo in about:
                if not self._by_workload:
                    found[slo, str(pod)] = (pod.node, pod.ready_since)
                elif self._slos[slo].per == "pod":
                    found[slo, str(pod)] = (pod.node, pod.ready_since, sys.intern(workload_of(pod)))
                elif pod.owner is not None:
                    found[slo, workload_of(pod)] = ("", 0.0, workload_of(pod))
        return found

    def _end_child(self) -> None:
        if self._child is not None:
            self._child.close()
            self._child = None


def placement_messages(told: Mapping[Key, Place], places: Mapping[Key, Place]) -> Iterator[dict[str, Any]]:
    """Yield the messages that tell the worker which pods were added, moved or removed.

    `told` holds the placements that the worker already knows, and `places` holds the current placements.
    """
    changed = ([*key, *place] for key, place in places.items() if told.get(key) != place)
    for chunk in batched(changed, _CHUNK, strict=False):
        yield {"pods": chunk}
    for gone in batched(told.keys() - places.keys(), _CHUNK, strict=False):
        yield {"gone": gone}
