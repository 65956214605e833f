"""What a consolidation did, by watches, the audit log and Karpenter's log. Nothing here comes from Bayplan."""

from collections import Counter, defaultdict, deque
from dataclasses import dataclass

from controlplane import karpenter
from controlplane.observer import condition, in_order, is_active_pod, replica_set_of
from policies.values.cluster import CLOSED_TAINT
from tests.e2e.beside_karpenter.cluster import AGENT, price_of
from tests.e2e.drain_trials import app_of, gaps_in
from tests.e2e.scenes import node_of

BAYPLAN, KARPENTER = "Bayplan", "Karpenter"
DRAINING = "karpenter.sh/disrupted"


def name_of(body):
    return body["metadata"]["name"]


def taints_of(node):
    return {taint["key"] for taint in node["spec"].get("taints", ())}


@dataclass(frozen=True, kw_only=True)
class Record:
    """The events of three watches, the calls of the Eviction API and the lines of Karpenter's log."""

    began: float
    claims: list
    nodes: list
    pods: list
    evictions: list
    log: list

    def last_activity(self):
        """Return when a pod or node last came or went."""
        return max(self.began, *(one.at for one in (*self.claims, *self.pods) if one.kind != "MODIFIED"))

    def figures(self):
        """Return the rows of tools/evaluation/results/real-control-plane.md."""
        gaps = gaps_in(self.pods)
        return {
            **self._fleet(),
            **self._moves(),
            **self._closings(),
            "seconds without a Ready pod": round(sum(gaps.values())),
            "workloads with a gap": len(gaps),
            "seconds until quiet": round(self.last_activity() - self.began),
        }

    def _fleet(self):
        ever = {name_of(one.body): one.body for one in self.claims}
        first = {name_of(one.body) for one in self.claims if one.at < self.began}
        left = ever.keys() - {name_of(one.body) for one in self.claims if one.kind == "DELETED"}
        purchases = [line for line in self.log if '"created nodeclaim"' in line]
        return {
            "nodes": (len(first), len(left)),
            "cost": tuple(round(sum(price_of(ever[name]) for name in names), 3) for names in (first, left)),
            "types": Counter(ever[name]["metadata"]["labels"].get(karpenter.INSTANCE_TYPE) for name in left),
            "bought": len(ever.keys() - first),
            "bought for waiting pods": sum('"controller":"provisioner"' in line for line in purchases),
            "bought and removed": len(ever.keys() - first - left),
        }

    def _moves(self):
        pods = {name_of(one.body): one.body for one in self.pods if app_of(one.body) != AGENT}
        granted = (call for call in reversed(self.evictions) if call.granted and call.name in pods)
        evictors = {call.name: BAYPLAN if "bayplan" in call.user else KARPENTER for call in granted}
        movers = self._movers()
        twice = {name: (movers[name], evictor) for name, evictor in evictors.items() if name in movers}
        undone = {node_of(pods[name]) for name, pair in twice.items() if pair == (BAYPLAN, KARPENTER)}
        reasons = ((name_of(one.body), condition(one.body, "PodScheduled").get("reason")) for one in self.pods)
        refused = {name for name, reason in reasons if reason == "Unschedulable"}
        return {
            "evictions": Counter(evictors.values()),
            "replacements": Counter(movers.values()),
            "evicted again": Counter(map(", then ".join, twice.values())),
            "unschedulable replacements": Counter(movers[name] for name in refused & movers.keys()),
            "filled by Bayplan, then drained": len(undone),
        }

    def _movers(self):
        """Return who caused each replacement: Karpenter, if it was draining the predecessor's node."""
        draining, members, vacancies, movers, seen = {}, set(), defaultdict(deque), {}, set()
        for change in in_order({"Node": self.nodes, "Pod": self.pods}):
            body, name = change.body, name_of(change.body)
            if change.kind == "Node":
                draining[name] = DRAINING in taints_of(body)
            elif not change.gone and is_active_pod(body) and replica_set_of(body):
                if name not in seen and vacancies[app_of(body)]:
                    movers[name] = vacancies[app_of(body)].popleft()
                members.add(name)
                seen.add(name)
            elif name in members:
                members.remove(name)
                # The surplus pod of an undone surge is deleted without an eviction, and leaves no vacancy.
                if is_active_pod(body) or condition(body, "DisruptionTarget"):
                    vacancies[app_of(body)].append(KARPENTER if draining.get(node_of(body)) else BAYPLAN)
        return movers

    def _closings(self):
        closed, counts = set(), {"closed": 0, "opened again": 0}
        for change in self.nodes:
            name, taints = name_of(change.body), taints_of(change.body)
            if CLOSED_TAINT.key in taints and name not in closed:
                closed.add(name)
                counts["closed"] += 1
            elif name in closed and taints.isdisjoint({CLOSED_TAINT.key, DRAINING}):
                closed.remove(name)
                counts["opened again"] += 1
        return counts
