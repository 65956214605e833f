"""The figures that the page "Speed and cost" shows, and their labels there. `benchmarks.json` has all others.

A figure is named by the first of its result's `cells`.
"""

from collections.abc import Mapping
from typing import Final

from bench.results import markdown

_SCHEDULERS: Final = {
    ("50, the default", "none"): "stock, default qps",
    ("50", "a Go server that does nothing"): "own scheduler with Go echo, default qps",
    ("50", "**Bayplan, as in the README**"): "own scheduler with Bayplan, default qps",
    ("1,000", "none"): "stock",
    ("1,000", "a Go server that does nothing"): "own scheduler with Go echo",
    ("1,000", "Bayplan"): "own scheduler with Bayplan",
    ("500", "Bayplan, in the chart's second scheduler"): "Bayplan",
    ("500", "Bayplan, searching all nodes"): "Bayplan on all nodes",
}
_SIZING: Final = {
    "extender: a filter call": "filter, 5,000 nodes",
    "extender: memory": "extender memory",
    "extender: start to Ready": "extender, start to ready",
    "descheduler: a cycle without moves": "descheduler cycle, 5,000 nodes, all moves refused",
    "descheduler: a cycle with moves": "a later cycle with moves",
    "descheduler: peak memory": "descheduler memory at its peak, 5,000 nodes",
    "CronJob: first run": "the CronJob's first run, 5,000 nodes",
    "drain webhook: a call": "eviction webhook, 100 calls a second",
    "drain webhook: memory and CPU": "eviction webhook, memory and CPU",
    "steering webhook: a call": "steering webhook, a pod that is no replacement",
    "`bayplan assess`, 200 nodes": "`bayplan assess`, 200 nodes and 5,000 pods, 7 days in Prometheus",
}
_PROMETHEUS: Final = {
    "CPU cores": "Prometheus' cores for both extenders and the loop, {nodes} nodes",
    "slowest query": "slowest of the queries, {nodes} nodes",
}
_PROMETHEUS_SIZES: Final = ("500", "5,000")
_PEER: Final = {
    "a cycle for load, s": "cycle, s: Bayplan ÷ peer",
    "a cycle with all rules, s": "all rules, cycle, s: Bayplan ÷ peer",
    "a CronJob run for load, CPU s": "single run, processor time, s: Bayplan ÷ peer",
    "a CronJob run for placement, CPU s": "hard constraints, single run, processor time, s: Bayplan ÷ peer",
}


def tables(figures: Mapping[str, str]) -> dict[str, str]:
    """Return the page's tables by the names of their markers."""

    def figure(name: str) -> str:
        return figures.get(name, "not measured")

    schedulers = (
        [*labels, *figure(f"pods a second; kube-scheduler's ms a pod: {name}").partition("; ")[::2]]
        for labels, name in _SCHEDULERS.items()
    )
    sizing = ([label, figure(name)] for label, name in _SIZING.items())
    prometheus = (
        [label, *(figure(name.format(nodes=nodes)) for nodes in _PROMETHEUS_SIZES)]
        for label, name in _PROMETHEUS.items()
    )
    peer = ([label, *_both_sides(figure(name))] for label, name in _PEER.items())
    return {
        "extender": markdown(["`qps`", "extender", "pods bound per second", "CPU time per pod, ms"], schedulers),
        "sizing": markdown(["", "measured"], sizing),
        "prometheus": markdown(["", *(f"{nodes} nodes" for nodes in _PROMETHEUS_SIZES)], prometheus),
        "peer": markdown(["", "Bayplan", "descheduler"], peer),
    }


def _both_sides(ratio: str) -> list[str]:
    """Return the two figures of `1.04 ÷ 0.375 = 2.79`."""
    figures = ratio.partition(" = ")[0].split(" ÷ ")
    return [figures[0], figures[-1]]
