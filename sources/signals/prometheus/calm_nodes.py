"""A Prometheus reader that asks for all nodes only once in `signals.calmStep`.

In the steps between two such surveys it asks the screens, and runs the policy's queries for the watched nodes alone.

A node is watched from a load of 70%, and if it is new, lacks a series, takes part in a move or has a pod that misses
its objective. CPU use that rises without pressure is therefore noticed up to 45 s later, but the wait before a move
counts from when it began. If too many nodes are watched, or the kernel lacks PSI, all are read at every step.

The page cache of calm nodes is read in only some of the surveys. No threshold is near for them, even with all of it.
"""

import math
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import compress
from typing import Final

import numpy as np

from policies.buoyancy.saturation import compute_saturation
from policies.objectives.latency_objectives import WorkloadObjectives
from policies.values.resources import CPU
from policies.values.signals import Floats, Freshness
from sources.prometheus.responses import QueryRefused, Series
from sources.signals import queries
from sources.signals.grids import SampleTable
from sources.signals.objectives.latency_pacing import PacedObjectiveReader
from sources.signals.objectives.latency_readings import Reading
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.prometheus.rounds import NODE_FIELDS, QueryRound
from sources.signals.promql.screening_queries import Screen, lighter_form, screens_of
from sources.signals.queries import RunQuery, age_as_timestamp, suppress_refusal
from sources.signals.reader import NO_SERIES

_NEAR: Final = 0.2  # of a score, below the lowest threshold
_MOST_WATCHED: Final = 1 / 3  # of the nodes; naming more costs as much as asking for all
_SURVEYS_PER_CACHE: Final = 4
_LATE: Final = 1 / 3  # of a rate window, which spans four scrapes


@dataclass(slots=True, kw_only=True)
class _Survey:
    """One resource's values of all nodes at `at`.

    `flagged` were near a threshold then, or have been named by a screen since. They stay watched for another survey:
    not every screen shows a load that falls and comes back. A survey that `lacks_part` serves only one step.
    """

    at: float = -math.inf
    texts: Mapping[str, str] = field(default_factory=dict)
    tables: Mapping[str, SampleTable] = field(default_factory=dict)
    uids: Mapping[str, str] = field(default_factory=dict)
    flagged: set[str] = field(default_factory=set)
    watched: set[str] = field(default_factory=set)
    lacks_part: bool = False
    cache_age: int = 0  # in surveys

    def flag(self, nodes: Collection[str]) -> None:
        self.flagged.update(nodes)
        self.watched.update(nodes)


@dataclass(frozen=True, slots=True)
class _Past:
    """One query's answers for `nodes`, at each of `times`. Samples of those that were `late` may still come."""

    text: str
    nodes: frozenset[str]
    late: frozenset[str]
    times: Floats
    table: SampleTable


@dataclass(slots=True)
class _Kept:
    """What is kept between reads: surveys by resource, and the rest by query."""

    surveys: defaultdict[str, _Survey] = field(default_factory=lambda: defaultdict(_Survey))
    pasts: dict[str, _Past] = field(default_factory=dict)
    workloads: dict[str, QueryRound] = field(default_factory=dict)


class ScreeningReader(PrometheusReader):
    """Without `signals.calmStep`, or for a history without a `HistoryScope`, it reads everything anew."""

    @cached_property
    def _kept(self) -> _Kept:
        return _Kept()

    @cached_property
    def _paced_objectives(self) -> PacedObjectiveReader:
        return PacedObjectiveReader(self.objective_reader, self._policy.signals)

    def _read_latest(self, texts: dict[str, str], at: float) -> QueryRound:
        if not self._policy.signals.calm_step:
            return super()._read_latest(texts, at)
        kept = self._kept.workloads
        of_workloads = [name for name in texts if name.endswith(".workload")]
        recent = {
            name: earlier
            for name in of_workloads
            if (earlier := kept.get(name)) and not self._policy.signals.is_survey_due(at, last=earlier.times.item(0))
        }
        found = self._read_newest({name: text for name, text in texts.items() if name not in recent}, at)
        for name in of_workloads:
            if earlier := recent.get(name):
                found.texts[name] = texts[name]
                found.tables[name] = earlier.tables[name]
                found.carried[name] = at - earlier.times.item(0), ()
            elif name not in found.errors:
                kept[name] = found
        return found

    def _read_span(self, texts: dict[str, str], at: float, span: float) -> QueryRound:
        scope = self._inventory().history
        times = self._times(at, span)
        of_nodes = queries.resource_queries(self._policy, NODE_FIELDS)
        if not (self._policy.signals.calm_step and scope and of_nodes and len(times) > 1):
            return super()._read_span(texts, at, span)
        also = {name: {*scope.moving} for name in self._policy.signals.resources}
        also.get(CPU, set()).update(self._paced_objectives.nodes_with_misses)
        newest = self._read_newest(of_nodes, times.item(-1), also=also)
        if not newest.tables:  # do not wait for the source a second time
            return replace(newest, texts=texts, errors=dict.fromkeys(texts, min(newest.errors.values())), times=times)
        undecided = self._undecided(scope, newest).resources
        found = self._with_past(newest, undecided, times)
        if of_slos := queries.slo_queries(self._policy):
            found.add(self._read_history(of_slos, at, span))
        return found

    def _measure_objectives(self, objectives: WorkloadObjectives, times: Floats) -> Mapping[str, Reading]:
        if not (self._policy.signals.calm_step and self._inventory().history):
            return super()._measure_objectives(objectives, times)
        return self._paced_objectives.read(objectives, times)

    def _read_newest(
        self, texts: dict[str, str], at: float, *, also: Mapping[str, Collection[str]] | None = None
    ) -> QueryRound:
        """Return one column of every query. `also` names, by resource, more nodes to watch."""
        signals = self._policy.signals
        nodes = self._inventory().nodes
        surveys = self._kept.surveys
        own = {
            resource: queries.resource_queries(self._policy, NODE_FIELDS, resource=resource)
            for resource in signals.resources
            if f"{resource}.node" in texts and screens_of(signals, resource)
        }
        if not own:
            return self._instant(texts, at)
        uids = {name: node.uid for name, node in nodes.items()}
        for resource in own:
            survey = surveys[resource]
            survey.watched.update((also or {}).get(resource, ()))
            if survey.uids and survey.uids != uids:
                survey.flag([name for name, _ in uids.items() - survey.uids.items()])
        due = [resource for resource in own if self._is_due(surveys[resource], own[resource], at)]
        paced = {resource: some for resource, some in own.items() if not self._are_many(surveys[resource].watched)}
        ages = {resource: at - surveys[resource].at for resource in paced if resource not in due}
        screens = {
            screen: resource
            for resource, age in ages.items()
            for screen in screens_of(signals, resource, survey_age=age)
        }
        skipped = {name for resource in ages for name in own[resource]}
        skipped.update(name for resource in paced for name in _reusable(surveys[resource], own[resource]))
        found = self._ask_widely(texts, at, paced=paced, screens=screens, skipped=skipped)
        for resource in due:
            if failed := _lacking(own[resource], found):
                found.fail(paced.get(resource, ()), found.errors[min(failed)])  # lighter forms alone decide nothing
            else:
                flagged = self._not_calm(found, resource)
                surveys[resource] = _Survey(
                    at=at,
                    texts=own[resource],
                    tables={name: found.tables[name] for name in own[resource] if name in found.tables},
                    uids=uids,
                    flagged=flagged,
                    watched=flagged.union(surveys[resource].flagged, (also or {}).get(resource, ())),
                    lacks_part=any(name in found.incomplete or name not in found.tables for name in own[resource]),
                    cache_age=0 if skipped.isdisjoint(own[resource]) else surveys[resource].cache_age + 1,
                )
        for resource in own.keys() - {*paced, *due}:  # read exactly, so no screen was needed
            if not _lacking(own[resource], found):
                surveys[resource].flag(self._not_calm(found, resource))
        exact = {name for resource in due for name, text in own[resource].items() if lighter_form(text) == text}
        inexact = (name for some in paced.values() for name in some if name not in exact or name in skipped)
        self._add_watched(found, [name for name in inexact if name in found.tables])
        return found

    def _is_due(self, survey: _Survey, texts: Mapping[str, str], at: float) -> bool:
        return survey.lacks_part or texts != survey.texts or self._policy.signals.is_survey_due(at, last=survey.at)

    def _ask_widely(
        self,
        texts: dict[str, str],
        at: float,
        *,
        paced: Mapping[str, Collection[str]],
        screens: Mapping[Screen, str],
        skipped: Collection[str],
    ) -> QueryRound:
        """Ask what concerns all nodes. The `skipped` queries get their answers from the last survey."""
        nodes = self._inventory().nodes
        surveys = self._kept.surveys
        ask = self._at(at)
        lighter = {
            age_as_timestamp(name, texts[name]): age_as_timestamp(name, lighter_form(texts[name]))
            for names in paced.values()
            for name in names
        }
        of_screens = {f"{screen.signal}.screen": screen.query(nodes) for screen in screens}
        refused = set[str]()

        def run(text: str) -> Sequence[Series]:
            if text in of_screens.values():
                try:
                    return ask(text)
                except QueryRefused as refusal:
                    if queries.is_overloaded(refusal):
                        raise
                    refused.add(text)
                    return []
            if lighter.get(text, text) != text:
                with suppress_refusal():
                    return ask(lighter[text])
            return ask(text)

        asked = {name: text for name, text in texts.items() if name not in skipped} | of_screens
        found = replace(self._round(asked, np.array([at]), run), texts=dict(texts))
        found.tables.update({name: surveys[_resource(name)].tables[name] for name in skipped})
        for (name, text), (screen, resource) in zip(of_screens.items(), screens.items(), strict=True):
            table = found.tables.pop(name, None)
            error = found.errors.pop(name, "")
            if table is None:
                found.fail(paced[resource], error)
            elif text in refused:
                surveys[resource].flag(nodes)
            else:
                changes = zip(table.objects, table.values[:, 0].tolist(), strict=True)
                surveys[resource].flag([node for node, change in changes if not change <= screen.limit(nodes[node])])
        return found

    def _not_calm(self, found: QueryRound, resource: str) -> set[str]:
        """Return the nodes that are near a threshold, or lack a value that a survey or a screen needs."""
        signals = self._policy.signals
        buoyancy = self._policy.buoyancy
        nodes = tuple(self._inventory().nodes)
        history = self._history(found, workloads=False)
        # No screen shows page cache turning into memory in use, so it counts as used here.
        history = replace(history, resources={resource: replace(history.resources[resource], cache=None)})
        saturation = compute_saturation(history, signals, nodes=nodes)
        scores = saturation.scores[saturation.resources.index(resource), :, -1]
        calm = set(compress(nodes, scores < 1 - max(buoyancy.filter_below, buoyancy.clear_above) - _NEAR))
        if (pressure := history.resources[resource].pressure) is not None:
            calm.intersection_update(compress(pressure.objects, pressure.states[:, -1] == Freshness.FRESH))
        # Watching all nodes of a failed part would cost more than the next survey.
        return set(nodes) - calm - found.unread(resource, nodes)

    def _add_watched(self, found: QueryRound, names: Iterable[str]) -> None:
        """Replace the surveys' values of the watched nodes by exact ones."""
        nodes = self._inventory().nodes
        at = found.times.item(0)
        surveys = {name: self._kept.surveys[_resource(name)] for name in names}
        wanted = {name: survey.watched & nodes.keys() for name, survey in surveys.items()}
        exact = self._ask_for(found.texts, wanted, found.times)
        for name, survey in surveys.items():
            if name in exact.errors:
                found.fail_for(wanted[name], name, exact.errors[name])
                found.carried[name] = at - survey.at, ()
                continue
            table = found.tables[name].with_rows(exact.tables.get(name), wanted[name])
            found.tables[name] = table
            found.carried[name] = at - survey.at, wanted[name]
            if name not in found.incomplete:
                found.errors.pop(name, None)
            if nodes and not table.objects and table.trouble is None and not queries.is_optional(name):
                found.errors[name] = NO_SERIES

    def _with_past(self, newest: QueryRound, undecided: Mapping[str, frozenset[str]], times: Floats) -> QueryRound:
        """Add the past of the undecided nodes. It is continued while a node is watched and its samples are on time."""
        signals = self._policy.signals
        pasts = self._kept.pasts
        known = dict[str, frozenset[str]]()
        fresh = dict[str, frozenset[str]]()
        for name, last in newest.tables.items():
            past = pasts.get(name)
            survey = self._kept.surveys[_resource(name)]
            needed = undecided.get(_resource(name), frozenset())
            known[name] = frozenset()
            if past and past.text == newest.texts[name] and past.times[0] <= times[0] <= past.times[-1] <= times[-1]:
                exact = newest.carried[name][1] if name in newest.carried else needed | survey.watched
                back = past.late.intersection(last.objects) - _older_than(signals.stale_after, newest, _resource(name))
                known[name] = past.nodes.intersection(exact) - back
            fresh[name] = needed - known[name]
            survey.watched.update(needed if survey.texts else ())
        read_until = min((pasts[name].times[-1] for name, nodes in known.items() if nodes), default=math.inf)
        skipped = times[:-1][times[:-1] > read_until]
        between = self._ask_for(newest.texts, known if len(skipped) else {}, skipped)
        whole = self._ask_for(newest.texts, fresh, times)
        found = replace(newest, tables={}, times=times)
        behind = set[str]()
        for resource, signal in signals.resources.items():  # `available` comes from another exporter than its age
            behind |= _older_than(_LATE * signal.rate_window, newest, resource)
        for name, last in newest.tables.items():
            unread = known[name] if name in between.errors else frozenset()
            unread |= fresh[name] if name in whole.errors else frozenset()
            parts = [(pasts[name].table.only(known[name]), pasts[name].times)] if known[name] else []
            parts += [
                (query_round.tables[name], query_round.times)
                for query_round in (between, whole)
                if name in query_round.tables
            ]
            table = found.tables[name] = last.with_past(parts, times)
            if unread:
                found.fail_for(unread, name, between.errors.get(name) or whole.errors[name])
            nodes = (known[name] | fresh[name]) - unread
            late = nodes.difference(last.objects) | (nodes & behind)
            pasts[name] = _Past(newest.texts[name], nodes, late, times, table.only(nodes))
        return found

    def _ask_for(self, texts: Mapping[str, str], wanted: Mapping[str, Collection[str]], times: Floats) -> QueryRound:
        """Run each query for its wanted nodes. That they have no series is no error."""
        asked = {name: texts[name] for name, nodes in wanted.items() if nodes}
        if not asked:
            return QueryRound(texts={}, tables={}, errors={}, times=times)
        ask: RunQuery = self._at(times.item(0)) if len(times) == 1 else self._over(times)
        by_text = defaultdict[str, set[str]](set)  # equal queries are sent once, and that answer must serve both
        for name, text in asked.items():
            by_text[age_as_timestamp(name, text)].update(wanted[name])
        run = {text: ask if self._are_many(nodes) else self._for_nodes(nodes, ask) for text, nodes in by_text.items()}
        found = self._round(asked, times, lambda text: run[text](text)).only_complete()
        return replace(
            found,
            tables={name: table.only(wanted[name]) for name, table in found.tables.items()},
            errors={name: words for name, words in found.errors.items() if name not in found.tables},
        )

    def _are_many(self, nodes: Collection[str]) -> bool:
        return len(nodes) > _MOST_WATCHED * len(self._inventory().nodes)


def _reusable(survey: _Survey, texts: Mapping[str, str]) -> list[str]:
    """Return the queries whose last answer may serve one more survey."""
    is_recent = survey.cache_age + 1 < _SURVEYS_PER_CACHE and not survey.lacks_part and texts == survey.texts
    return [*filter(queries.is_optional, texts)] if is_recent else []


def _lacking(names: Iterable[str], found: QueryRound) -> list[str]:
    """Return the queries that have no answer, and without which no node is measured."""
    return [name for name in names if name not in found.tables and not queries.is_optional(name)]


def _older_than(seconds: float, newest: QueryRound, resource: str) -> set[str]:
    ages = newest.tables.get(f"{resource}.age")
    return set() if ages is None else set(compress(ages.objects, (ages.values[:, -1] > seconds).tolist()))


def _resource(query_name: str) -> str:
    return query_name.rpartition(".")[0]
