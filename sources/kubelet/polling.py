"""Asks many kubelets in parallel, so that slow or dead ones cannot hold up the others."""

import time
from collections.abc import Callable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass
from typing import Final

from policies.values.cluster import Node
from sources.kube.api import ApiError
from sources.kubelet.client import Endpoint, KubeletClient, KubeletError
from sources.kubelet.summary import Summary

_PARALLEL: Final = 32
_RETRIES_AT_ONCE: Final = 8
_RELIST_AFTER: Final = 60.0  # seconds, while a kubelet fails: its port may have changed


@dataclass(frozen=True, slots=True, kw_only=True)
class Answer:
    """A kubelet's summary, and when it was sampled by the caller's clock."""

    endpoint: Endpoint
    summary: Summary
    at: float


class KubeletPoller:
    """Polls the kubelets of Ready nodes. `errors` holds the last error of each one that fails. Not thread-safe.

    After one failure, a kubelet is asked as usual, so that a lost poll leaves a short gap. If it fails again, it is
    retried by threads of its own and is not waited for. So a dead kubelet costs two timeouts at most.
    """

    def __init__(
        self, source: KubeletClient, list_endpoints: Callable[[], Mapping[str, Endpoint]], *, timeout: float
    ) -> None:
        self.errors: dict[str, str] = {}
        self._source = source
        self._list_endpoints = list_endpoints
        self._timeout = timeout
        self._endpoints: Mapping[str, Endpoint] = {}
        self._listed_for: Mapping[str, object] = {}
        self._listed_at = 0.0
        self._no_endpoint = ""
        self._pending: dict[str, Future[Answer]] = {}
        self._retried: set[str] = set()  # the kubelets in `errors` that have had their second try
        self._threads = ThreadPoolExecutor(_PARALLEL, thread_name_prefix="kubelets")
        self._retries = ThreadPoolExecutor(_RETRIES_AT_ONCE, thread_name_prefix="kubelet-retries")

    def poll(self, nodes: Mapping[str, Node], at: float) -> list[Answer]:
        """Return the answers that arrive within the timeout, and late ones to earlier polls."""
        began = time.monotonic()
        ready = {name: (node.uid, node.addresses) for name, node in nodes.items() if node.ready}
        self._refresh_endpoints(ready, at)
        answers = self._collect()
        awaited = []
        for name in ready.keys() - self._pending.keys():
            if name not in self._endpoints:
                self.errors[name] = self._no_endpoint
                continue
            keeps_failing = name in self._retried
            threads = self._retries if keeps_failing else self._threads
            self._pending[name] = threads.submit(self._ask, self._endpoints[name], at - began)
            if not keeps_failing:
                awaited.append(name)
            if name in self.errors:
                self._retried.add(name)
        wait([self._pending[name] for name in awaited], timeout=self._timeout)
        answers += self._collect()
        self.errors |= {name: f"no answer within {self._timeout:g} s" for name in awaited if name in self._pending}
        self.errors = {name: words for name, words in self.errors.items() if name in ready}
        self._retried &= ready.keys()
        return [answer for answer in answers if answer.endpoint.node in nodes]

    def close(self) -> None:
        """Drop the requests that have not begun; the others end at their timeout."""
        for threads in (self._threads, self._retries):
            threads.shutdown(wait=False, cancel_futures=True)
        self._source.close()

    def _refresh_endpoints(self, ready: Mapping[str, object], at: float) -> None:
        changed = any(self._listed_for.get(name) != identity for name, identity in ready.items())
        if not changed and not (self.errors and at - self._listed_at >= _RELIST_AFTER):
            return
        try:
            self._endpoints = self._list_endpoints()
        except ApiError as problem:
            self._no_endpoint = f"the nodes cannot be listed: {problem}"
        else:
            self._no_endpoint = "the node's status lacks an address, the kubelet's port or its capacity"
            self._listed_for = ready
            self._listed_at = at

    def _ask(self, endpoint: Endpoint, clock_offset: float) -> Answer:
        summary, age = self._source.summary(endpoint)
        return Answer(endpoint=endpoint, summary=summary, at=time.monotonic() + clock_offset - age)

    def _collect(self) -> list[Answer]:
        answers = []
        for name in [name for name, future in self._pending.items() if future.done()]:
            try:
                answers.append(self._pending.pop(name).result())
            except KubeletError as problem:
                self.errors[name] = str(problem)
            else:
                self.errors.pop(name, None)
                self._retried.discard(name)
        return answers
