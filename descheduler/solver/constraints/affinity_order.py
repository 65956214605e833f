"""Orders affinity terms by dependency, to find the matching pods that can be bound first.

There may be millions of dependent pairs of terms, so the pairs are never listed. Counting each pod's terms instead
takes time linear in the number of pods that the terms name.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from descheduler.solver.problem import PodAffinity


def independent_matches(attractions: Sequence[PodAffinity]) -> list[frozenset[int]]:
    """Return, for each affinity term, the matching pods that can be bound before the pods that declare it.

    A pod whose own term is part of a dependency cycle, or depends on one, counts as a match only if it stays on its
    node. This excludes some feasible plans.
    """
    before: list[frozenset[int]] = [frozenset()] * len(attractions)
    order = _Order(attractions)
    for numbers in order.rounds():
        for number in numbers:
            before[number] = frozenset(pod for pod in order.matching[number] if not order.carried[pod])
    return before


def has_affinity_cycle(attractions: Sequence[PodAffinity]) -> bool:
    """Whether terms depend on each other in a cycle, so that the model excludes some feasible plans."""
    order = _Order(attractions)
    for _ in order.rounds():
        pass
    return order.circle


class _Order:
    """A topological sort of affinity terms.

    A term is blocked while a pod that matches it declares another term that is still unresolved.

    `carried` counts each pod's unresolved terms, and `_held` counts the matching pods that block each term.
    """

    def __init__(self, attractions: Sequence[PodAffinity]) -> None:
        self.circle = False
        self.matching = [frozenset(affinity.matching) for affinity in attractions]
        self._carriers = [frozenset(affinity.carriers) for affinity in attractions]
        self._carrying = _by_pod(self._carriers)
        self._wanting = _by_pod(self.matching)
        self.carried = Counter({pod: len(numbers) for pod, numbers in self._carrying.items()})
        # A pod that carries the term it matches is not an independent match, but does not block the term.
        self._held = [
            sum(self.carried[pod] > (pod in carriers) for pod in matching)
            for carriers, matching in zip(self._carriers, self.matching, strict=True)
        ]
        self._left = set(range(len(attractions)))

    def rounds(self) -> Iterator[list[int]]:
        """Yield batches of unblocked terms. Cycles and their dependents form the last batch."""
        free = [number for number in self._left if not self._held[number]]
        while free:
            yield free
            free = [released for number in free for released in self._settle(number)]
        if self._left:
            self.circle = True
            yield [*self._left]

    def _settle(self, number: int) -> Iterator[int]:
        """Resolve a term and yield the terms that this unblocks."""
        self._left.remove(number)
        for pod in self._carriers[number]:
            self.carried[pod] -= 1
            for other in self._let_go(pod):
                self._held[other] -= 1
                if not self._held[other]:
                    yield other

    def _let_go(self, pod: int) -> list[int]:
        """Return the terms that a pod stops blocking now that one of its own terms is resolved."""
        if self.carried[pod] == 1:
            last = next(number for number in self._carrying[pod] if number in self._left)
            return [last] if pod in self.matching[last] else []
        if self.carried[pod] == 0:
            return [number for number in self._wanting.get(pod, ()) if pod not in self._carriers[number]]
        return []


def _by_pod(sets: Iterable[frozenset[int]]) -> dict[int, list[int]]:
    found: dict[int, list[int]] = {}
    for number, pods in enumerate(sets):
        for pod in pods:
            found.setdefault(pod, []).append(number)
    return found
