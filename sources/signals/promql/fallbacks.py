"""Leave the fallbacks out of the presets' sums over all pods where they add nothing, since `a or b` pays for both.

cAdvisor has a row for all of a node's pods, one for each pod, and one for each container; a scrape may drop any kind.
A survey finds the kubelets on which some pod needs its containers' rows. Every read also looks for kubelets that lack
the rows it relies on, and asks the whole expression for those.

If a scrape begins to drop some pods' own rows, the sums can lack those pods for up to ten minutes.
"""

import re
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from policies.model.fields import seconds
from sources.prometheus.responses import QueryError, Series
from sources.signals.background import FEWEST_NODES, BackgroundTask
from sources.signals.promql.matchers import MATCHERS, PODS_CGROUP, one_of
from sources.signals.queries import RunQuery, with_matcher

_SURVEY_AFTER: Final = 45.0  # seconds since a query was first asked; a single run would not win the cost back
_SURVEY_EVERY: Final = 600.0
_LONGEST_SURVEY: Final = 120.0  # for which the last one still serves
_MOST_NAMED: Final = 0.25  # share of the nodes; with more, the query is asked as it is
_FALLEN: Final = 0.95
_USUAL_CGROUPS: Final = f"id=~{one_of(['/kubepods', '/kubepods.slice'])}"
_OWN: Final = rf'(?P<own>(?P<metric>container_\w+)\{{container="",pod!="",?(?P<selector>{MATCHERS})\}})'
_CONTAINERS: Final = r'(?P<containers>(?P=metric)\{container!="",container!="POD",pod!="",?(?P=selector)\})'
_OF_WORKLOADS: Final = re.compile(
    r"(?:sum|avg) by \(namespace, workload\) \(label_replace\(label_replace\( max by \(namespace, pod\) \( "
    rf"rate\({_OWN}\[(?P<window>\w+)\]\)(?P<fallback> or sum by \(namespace, pod\) "
    rf"\(max by \(namespace, pod, container\) \( rate\({_CONTAINERS}\[\w+\]\)\)\))\), .*"
)
_OF_NODES: Final = re.compile(
    rf"(?P<root>max by \(node, instance\) \(last_over_time\( \w+\{{{re.escape(PODS_CGROUP)}{MATCHERS}\}}\[\w+\]\)\)) "
    r"or sum by \(node, instance\) \(max by \(node, instance, namespace, pod\) "
    rf"\(last_over_time\( {_OWN}\[(?P<window>\w+)\]\)\)(?P<fallback> or sum by \(node, instance, namespace, pod\) "
    rf"\(max by \(node, instance, namespace, pod, container\) \(last_over_time\( {_CONTAINERS}\[\w+\]\)\)\))\)"
)


@dataclass(slots=True, kw_only=True)
class _Survey:
    """Which rows of a metric exist. `roots` kubelets have one for all pods, and those in `gaps` need the containers'.

    `last` has each node's previous sum.
    """

    at: float
    roots: int = 0
    gaps: set[str] = field(default_factory=set)
    last: dict[tuple[str, str], float] = field(default_factory=dict)


class Fallbacks:
    """Answers queries for one moment. Any but the presets' whole-cluster sums are passed on."""

    def __init__(self) -> None:
        self._short_from: dict[str, float] = {}
        self._surveys: dict[str, _Survey] = {}
        self._background = defaultdict[str, BackgroundTask](BackgroundTask)

    def answer(self, query: str, ask: RunQuery, *, at: float, nodes: int) -> Sequence[Series]:
        """Return the query's answer. `ask` evaluates at `at`."""
        shape = _OF_NODES.fullmatch(query) or _OF_WORKLOADS.fullmatch(query)
        if shape is None or at < self._short_from.setdefault(query, at + _SURVEY_AFTER):
            return ask(query)
        survey = self._surveys.get(shape["own"])
        if survey is None or at >= survey.at + _SURVEY_EVERY:
            renew = partial(self._renew, shape, ask, at=at, nodes=nodes)
            if nodes < FEWEST_NODES:
                renew()
            else:
                self._background[shape["own"]].run(renew)
            survey = self._surveys.get(shape["own"])
        is_current = survey is not None and 0 <= at - survey.at < _SURVEY_EVERY + _LONGEST_SURVEY
        if survey is None or not is_current or len(survey.gaps) > _MOST_NAMED * nodes:
            return ask(query)
        if shape.re is _OF_NODES:
            return self._of_nodes(shape, survey, ask, nodes=nodes)
        if at > survey.at:  # a sum by workload does not show that a node is missing from it
            own = with_matcher(shape["own"], 'image=""')  # a sandbox's row has an image
            recent = f"max by (node, instance) (timestamp({own})) >= time() - {_half_window(shape)}"
            survey.gaps |= _instances(ask(f"{_kubelets(shape)} unless {recent}"))
        return ask(query if len(survey.gaps) > _MOST_NAMED * nodes else _only_for_gaps(shape, survey))

    def _renew(self, shape: re.Match[str], ask: RunQuery, *, at: float, nodes: int) -> None:
        try:
            self._surveys[shape["own"]] = _survey(shape, ask, at=at, nodes=nodes)
        except QueryError:  # it is only a saving, and must not cost the reading
            self._surveys.pop(shape["own"], None)
            self._short_from[shape.string] = at + _SURVEY_EVERY

    def _of_nodes(self, shape: re.Match[str], survey: _Survey, ask: RunQuery, *, nodes: int) -> Sequence[Series]:
        """Ask the short form, and the whole one for nodes that it lacks or whose sum fell, as rows may be ending."""
        short = shape["root"] if _roots_suffice(survey, nodes) else _only_for_gaps(shape, survey)
        if not survey.roots:
            short = short.replace(PODS_CGROUP, _USUAL_CGROUPS)
        try:
            answer = ask(f"{short} or -{_kubelets(shape)}")
        except QueryError as error:  # what the other parts gave is used only where it needs no second look
            error.answered = _without(_doubtful(error.answered, survey), error.answered)
            raise
        sums = _sums(answer)
        doubtful = _doubtful(answer, survey)
        if not answer or len(doubtful) > _MOST_NAMED * nodes:
            answer = ask(shape.string)
        elif doubtful:
            certain = _without(doubtful, answer)
            try:
                answer = [*certain, *ask(with_matcher(shape.string, f"instance=~{one_of(doubtful)}"))]
            except QueryError as error:
                error.answered = certain
                raise
        survey.last = _sums(answer)
        if any(0 <= sums.get(key, 0.0) < _FALLEN * value for key, value in survey.last.items()):
            self._surveys.clear()  # the scrape has changed, probably for the other metrics too
        return answer


def _doubtful(short_answer: Sequence[Series], survey: _Survey) -> set[str]:
    """Return the kubelets whose sum has fallen. One that lacks the rows has a negative sum."""
    return {key[1] for key, value in _sums(short_answer).items() if value < _FALLEN * survey.last.get(key, 0.0)}


def _without(instances: set[str], answer: Sequence[Series]) -> list[Series]:
    return [series for series in answer if series.labels.get("instance", "") not in instances]


def _survey(shape: re.Match[str], ask: RunQuery, *, at: float, nodes: int) -> _Survey:
    found = _Survey(at=at)
    if shape.re is _OF_NODES:
        found.roots = int(sum(_sums(ask(f"count({shape['root']} and {_kubelets(shape)})")).values()))
    if not _roots_suffice(found, nodes):
        by = "by (node, instance, namespace, pod)"
        containers, own = (f"max {by} ({_recent(shape, shape[part])})" for part in ("containers", "own"))
        # A row far below a container's is the sandbox's. A kubelet that `_kubelets` lacks could not be missed later.
        covering = f'label_replace(-1 - 2 * {own} and on (node, instance) {_kubelets(shape)}, "of", "pod", "", "")'
        found.gaps = _instances(ask(f"count by (instance) (sum {by} ({containers} or {covering}) >= 0)"))
    return found


def _roots_suffice(survey: _Survey, nodes: int) -> bool:
    return nodes - survey.roots <= _MOST_NAMED * nodes


def _only_for_gaps(shape: re.Match[str], survey: _Survey) -> str:
    narrowed = with_matcher(shape["fallback"], f"instance=~{one_of(survey.gaps)}") if survey.gaps else ""
    return shape.string.replace(shape["fallback"], narrowed)


def _kubelets(shape: re.Match[str]) -> str:
    return f"count by (node, instance) (machine_memory_bytes{{{shape['selector']}}})"


def _recent(shape: re.Match[str], selector: str) -> str:
    """Select the rows with a sample in the window's second half. Without a range, an ended row would last 5 minutes."""
    return f"last_over_time({selector}[{_half_window(shape)}s])"


def _half_window(shape: re.Match[str]) -> int:
    return max(1, round(seconds(shape["window"]) / 2))


def _instances(answer: Sequence[Series]) -> set[str]:
    return {series.labels.get("instance", "") for series in answer}


def _sums(answer: Sequence[Series]) -> dict[tuple[str, str], float]:
    valued = (series for series in answer if len(series.values))
    return {
        (series.labels.get("node", ""), series.labels.get("instance", "")): float(series.values[-1])
        for series in valued
    }
