"""The row `metrics`: what reading metrics-server costs a service at 5,000 nodes."""

import gc
import sys
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Final

from bench.loads.metrics import placed_pods
from bench.population import node_name
from bench.results import BenchResult, DurationSample
from bench.setup import BenchEnvironment
from policies.model.loading import load
from policies.values.cluster import Node
from policies.values.pods import Owner, Pod
from policies.values.resources import CPU, MEMORY, Resources
from sources.kube.api import KubeApi
from sources.kube.client import connect
from sources.signals.factory import open_load
from sources.signals.reader import Inventory

_POLICY: Final = "{preset: recommended-v2, signals: {source: metrics-server}}"
_START: Final = 1_800_000_000
_SECONDS: Final = 240  # with one list of all pods
_SWITCH_EVERY: Final = 0.0001  # as in the extender
_CALL_EVERY: Final = 0.005


def measure(stage: BenchEnvironment, _wanted: frozenset[str], *, size: int = 5000) -> Iterator[BenchResult]:
    """Yield the processor time of an extender's reader, and of the descheduler's with few and many overloaded nodes."""
    room = Resources({CPU: 32_000, MEMORY: 128 * 2**30})
    nodes = {name: Node(name=name, allocatable=room) for name in map(node_name, range(size))}
    owner = cache(lambda name: Owner(kind="ReplicaSet", name=name, uid=name))
    pods = [
        Pod(namespace=namespace, name=name, uid=name, node=node, owner=owner(name.rpartition("-")[0]))
        for namespace, name, node in placed_pods(size)
    ]
    gc.freeze()  # as the services do with their caches
    with stage.module("metrics", "--nodes", str(size), ready="/set"):
        api = connect(stage.plain_kubeconfig(stage.url("metrics")))
        stage.side.meet("an extender")
        with _waits() as waits:
            cores = _cores(api, nodes, pods, hot=None)
        stage.side.report("reading metrics-server: an extender, cores", cores)
        yield _result(size, "an extender", f"{cores:.3f} cores")
        yield _result(size, "another thread's wait", str(DurationSample(waits)))
        for hot in (0, 3, size // 50):
            reader = f"the descheduler, {hot} hot nodes"
            stage.side.meet(reader)
            cores = _cores(api, nodes, pods, hot=hot)
            stage.side.report(f"reading metrics-server: {reader}, cores", cores)
            yield _result(size, reader, f"{cores:.3f} cores")
    gc.unfreeze()


def _result(size: int, what: str, seen: str) -> BenchResult:
    what = f"reading metrics-server, {size:,} nodes: {what}"
    return BenchResult(row="metrics", what=what, target="", seen=seen, met=None, cells=(what, seen))


def _cores(api: KubeApi, nodes: Mapping[str, Node], pods: Sequence[Pod], *, hot: int | None) -> float:
    """Poll as the descheduler does, or as an extender if `hot` is None."""
    policy, busy = load(_POLICY, file="bench").policy, set(map(node_name, range(hot or 0)))
    asked = {str(pod) for pod in pods if pod.node in busy}
    reader = open_load(policy, lambda: Inventory(nodes=nodes, pods=asked, bound=lambda: pods), api=api)
    began = time.thread_time()
    for at in range(_START, _START + _SECONDS, int(policy.signals.step)):
        api.request("GET", "/set", query={"at": str(at), "hot": str(len(busy))})
        read = reader.latest(at) if hot is None else reader.history(at, span=policy.history_span)
        rows = [len(reader.pods(name, at).objects) for name in (CPU, MEMORY)]
        if reader.failures() or len(read.resources[CPU].node.objects) != len(nodes) or {*rows} != {len(asked)}:
            raise RuntimeError(f"expected every node and pod to be measured, got the failures {reader.failures()}")
    return (time.thread_time() - began) / _SECONDS


@contextmanager
def _waits() -> Iterator[list[float]]:
    """Collect how much processor time this thread uses while another one is overdue."""
    waits, stop, before = list[float](), threading.Event(), sys.getswitchinterval()
    clock = time.pthread_getcpuclockid(threading.get_ident())

    def call() -> None:
        while not stop.is_set():
            began = time.clock_gettime(clock)
            time.sleep(_CALL_EVERY)
            waits.append(max(0.0, time.clock_gettime(clock) - began - _CALL_EVERY))

    caller = threading.Thread(target=call)
    sys.setswitchinterval(_SWITCH_EVERY)
    caller.start()
    try:
        yield waits
    finally:
        stop.set()
        caller.join()
        sys.setswitchinterval(before)
