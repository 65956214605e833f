"""Saturated nodes and the verdict on destinations in the fast model, for CPU alone."""

import math
from collections import defaultdict

import numpy as np

from policies.buoyancy.headroom import BatchMoveEffects, BatchMoveScores, move_effects
from policies.buoyancy.saturation import Flags, below, gated
from policies.eviction.verdict.nodes import NO_RETURN_FOR
from policies.model.policy import Policy
from policies.values.signals import Floats
from simulator.estimate.cluster import ModelCluster, Move, Strategy
from simulator.loads import CPU, cpu_pressure


class LoadStrategy(Strategy):
    """What the rules for load share: which nodes are saturated, and where their pods may go."""

    def __init__(self, policy: Policy) -> None:
        self.policy = policy
        self._indexed = 0
        self._moves_of: defaultdict[int, list[Move]] = defaultdict(list)  # by workload
        signal = policy.signals.resources.get(CPU)
        self._gate = signal.gate if signal is not None and signal.pressure is not None else None

    def cpu_scores(self, load: Floats) -> Floats:
        """Return the CPU scores of nodes with these used shares. Pressure is that of the simulator."""
        return load if self._gate is None else gated(load, cpu_pressure(load), self._gate)

    def effects(self, cluster: ModelCluster, pod: int) -> BatchMoveEffects:
        """Return the effect of moving a pod to each node, by the verdict's own arithmetic."""
        source = cluster.node[pod]
        scores = self.cpu_scores(cluster.load)
        moves = BatchMoveScores(
            source={CPU: scores[source]},
            pod={CPU: cluster.use[pod] / cluster.cores[source]},
            contested=CPU,
            destinations={CPU: scores},
            ratios={CPU: cluster.cores[source] / cluster.cores},
        )
        return move_effects(moves, keep=self.policy.buoyancy.filter_below)

    def open_nodes(self, cluster: ModelCluster, pod: int) -> Flags:
        """Return the nodes that neither a pod nor its workload was moved off too recently to go there."""
        found = np.ones(len(cluster.cores), np.bool_)
        workload = cluster.history.workload
        for move in cluster.moves[self._indexed :]:
            self._moves_of[workload[move.pod]].append(move)
        self._indexed = len(cluster.moves)
        for move in reversed(self._moves_of[workload[pod]]):
            age = (cluster.now - move.slot) * cluster.history.step
            if age >= max(NO_RETURN_FOR, self.policy.steering.avoid_source):
                break
            steered = age < self.policy.steering.avoid_source
            found[move.source] &= not (steered or (move.pod == pod and age < NO_RETURN_FOR))
        return found

    def destinations(self, cluster: ModelCluster, pod: int) -> Flags:
        """Return the nodes that the verdict allows a pod that moves for load."""
        effects = self.effects(cluster, pod)
        gains = effects.gains | (self.policy.eviction.net_gain != "required")
        return np.asarray(effects.fits & gains & cluster.fits(pod) & self.open_nodes(cluster, pod))

    def saturated(self, cluster: ModelCluster) -> Flags:
        """Return the nodes that have been below `buoyancy.descheduleBelow` for `descheduleAfter`."""
        buoyancy = self.policy.buoyancy
        slots = max(1, math.ceil(buoyancy.deschedule_after / cluster.history.step))
        recent = cluster.node_load[max(0, cluster.now - slots) : cluster.now]
        return np.asarray(below(1.0 - self.cpu_scores(recent), buoyancy.deschedule_below).all(axis=0))
