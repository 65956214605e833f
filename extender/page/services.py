"""Describes services, suspect nodes and nodes' limits for the page, `status` and `explain`, which so agree."""

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from operator import attrgetter
from typing import Any, Final

from extender.page.timeline import Json
from policies.explain.service_names import objective_rules, service_in
from policies.model.policy import Policy
from policies.values.evictions import EvictionRecord, Landing, RecordState
from policies.values.formatting import format_duration, format_share, name_some
from policies.values.service_states import ServiceState, describe_evidence, describe_service, state_of
from policies.values.tolerances import Tolerances
from sources.kube.report.waiting import decode_misses

type HpaFinder = Callable[[str, str], str | None]  # by a service's name and kind, as in `HigherRequest.as_json`

_OLD_AFTER: Final = 600.0  # seconds; five runs of the shipped CronJob
_RECENT: Final = 600.0  # seconds for which a finished move is still news
_RANKS: Final = {state: rank for rank, state in enumerate(ServiceState)}
_LARGEST_LOG: Final = 20.0  # a stored ratio must not overflow


class ServiceDescriber:
    """Describes what the descheduler last reported about services, as of `now`."""

    def __init__(self, known: Tolerances, *, now: float) -> None:
        self._known = known
        self._now = now
        self.moves: dict[str, tuple[str, str]] = {}  # the verb and the object of each action
        self._actions: dict[str, str] = {}
        self._requests: dict[str, Json] = {}

    def add_requests(self, last_run: Mapping[str, Any], find_hpa: HpaFinder = lambda _name, _kind: None) -> None:
        """Note the higher CPU requests that the descheduler advises."""
        for name, miss in decode_misses(last_run).items():
            if miss.request is not None:
                self._requests[name] = miss.request.as_json(find_hpa(name, miss.request.kind))

    def add_actions(self, policy: Policy, records: Iterable[EvictionRecord]) -> None:
        """Note each service's recent move. What it waits for is in `policies/explain/waiting.py`."""
        rules = objective_rules(policy)
        for record in sorted((record for record in records if record.rule in rules), key=attrgetter("at")):
            if verb := self._verb(record):
                name = service_in(self._known.services, record.reason if record.sufferers else str(record.workload))
                whom = "its neighbour" if record.sufferers else "its pod"
                self.moves[name] = verb, whom
                self._actions[name] = f"{verb} {whom} {record.namespace}/{record.pod} off {record.node}"

    def _verb(self, record: EvictionRecord) -> str | None:
        if record.surging or (record.counts and record.verification.landing is Landing.PENDING):
            return "moving"
        if self._now - record.at > _RECENT:
            return None
        if record.state is RecordState.OBSERVED:
            return "would move"
        return "moved" if record.verification.landing is Landing.MOVED else None

    def overview(self) -> Json:
        """Return the number of services in each state, the suspect nodes, and the age of all that in seconds."""
        counts = Counter(map(state_of, self._known.services.values()))
        return self.age() | {
            "counts": {state.value: counts[state] for state in ServiceState},
            "suspects": [*filter(None, map(self.suspect, sorted(self._known.suspects)))],
        }

    def age(self) -> Json:
        """Return how many seconds ago the services were measured, and whether that is too long."""
        age = max(0, round(self._now - self._known.at))
        return {"age": age, "stale": age > _OLD_AFTER}

    def services(self, among: Iterable[str] | None = None, *, curves: bool = False) -> Iterator[Json]:
        """Yield all services or those among some workloads, the most pressing first."""
        known = self._known.services
        names = known.keys() if among is None else known.keys() & among
        for name in sorted(names, key=lambda name: (_RANKS[state_of(known[name])], -known[name].missing, name)):
            service = known[name]
            row: Json = {
                "name": name,
                "state": state_of(service).value,
                "objective": service.objective,
                "replicas": {"measured": service.measured, "missing": service.missing, "crowded": service.crowded},
                "tolerates": service.tolerates,
                "worst": service.worst or None,
                "message": describe_service(service),
                "evidence": describe_evidence(service) or None,
                "action": self._actions.get(name),
                "request": self._requests.get(name),
            }
            if curves:
                row["curve"] = [
                    {"cpu": use, "ofObjective": round(math.exp(min(ratio, _LARGEST_LOG)), 3), "samples": weight}
                    for use, ratio, weight in service.curve
                ]
            yield row

    def suspect(self, node: str) -> Json | None:
        """Return for how long a node stays suspect, or None if it is not."""
        left = math.ceil(self._known.suspects.get(node, self._now) - self._now)
        if left <= 0:
            return None
        message = f"services miss their objectives here at low load, and avoid it for another {format_duration(left)}"
        return {"node": node, "secondsLeft": left, "message": message}

    def node_limit(self, residents: Iterable[str]) -> Json | None:
        """Return the CPU use up to which a node with these workloads takes other pods, and who sets it."""
        limits = {name: self._known.own_limit(name) for name in residents}
        if (limit := self._known.node_limit(limits)) >= 1:
            return None
        lowest = min(limits.values())
        names = sorted(name for name, own in limits.items() if own == lowest)
        floor = f" (which needs {format_share(lowest)}, but gets no node to itself)" if lowest < limit else ""
        message = f"{format_share(limit)} CPU usage, set by {name_some(names)}{floor}"
        return {"cpu": limit, "setBy": names, "message": message}
