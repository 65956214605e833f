"""Which workloads overload a node by using far more than they request, and what they should request."""

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

import numpy as np

from bayplan.assess.pods import admitting_nodes
from bayplan.assess.usage import Usage
from bayplan.gathering.overload import Cause, Overload, Workloads
from bayplan.objectives.autoscalers import hpa_finder
from policies.explain.higher_request import advise_on_hpa
from policies.feasibility.occupancy import Occupancy
from policies.values.formatting import format_number, format_quantity, name_some
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from sources.kube.api import KubeApi
from sources.signals.past_use import capacity, in_base_units

_FAR_MORE: Final = 1.5  # times the request; arbitrary
_LEAST_EXCESS: Final = 0.1  # of the node; a smaller user is a bystander, however little it requests
_MIB: Final = 2**20
_STEPS: Final = {CPU: 50, MEMORY: 16 * _MIB}


class RequestAdvice:
    """Advises the causes of measured overload. Without `knows_room`, it does not check that larger pods fit."""

    def __init__(
        self,
        overloads: Sequence[Overload],
        workloads: Workloads,
        occupancy: Occupancy,
        api: KubeApi,
        *,
        knows_room: bool,
    ) -> None:
        self._workloads = workloads
        self._occupancy = occupancy
        self._knows_room = knows_room
        self._find_hpa = {resource: hpa_finder(api, resource) for resource in _STEPS}
        self._causes: dict[tuple[str, str], dict[str, Cause]] = defaultdict(dict)
        for overload in overloads:
            for cause in overload.causes:
                least = _LEAST_EXCESS * capacity(occupancy.cluster.nodes[overload.node], overload.resource)
                if cause.requests is not None and cause.use >= max(_FAR_MORE * cause.requests, cause.requests + least):
                    self._causes[cause.workload, overload.resource][overload.node] = cause

    def of(self, pods: Sequence[Pod], usage: Mapping[str, Usage]) -> Iterator[str]:
        """Yield the advice for each resource of which a workload's pods should request more."""
        workload = self._workloads.name_of(str(pods[0]))
        kind = self._workloads.ref_of(pods[0]).kind
        for resource, used in usage.items():
            causes = self._causes.get((workload, resource))
            if not causes or used.peak is None or used.peak <= used.request:
                continue
            name = "CPU" if resource == CPU else resource
            times = max((cause.use / cause.requests for cause in causes.values() if cause.requests), default=0.0)
            fact = f"uses {format_number(round(times, 1))} times its {name} request" if times else f"requests no {name}"
            amount = _round_up(times * used.request or used.peak, resource, pods[0])
            written = format_quantity(CPU, amount) if resource == CPU else f"{amount // _MIB}Mi"
            lacks_room = self._knows_room and not self._has_room(pods, resource, amount)
            first = "add room, then " if lacks_room else ""
            yield f"It {fact} and overloads {name_some(sorted(causes))}: {first}request `{resource}: {written}` per pod"
            if times and (hpa := self._find_hpa[resource](workload, kind)) != "":
                yield advise_on_hpa(hpa, name)

    def _has_room(self, pods: Sequence[Pod], resource: str, amount: int) -> bool:
        rows = self._occupancy.rows
        free = self._occupancy.free(resource).copy()
        admits = admitting_nodes(pods[0], self._occupancy, [*rows.row])
        for pod in pods:
            if (row := rows.row.get(pod.node or "")) is not None:
                free[row] = free[row] + pod.requests[resource]
                admits[row] = True
        return int((np.maximum(free[admits], 0) // amount).sum()) >= len(pods)


def _round_up(use: float, resource: str, pod: Pod) -> int:
    """Return millicores or bytes. The API server refuses a request above the limit."""
    step = _STEPS[resource]
    amount = step * max(1, math.ceil(round(use / in_base_units(resource, step), 3)))
    return min(amount, pod.limits[resource] or amount)
