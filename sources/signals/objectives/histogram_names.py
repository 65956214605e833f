"""Lists the histograms that pods have, and tells the user what to do if Bayplan can read none of them."""

import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from typing import Final

from policies.model.objectives import unit_in
from policies.values.formatting import name_some
from sources.prometheus.responses import Series, label_name
from sources.signals.objectives.known_histograms import ISTIO_METRIC
from sources.signals.objectives.latency_queries import (
    TARGET_LABELS,
    PodMetric,
    PodPatterns,
    any_of,
    pod_matchers,
    series_selector,
    with_target_info,
)

_NO_HISTOGRAM: Final = (
    "Prometheus has no latency histogram with its pods' names: scrape one of Istio, Linkerd, OpenTelemetry, Beyla, "
    "Micrometer or a client library (what is sent by OTLP needs the resource attributes k8s.namespace.name, "
    "k8s.pod.name and service.instance.id); `sensitive` needs none"
)
NO_COMMON_HISTOGRAM: Final = (
    "Prometheus has no latency histogram of a common name for its pods, and has failed to list their others: "
    "add the histogram's name to the policy's objectives.histograms"
)
_PUBLISH: Final = "publish it as a histogram"
_MICROMETER_BUCKETS: Final = (
    "in Spring Boot, set management.metrics.distribution.percentiles-histogram.http.server.requests=true; "
    "in Quarkus, add a MeterFilter with percentilesHistogram(true)"
)
_NAME_LABEL: Final = "bayplan_name"  # holds the metric's name, which PromQL's operators would drop
_ONE_SERIES_EACH: Final = 'le=~"|[+]Inf"'
# A summary has a `_count`, and so has a histogram whose buckets were dropped. A native histogram has no suffix.
_REQUEST_DURATIONS: Final = ".*(requests?|server|call)[_.](duration|latency)(_seconds|_milliseconds|_ms)?"
_DOTTED_NAMES: Final = "(http|g?rpc)[.]server[.].+|.+[.].+(_bucket|duration|_seconds|_milliseconds)"
_VALID_NAME: Final = re.compile(r"[A-Za-z_][A-Za-z0-9_.]{0,99}")
_OF_TIME: Final = re.compile(r"duration|latency|seconds|[_.](ms|time)\b")
_OF_REQUESTS: Final = re.compile(r"request|response|http|rpc|server|handl")
# The runtime's, the kubelet's, a proxy's, and those of the calls that a pod makes.
_NOT_OF_THE_SERVICE: Final = re.compile(r"^(go|jvm|nodejs|dotnet|process|prober|envoy|istio)[_.]|client|outbound")
_LONGEST_KEY: Final = 63


def list_names(
    ways: Iterable[tuple[str, str]], pods: PodPatterns | None, *, families: Collection[str], selector: str
) -> str:
    """Return the query for the names of the pods' histograms. It reads one sample for each set of labels."""
    other_names = any_of(family for family in families if not re.fullmatch(_REQUEST_DURATIONS, family))
    names = _named(f".+_bucket|({_REQUEST_DURATIONS}|{other_names})(_count)?")
    queries = []
    for labels in ways:
        series = series_selector("", names, _ONE_SERIES_EACH, selector, pod_matchers(labels, pods))
        queries.append(f"count by (__name__, {', '.join(map(label_name, labels))}) ({series})")
    return "\nor ".join(queries)


def list_joined_names(
    labels: tuple[str, str], pods: PodPatterns | None, *, families: Collection[str], selector: str
) -> str:
    """Return the same for series whose pod only `target_info` names.

    These cannot be selected by pod. So a name that is not among `families` is found only if its job is named like
    the workload.
    """
    wanted = [_named(f"({any_of(families)})(_bucket|_count)?")]
    if pods is not None:
        jobs = json.dumps(f"(.*/)?{json.loads(pods.names)}")
        wanted += [f"{_named('.+_bucket')},{label}=~{jobs}" for label in ("job", "exported_job")]
    counts = []
    for matchers in wanted:
        series = series_selector("", matchers, _ONE_SERIES_EACH, selector, f'{label_name(labels[1])}=""')
        counted = f"count by (__name__, {', '.join(TARGET_LABELS)}) ({series})"
        counts.append(f'label_replace({counted}, "{_NAME_LABEL}", "$1", "__name__", "(.+)")')
    joined = with_target_info("\nor ".join(counts), labels, pods, selector=selector)
    return f"count by ({_NAME_LABEL}, {', '.join(map(label_name, labels))}) ({joined})"


def list_dotted_names(selector: str) -> str:
    """Return a query that has a result only if some histogram's name has dots. Prometheus 2 can parse it."""
    return f"count by (__name__) ({series_selector('', _named(_DOTTED_NAMES), _ONE_SERIES_EACH, selector)})"


def _named(pattern: str) -> str:
    return f"__name__=~{json.dumps(pattern)}"


def name_in(series: Series) -> str:
    """Return the metric that a series of these queries tells of."""
    return series.labels.get("__name__") or series.labels.get(_NAME_LABEL, "")


def why_no_histogram(names: Collection[str], known: Sequence[PodMetric]) -> str:
    """Say why none of the metrics that a workload's pods have gives a percentile, and what would."""
    matchers = {histogram.family: histogram.matchers for histogram in reversed(known)}
    suffixes = _suffixes_by_family(names)
    candidates = sorted(filter(_may_be_latency, suffixes.keys() - matchers.keys()), key=_best_first)
    # Only a native histogram lacks a `_count`.
    with_buckets = [family for family in candidates if "_bucket" in suffixes[family] or suffixes[family] == {""}]
    unreadable = [family for family in (*sorted(suffixes.keys() & matchers), *candidates) if family not in with_buckets]
    reasons = [_why_unreadable(family, suffixes[family], matchers.get(family, "")) for family in unreadable[:1]]
    if with_buckets:
        reasons.append(_how_to_add(with_buckets))
    return "; ".join(reasons) or _NO_HISTOGRAM


def _suffixes_by_family(names: Iterable[str]) -> dict[str, set[str]]:
    suffixes = defaultdict[str, set[str]](set)
    for name in names:
        family = re.sub(r"_(bucket|count)$", "", name)
        suffixes[family].add(name.removeprefix(family))
    return dict(suffixes)


def _may_be_latency(family: str) -> bool:
    """A team chooses its metrics' names, so only a name that a policy could hold is repeated in a message."""
    if not _VALID_NAME.fullmatch(family) or _NOT_OF_THE_SERVICE.search(family):
        return False
    return bool(_OF_TIME.search(family.replace("_", ".")))


def _best_first(family: str) -> tuple[int, str]:
    return -len(_OF_REQUESTS.findall(family)), family


def _why_unreadable(family: str, suffixes: Collection[str], matchers: str) -> str:
    is_native = "_count" not in suffixes
    if matchers and (is_native or "_bucket" in suffixes):
        return f"its histogram {family} has no buckets with {matchers}, and only such requests count"
    if "_bucket" in suffixes:
        return f"its histogram {family} has no buckets but +Inf: configure its bounds, with one at the objective"
    if is_native:
        return f"{family} has neither _bucket series nor two recent samples of a native histogram"
    publish = _MICROMETER_BUCKETS if family.replace(".", "_").startswith("http_server_requests") else _PUBLISH
    if "" in suffixes:
        return f"{family} is a summary, which has no buckets: {publish}"
    keep = f"let the scraper's allow-list keep {family}_bucket"
    remedy = (
        f"{keep} (Grafana's k8s-monitoring drops it by default)" if family == ISTIO_METRIC else f"{publish}; {keep}"
    )
    return f"Prometheus has {family}_count, but no buckets: {remedy}"


def why_no_unit(family: str) -> str:
    """Say what to do about a histogram whose unit neither its name nor its buckets tell."""
    return f"neither the name nor the buckets of {family} tell its unit: {_line_to_add(family)}"


def _how_to_add(families: Sequence[str]) -> str:
    return (
        f"Bayplan does not know what its pods' histograms measure: {name_some(families, most=5)}; if {families[0]} has "
        f"their requests' latency, {_line_to_add(families[0])}"
    )


def _line_to_add(metric: str) -> str:
    key = re.sub(r"[^a-z0-9]+", "-", metric.lower())[:_LONGEST_KEY].strip("-")
    unit, check_unit = ("", "") if unit_in(metric) else (", unit: s", ", with the right unit (s, ms or us)")
    return f"add `objectives: {{histograms: {{{key}: {{metric: {metric}{unit}}}}}}}` to the policy{check_unit}"
