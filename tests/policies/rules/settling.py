"""Runs a policy's rules on a cluster until they stop, with each replacement bound where a scheduler would bind it."""

import random
from collections import Counter
from dataclasses import replace

import numpy as np

from policies.eviction.choosing import choose
from policies.eviction.context import EvictionContext
from policies.rules.registry import RuleInput, rules_for
from policies.values.cluster import WorkloadRef
from policies.values.controls import Controls
from policies.values.evictions import EvictionRecord, Landing, RecordState, Verification
from simulator.kube.encoding import encode_pod
from simulator.scheduling.cache import SchedulerOccupancy
from simulator.scheduling.filters import diagnose
from simulator.scheduling.pods import read_pod
from simulator.scheduling.scores import score
from tests.builders import HOUR, make_cluster
from tests.descheduler.builders import make_policy
from tests.policies.preferring import of_app

_MOST_CYCLES = 60


class Settling:
    """A cluster, its records and the cycles so far. With `steered`, a replacement lands on its destination."""

    def __init__(self, nodes, pods, rules, *, steered=True, records=(), standings=None, **sections):
        eviction = {"limits": [], "victimsPerNode": 9, "minReadyReplicas": 0, "maxUnusableNodes": 1.0}
        self.policy = make_policy(
            rules=rules,
            eviction=eviction | sections.pop("eviction", {}),
            **{"enforce": ["*"], "signals": {}} | sections,
        )
        self.cluster, self.records, self.standings = make_cluster(nodes, pods), tuple(records), standings or {}
        self.steered, self.moves, self.refusals, self._random = steered, [], [], random.Random(1)

    def decide(self, **changes):
        """Return the outcomes of a cycle, without acting on them."""
        served = frozenset(self.policy.scope.scheduler_names if self.steered else ())
        fields = {"observing": False, "records": self.records, "controls": Controls(schedulers=served)} | changes
        context = EvictionContext(cluster=self.cluster, policy=self.policy, **fields)
        given = RuleInput(self.cluster, self.policy, None, context)
        proposals = [proposal for rule in rules_for(self.policy) for proposal in rule.proposals(given)]
        return choose(proposals, context, self.standings, ())

    def cycle(self, *, landing=None):
        """Run one cycle, let an hour pass, and return the victims. `landing` overrules the scheduler."""
        outcomes = self.decide()
        refusals = [one.proposal.refusal for one in outcomes] + [why for one in outcomes for _, why in one.refused]
        self.refusals = [refusal.message for refusal in refusals if refusal is not None]
        victims = [one.victim for one in outcomes if one.victim is not None]
        for at, victim in enumerate(victims, 1):
            evicted = [one.candidate.pod for one in victims[:at]]
            self._move(victim, landing or (victim.destination if self.steered else self._scheduled(victim, evicted)))
        self.cluster = replace(self.cluster, now=self.cluster.now + HOUR)
        return victims

    def settle(self):
        """Run cycles until one moves nothing, and return the records of all moves."""
        for _ in range(_MOST_CYCLES):
            if not self.cycle():
                return self.moves
        raise AssertionError(f"the moves do not end: {[(one.rule, one.pod, one.node) for one in self.moves[-6:]]}")

    def counts(self, app=None):
        """Count the pods on each node, in the order of the nodes."""
        found = Counter(pod.node for pod in self.cluster.pods.values() if app in {None, pod.labels.get("app")})
        return [found[name] for name in self.cluster.nodes]

    def _scheduled(self, victim, evicted):
        """Return the simulated scheduler's node for a replacement; it waits for the evicted pods only if it must."""
        old, now = victim.candidate.pod, self.cluster.now
        occupancy = SchedulerOccupancy(make_cluster(self.cluster.nodes.values()))
        others = (pod for pod in self.cluster.pods.values() if pod.uid != old.uid and pod.node in self.cluster.nodes)
        for pod in (*others, *(replace(one, terminating=True) for one in evicted)):
            occupancy.enter(read_pod(encode_pod(pod, now=now)))
        new = read_pod(encode_pod(replace(old, uid="new", node=None), now=now))
        rows = np.flatnonzero(diagnose(new.pod, occupancy, among=~occupancy.rows.named(())).open)
        if not len(rows):
            return self._scheduled(victim, ()) if evicted else old.node
        scores = score(new, occupancy, rows, of_app(old.labels["app"]))
        return occupancy.rows.nodes[self._random.choice(rows[scores == scores.max()].tolist())].name

    def _move(self, victim, node):
        candidate, cluster = victim.candidate, self.cluster
        old, now = candidate.pod, cluster.now
        new = replace(old, name=f"{old.name}'", uid=f"{old.uid}'", node=node, created_at=now, bound_at=now)
        pods = {uid: pod for uid, pod in cluster.pods.items() if uid != old.uid} | {new.uid: new}
        self.cluster = replace(cluster, pods=pods, workload_of={**cluster.workload_of, new.uid: candidate.workload})
        landing = Landing.RETURNED if node == old.node else Landing.MOVED
        record = EvictionRecord(
            name=old.uid,
            pod_uid=old.uid,
            pod=old.name,
            namespace=old.namespace,
            node=old.node,
            rule=candidate.rule,
            reason=candidate.reason,
            at=now,
            state=RecordState.ACCEPTED,
            workload=candidate.workload,
            controller=WorkloadRef(old.owner.kind, old.namespace, old.owner.name),
            destination=victim.destination,
            alternatives=victim.alternatives,
            evidence=candidate.evidence,
            verification=Verification(landing=landing, replacement_uid=new.uid, node=node, ready_at=now),
        )
        self.records, self.moves = (*self.records, record), [*self.moves, record]
