"""Makes a search in a large cluster yield to other work. Most of its time goes into the safety checks of each pod."""

from collections.abc import Callable, Iterator, Sequence
from typing import Final

from descheduler.plans.problem.constraints import nodes_that_fit_if_empty
from descheduler.solver.solution import Stop
from policies.eviction.context import EvictionContext
from policies.values.pods import Pod

_AT_A_TIME: Final = 500  # about a tenth of a second


def pods_to_judge(
    bound: Sequence[Pod], pending: Sequence[Pod], context: EvictionContext, *, give_way: Callable[[], None], stop: Stop
) -> Iterator[Pod]:
    """Yield the bound pods until `stop` is set, or none if no move could help. Call `give_way` now and then."""
    occupancy = context.new_occupancy()
    may_fit = any(nodes_that_fit_if_empty(pod, occupancy).any() for pod in pending)
    if not may_fit and all(pod.deferred is None for pod in bound):
        return
    for start in range(0, len(bound), _AT_A_TIME):
        if start:
            give_way()
            if stop.is_set():
                return
        yield from bound[start : start + _AT_A_TIME]
