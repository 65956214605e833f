"""The measured replicas of each service, and whether their nodes' load explains a miss.

Load does not explain a miss that is 1.5 times slower than usual at that use, or than a sibling on a node as busy. Such
a miss moves no neighbour and weighs little in the curve, so a bad release changes a service's limit only slowly.
"""

import math
from collections.abc import Container, Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.buoyancy.latency_curve import expected_latency, log_ratio
from policies.buoyancy.saturation import Saturation
from policies.objectives.evaluation import Objective
from policies.rules.analysis import SignalAnalysis
from policies.rules.objectives.recent_latency import RecentLatency, WarmUp, judge_warm_up, settled_misses
from policies.rules.objectives.workload_kinds import service_namer
from policies.values.grouping import group_by
from policies.values.load_evidence import is_load_shown
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.tolerances import LEAST_WEIGHT, MARGIN, SHARED_UP_TO, SIMILAR_USE, CurvePoint, Service

_CLEARLY_SLOWER: Final = math.log(1.5)
_FAR_SLOWER: Final = math.log(2.0)
_SAME_AGE: Final = 30.0  # seconds
_KNOWN_BEYOND: Final = 0.15  # of use; further above its samples, a curve may have a knee
_NEARLY_FULL: Final = 0.85  # from here on, use says little about how long tasks wait
_MET_BY: Final = 0.5  # the slack that stands for a met `atLeast`: availability is always close to its objective


@dataclass(frozen=True, slots=True, kw_only=True)
class Replica:
    """A pod under the objective that it does worst by. `use` is its node's, and `latency` is as in a `CurvePoint`.

    `steady_latency` is what a pod that misses has stayed above for ten minutes.
    If `is_settled`, its miss has lasted for so long that `use` is of the same time.
    """

    pod: Pod
    node: str
    use: float
    objective: Objective
    slack: float
    latency: float
    lasting: bool
    is_settled: bool = False
    warm_up: WarmUp = WarmUp.OVER
    steady_latency: float = -math.inf

    @property
    def misses(self) -> bool:
        """Whether its average is beyond the soft limit."""
        return self.latency > 0

    @property
    def is_cold(self) -> bool:
        """Whether it is warming up for certain."""
        return self.warm_up is WarmUp.UNDER_WAY

    def is_slower_than_usual(self, curve: Sequence[CurvePoint]) -> bool:
        """Return whether it misses, and takes 1.5 times as long as its service usually does at that load."""
        return self.misses and self.latency > expected_latency(curve, self.use, reach=math.inf) + _CLEARLY_SLOWER

    def is_far_slower_than_usual(self, curve: Sequence[CurvePoint]) -> bool:
        """Return whether noise cannot explain its miss: it takes twice as long as usual, or steadily 1.5 times."""
        if not self.misses:
            return False
        usual = expected_latency(curve, self.use, reach=math.inf)
        return self.latency > usual + _FAR_SLOWER or self.steady_latency > usual + _CLEARLY_SLOWER

    def is_over(self, limit: float | None) -> bool:
        """Return whether its node is about as busy as its service tolerates, or busier."""
        return limit is not None and self.use > limit - MARGIN

    def __str__(self) -> str:
        return self.objective.describe(self.slack, self.pod)


def cpu_use(saturation: Saturation) -> dict[str, float]:
    """Return the newest CPU use, without pressure, of the nodes that are measured."""
    layer = saturation.resources.index(CPU)
    use = saturation.scores[layer, :, -1] - np.nan_to_num(saturation.pressure[layer, :, -1])
    known = saturation.whole[layer, :, -1] & saturation.verified[layer] & np.isfinite(use)
    return {saturation.nodes[row]: use.item(row) for row in np.flatnonzero(known)}


def replicas_by_service(seen: SignalAnalysis) -> Mapping[str, Sequence[Replica]]:
    """Return the replicas whose slack and node are measured, by `namespace/name` of their workload."""
    inputs = seen.objectives, seen.saturation
    if (key := (Replica, *map(id, inputs))) not in seen.memo:
        seen.memo[key] = _find_replicas(seen), inputs  # kept, so that no others can get their ids
    found: Mapping[str, Sequence[Replica]] = seen.memo[key][0]
    return found


def _find_replicas(seen: SignalAnalysis) -> Mapping[str, Sequence[Replica]]:
    use = cpu_use(seen.saturation)
    settled = settled_misses(seen)
    worst: dict[str, Replica] = {}
    for objective in seen.objectives:
        if not objective.verified:
            continue
        for replica in _replicas(seen, objective, use, settled):
            other = worst.get(replica.pod.uid)
            if other is None or (replica.lasting, replica.latency) > (other.lasting, other.latency):
                worst[replica.pod.uid] = replica
    name_of = service_namer(seen)
    return group_by(worst.values(), lambda replica: name_of(replica.pod))


def _replicas(
    seen: SignalAnalysis, objective: Objective, use: Mapping[str, float], settled: Container[str]
) -> Iterator[Replica]:
    """Yield a replica for each series. That of a whole workload stands for its pod on the busiest node."""
    verdicts = objective.verdicts
    slo = objective.slo
    lasting = (verdicts.trouble & verdicts.breaching & objective.remembers).tolist()
    for index, (subject, slack) in enumerate(zip(objective.subjects, verdicts.average.tolist(), strict=True)):
        pods = [pod for pod in subject.pods if pod.node in use and pod.detached is None and not pod.terminating]
        if not pods or math.isnan(slack):
            continue
        pod = max(pods, key=lambda sibling: use[sibling.node or ""])
        node = pod.node or ""
        spare = slack - slo.evict_below
        recent = RecentLatency(objective, index) if spare < 0 else None
        yield Replica(
            pod=pod,
            node=node,
            use=use[node],
            objective=objective,
            slack=slack,
            latency=log_ratio(_MET_BY if slo.at_most is None and spare >= 0 else spare),
            lasting=lasting[index],
            is_settled=lasting[index] and pod.uid in settled,
            warm_up=judge_warm_up(seen, pods, recent),
            steady_latency=-math.inf if recent is None else recent.steady_latency(),
        )


def without_cold_misses(replicas: Sequence[Replica], service: Service) -> list[Replica]:
    """Leave out the replicas that miss because they are warming up."""
    return [replica for replica in replicas if not (replica.misses and _is_warming_up(replica, replicas, service))]


def _is_warming_up(replica: Replica, siblings: Sequence[Replica], service: Service) -> bool:
    """A young pod that has always missed is taken to warm up, unless something else is known to explain its miss."""
    if replica.warm_up is not WarmUp.POSSIBLE:
        return replica.is_cold
    if not any(point.log_ratio <= 0 for point in service.curve):
        # No warm pod is known to be faster, so this may be how the service is.
        return False
    is_over_limit = service.tolerates is not None and replica.use > service.tolerates
    if is_over_limit and is_load_shown(service.curve):
        return False
    # On a node that its service tolerates, a quieter node's sibling may be as cold, and only have more to spare.
    comparable = [sibling for sibling in siblings if is_over_limit or sibling.use >= replica.use - SIMILAR_USE]
    return not any(_shows_end_of_warm_up(sibling, replica) for sibling in comparable)


def _shows_end_of_warm_up(sibling: Replica, replica: Replica) -> bool:
    """Return whether a sibling is much faster than a replica, although it is as young."""
    is_as_young = (sibling.pod.ready_since or 0.0) >= (replica.pod.ready_since or 0.0) - _SAME_AGE
    return is_as_young and not sibling.misses and sibling.latency < replica.latency - _CLEARLY_SLOWER


def unexplained_misses(replicas: Sequence[Replica], curve: Sequence[CurvePoint]) -> dict[str, str]:
    """Return, by UID, why a replica's miss is not due to its node's CPU use."""
    missing = [replica for replica in replicas if replica.misses]
    well = [replica for replica in replicas if not replica.misses]
    if not missing:
        return {}
    best = _fastest_by_use(well)
    sound = {*map(_release, well)}
    found = {
        replica.pod.uid: why
        for replica in missing
        if (why := _why_not_load(replica, best, curve, is_sound=_release(replica) in sound))
    }
    if found and not well and len(missing) > 1:
        why = f"all {len(missing)} measured replicas miss, by more than their nodes' load explains"
        return {replica.pod.uid: why for replica in missing}
    return found


def misses_only_at_new_load(replicas: Sequence[Replica], curve: Sequence[CurvePoint]) -> bool:
    """Return whether a service misses only on nodes that are busier than any on which it has been well."""
    earlier = (point.use for point in curve if point.log_ratio <= 0 and point.weight >= LEAST_WEIGHT)
    present = (replica.use for replica in replicas if not replica.misses)
    well_up_to = max([*earlier, *present], default=-math.inf)
    return all(replica.use > well_up_to + SIMILAR_USE for replica in replicas if replica.misses)


def odd_node(replicas: Sequence[Replica], service: Service) -> str | None:
    """Return the only node on which a service keeps missing for another reason than load, if it is fast elsewhere."""
    if not (lasting := [replica for replica in replicas if replica.lasting]):
        return None
    unexplained = unexplained_misses(replicas, service.curve)
    well = [replica for replica in replicas if not replica.misses]
    nodes = {replica.node for replica in replicas if replica.pod.uid in unexplained}
    if len(nodes) != 1 or not well or any(replica.node in nodes for replica in well):
        return None
    slow = min(replica.latency for replica in well) + _CLEARLY_SLOWER
    sound = {*map(_release, well)}
    for replica in lasting:
        stands_out = replica.pod.uid in unexplained and replica.latency > slow and _release(replica) in sound
        if stands_out and replica.is_far_slower_than_usual(service.curve):
            return replica.node
    return None


def _release(replica: Replica) -> Hashable:
    """Return what the replicas of one release share: a ReplicaSet, or a revision of another controller."""
    return replica.pod.owner, replica.pod.labels.get("controller-revision-hash")


def _fastest_by_use(replicas: Sequence[Replica]) -> list[Replica]:
    """Return those that are faster than all on busier nodes. Comparing every pair would be slow for a DaemonSet."""
    found: list[Replica] = []
    for replica in sorted(replicas, key=lambda replica: -replica.use):
        if not found or replica.latency < found[-1].latency:
            found.append(replica)
    return found


def _why_not_load(
    replica: Replica, well: Sequence[Replica], curve: Sequence[CurvePoint], *, is_sound: bool
) -> str | None:
    """`is_sound` says that a sibling of the same release is well, which rules out a bad one."""
    faster = replica.latency - _CLEARLY_SLOWER
    quiet = replica.use < SHARED_UP_TO
    if replica.use < _NEARLY_FULL:
        for sibling in well:
            if sibling.use >= replica.use - MARGIN and sibling.latency < faster:
                return f"{sibling.pod} is well on a node at {sibling.use:.0%} CPU"
        usual = expected_latency(curve, replica.use + SIMILAR_USE, reach=math.inf if quiet else _KNOWN_BEYOND)
        if (quiet or not is_sound) and usual < faster:
            return "this service is usually much faster at that load"
    return None


def lacks_another_resource(seen: SignalAnalysis, node: str) -> bool:
    """Return whether a node is short of something that is neither CPU nor the size of its memory."""
    name = seen.contention.contested_on(node)
    room = seen.contention.headroom_of(node)
    if name is None or room is None or name == CPU:
        return False
    limit = seen.policy.eviction.only_if_node_below
    is_size = seen.policy.signals.resources[name].additive and name == MEMORY
    return not is_size and room < (1.0 - SHARED_UP_TO if limit == "off" else limit)
