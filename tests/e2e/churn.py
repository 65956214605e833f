"""Seeded pools of nodes whose workloads scale up and down, and a pod for each pool that fits only after moves."""

import itertools
import random
from collections import Counter

NODES, CORES = 4, 8
_SIZES = (0.5, 1, 1.5, 2)
_SCALES_EVERY = 60.0  # seconds, in the mean
_MOST_MOVES = 3


class Pool:
    """Deployments of one to four replicas request 70 to 80% of the pool. `apps` has each one's cores and replicas."""

    def __init__(self, seed):
        self.name, self.large, self._dice, self.apps = f"pool{seed}", f"pool{seed}-large", random.Random(seed), {}
        left = self._dice.uniform(0.72, 0.8) * NODES * CORES
        while left >= min(_SIZES):
            cores, replicas = self._dice.choice(_SIZES), self._dice.randint(1, 4)
            if cores * replicas <= left:
                self.apps[f"{self.name}-app{len(self.apps)}"] = cores, replicas
                left -= cores * replicas

    def scalings(self, seconds):
        """Yield when a Deployment gains or loses a replica, its name, and its new count."""
        dice, counts, at = random.Random(self.name), {app: count for app, (_, count) in self.apps.items()}, 0
        while (at := at + dice.expovariate(1 / _SCALES_EVERY)) < seconds:
            step = dice.choice((1, -1))
            app = dice.choice([app for app, count in counts.items() if count + step > 0])
            counts[app] += step
            yield at, app, counts[app]

    def size_of_large(self, places):
        """Return cores, 3 to 6, that no node has free, but one would after a few moves. `places` are (app, node)."""
        pods = [(self.apps[app][0], node) for app, node in places if app in self.apps]
        free = {node: CORES - sum(cores for cores, on in pods if on == node) for _, node in pods}
        most = max(free[node] + _most_movable([c for c, on in pods if on == node], node, free) for node in free)
        return self._dice.choice([half / 2 for half in range(6, 13) if max(free.values()) < half / 2 <= most])


def _most_movable(sizes, node, free):
    best = 0
    for count in range(1, _MOST_MOVES + 1):
        for moved in itertools.combinations(sizes, count):
            for targets in itertools.product(free.keys() - {node}, repeat=count):
                taken = sum((Counter({target: size}) for target, size in zip(targets, moved, strict=True)), Counter())
                if all(cores <= free[target] for target, cores in taken.items()):
                    best = max(best, sum(moved))
    return best
