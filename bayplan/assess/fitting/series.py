"""Adapts the queries of the shipped preset to the series that a Prometheus really has."""

import textwrap
from collections.abc import Collection, Iterator
from enum import Enum
from typing import Final

from policies.model.policy import Policy
from policies.scope import left_out_nodes
from policies.values.cluster import Cluster
from policies.values.pods import live_pods
from policies.values.resources import CPU, MEMORY
from sources.signals.past_use import PrometheusUse

_WIDTH: Final = 112
_ALL_PODS: Final = 'container_cpu_usage_seconds_total{id=~".*/kubepods(.slice)?",$selector}[$rateWindow]'


class Needed(Enum):
    """The series that the preset reads."""

    POD_CPU = 'container_cpu_usage_seconds_total{pod!=""}'
    POD_MEMORY = 'container_memory_working_set_bytes{pod!=""}'
    PAGE_CACHE = "container_memory_total_active_file_bytes"
    MACHINE = "machine_memory_bytes"
    NODE_CPU = 'node_cpu_seconds_total{cpu="0",mode="idle"}'
    NODE_MEMORY = (
        "node_memory_MemTotal_bytes and node_memory_Active_bytes "
        "and node_memory_Inactive_anon_bytes and node_memory_Unevictable_bytes"
    )
    CPU_PRESSURE = "node_pressure_cpu_waiting_seconds_total"
    IO_PRESSURE = "node_pressure_io_waiting_seconds_total"


def find_missing(use: PrometheusUse, cluster: Cluster, preset: Policy) -> frozenset[Needed]:
    """Return the series that fewer nodes have than `signals.minCoverage` demands.

    Raises:
        QueryError: Prometheus does not answer.
    """
    ready = {name for name, node in cluster.nodes.items() if node.ready} - left_out_nodes(cluster.nodes, preset).keys()
    with_pods = {pod.node for pod in live_pods(cluster.pods.values())}

    def is_missing(series: Needed) -> bool:
        expected = ready & with_pods or ready if series.value.startswith("container_") else ready
        return len(use.nodes_with(series.value) & expected) < preset.signals.min_coverage * len(expected)

    return frozenset(filter(is_missing, Needed))


def describe_missing(missing: Collection[Needed]) -> Iterator[str]:
    """Say what the installation will not see."""
    if Needed.NODE_CPU in missing:
        yield "Prometheus lacks node_exporter's series, so the policy judges nodes by their pods' use alone"
    elif Needed.CPU_PRESSURE in missing:
        yield "Prometheus lacks the nodes' pressure, so the policy judges them by use alone"
    if Needed.POD_MEMORY in missing:
        yield "Prometheus lacks the pods' memory use, so no pod will move for memory"


def resource_lines(missing: Collection[Needed], preset: Policy) -> Iterator[str]:
    """Yield the entries of `signals.resources` with which the preset does without these series."""
    yield from nested(CPU, [*_cpu_lines(missing, preset)])
    if Needed.POD_MEMORY in missing:
        yield "memory: off  # the pods' working sets are missing"
    else:
        yield from nested(MEMORY, [*_memory_lines(missing)])
    if Needed.IO_PRESSURE in missing:
        yield "io: off  # the nodes' IO pressure is missing"


def nested(key: str, lines: Collection[str]) -> list[str]:
    """Put lines of YAML under a key. Without any, the key is left out too."""
    return [f"{key}:", *(f"  {line}" for line in lines)] if lines else []


def _cpu_lines(missing: Collection[Needed], preset: Policy) -> Iterator[str]:
    if Needed.NODE_CPU in missing:
        each_pod = str(preset.signals.resources[CPU].pod).replace("by (namespace,", "by (node, instance, namespace,")
        together = f'rate({_ALL_PODS}) or label_replace(deriv({_ALL_PODS}), "of", "slope", "", "")'
        yield "# Without node_exporter, a node's use is that of its pods."
        yield from _query("node", f"max by (node, instance) ({together}) or sum by (node, instance) ({each_pod})")
        yield "nodePer: allocatable"
        yield from _age("container_cpu_usage_seconds_total" if Needed.MACHINE in missing else Needed.MACHINE.value)
    if Needed.NODE_CPU in missing or Needed.CPU_PRESSURE in missing:
        yield "pressure: off  # the nodes' CPU pressure is missing"
        yield "full: 0.85  # use alone never exceeds 1, so this much counts as full"


def _memory_lines(missing: Collection[Needed]) -> Iterator[str]:
    if Needed.NODE_MEMORY in missing:
        yield "available: off  # node_exporter's figures for the whole machine are missing"
    if Needed.PAGE_CACHE in missing:
        yield "cache: off  # the pods' page cache is missing, so only a rising working set moves a pod"
    if Needed.MACHINE in missing:
        yield from _age("container_memory_working_set_bytes")


def _age(metric: str) -> list[str]:
    return _query("age", f"time() - max by (node, instance) (max_over_time(timestamp({metric}{{$selector}})[5m:15s]))")


def _query(key: str, query: str) -> list[str]:
    lines = textwrap.wrap(query, _WIDTH, break_long_words=False, break_on_hyphens=False)
    return [f"{key}: >-", *(f"  {line}" for line in lines)]
