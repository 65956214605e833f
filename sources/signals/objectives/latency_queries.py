"""Writes the PromQL for objectives in one line. Of an annotation, only the percentile gets here, as a number.

A pod's latency is measured over 1, 2.5 or 5 minutes. The range is the shortest that spans two scrapes, and has so many
requests that two slow ones cannot make the pod miss: 20 for p50, 50 for p95 and 250 for p99.

A series is believed to be of the pod that its labels name. A team that can export another team's labels can therefore
falsify that team's latency.
"""

import json
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import product
from typing import Final, NamedTuple

from policies.model.objectives import RANGES, unit_in
from policies.model.policy import Policy
from policies.objectives.latency_objectives import WorkloadObjectives
from policies.values.resources import CPU
from sources.prometheus.responses import label_name
from sources.signals.objectives.known_histograms import (
    ANY_HISTOGRAM,
    ISTIO_INBOUND,
    ISTIO_METRIC,
    KNOWN_HISTOGRAMS,
    KnownHistogram,
)
from sources.signals.objectives.real_requests import as_matchers, unless_matched
from sources.signals.queries import CLUSTER_LABELS

RANGE_LABEL: Final = "range"
CFS_PERIOD: Final = 0.1  # seconds
JOINED: Final = "+target_info"  # ends the name of such a histogram
RESOURCE_LABELS: Final = ("k8s_namespace_name", "k8s_pod_name")
DOTTED_RESOURCE_LABELS: Final = ("k8s.namespace.name", "k8s.pod.name")
# Grafana's k8s-monitoring gives Istio's series the label `pod`, but no `namespace`.
_ISTIO_LABELS: Final = ("destination_workload_namespace", "pod")
_POD_LABELS: Final = (
    RESOURCE_LABELS,
    ("exported_namespace", "exported_pod"),
    ("namespace", "pod"),
    ("namespace", "pod_name"),
    ("kubernetes_namespace", "kubernetes_pod_name"),
)
# A collector puts its own name into these labels, when it passes on the series of another pod.
SCRAPED_POD_LABELS: Final = ("pod_name", "pod", "kubernetes_pod_name")
# Where a series names several pods, the first of these labels has the one that answered the requests.
POD_NAME_LABELS: Final = ("k8s.pod.name", "k8s_pod_name", "exported_pod", *SCRAPED_POD_LABELS)
ANY_CLUSTER_LABELS: Final = (*CLUSTER_LABELS, "k8s.cluster.name")
# What a series shares with its `target_info`. Without `honor_labels`, the first two are the collector's.
TARGET_LABELS: Final = ("job", "instance", "exported_job", "exported_instance")
# Marks the series of `PodMetric.sampled_at` that tell of a `target_info`, and hold no sample's time.
TARGET_MARK: Final = "bayplan_target"
SHARED_TARGET: Final = "shared"  # the mark of a pod whose job and instance are not its own
SHARED_MARK: Final = "bayplan_shared"
_TARGET: Final = ", ".join(TARGET_LABELS)
_ALL_REQUESTS: Final = 'le="+Inf"'
_ANY_BUCKET: Final = 'le!=""'
_FINITE_BUCKETS: Final = 'le!="",le!="+Inf"'
_SLOW_REQUESTS: Final = 2.5  # fit above the percentile, so that it takes three to miss
_FEWEST_REQUESTS: Final = 20
_LONGEST_PREFIX: Final = 47  # of a workload's name that its pods' names surely keep


def least_requests(percentile: float) -> int:
    """Return how many requests a window must hold for a percentile."""
    return max(_FEWEST_REQUESTS, round(_SLOW_REQUESTS * 100 / (100 - percentile)))


class PodPatterns(NamedTuple):
    """Quoted regular expressions for some pods."""

    namespaces: str
    names: str


@dataclass(frozen=True, slots=True, kw_only=True)
class PodMetric:
    """A metric with the two labels that name a pod's namespace and the pod. `unit` is in seconds.

    If `joined`, those labels are on OpenTelemetry's `target_info`. `real_requests` are more matchers, which apply to
    percentiles only. `dotted` says that Prometheus accepts labels with dots. Each query reads only the series of the
    given pods, or all for None.

    Histograms with the same `source` hold the same requests. If `unit_is_assumed`, the name does not tell the unit.
    A `native` histogram has all its buckets in one series. One that `only_refines` cannot tell probes apart.
    """

    name: str
    metric: str
    labels: tuple[str, str]
    selector: str
    matchers: str = ""
    unit: float = 1.0
    joined: bool = False
    real_requests: str = ""
    dotted: bool = False
    source: str = ""
    unit_is_assumed: bool = False
    native: bool = False
    only_refines: bool = False

    @property
    def family(self) -> str:
        return self.metric.removesuffix("_bucket")

    def buckets(self, pods: PodPatterns | None, *, span: float = RANGES[-1]) -> str:
        """Return the query for how many of each pod's series have each bound.

        Most pods have the same bounds. To keep the answer small, a finite bound that every series has comes only
        once, without a pod. Its label `SHARED_MARK` says which labels name the pods that it is about.

        For a native histogram, return the query for its requests within `span` seconds, in the coarsest buckets that
        it had. Any store can answer that, and one without native histograms is asked nothing else about them.
        """
        if self.native:
            return f"sum by ({self._by}) ({self._select(f'rate({{}}[{span:.0f}s])', pods)})"
        all_series = f"scalar(count({self._select('{}', pods, _ALL_REQUESTS)}))"
        shared = f"(count by (le) ({self._select('{}', pods, _FINITE_BUCKETS)}) == {all_series})"
        others = f"count by ({self._by}, le) ({self._select('{}', pods, _ANY_BUCKET)} unless on (le) {shared})"
        return f'{others}\nor label_replace({shared}, "{SHARED_MARK}", {json.dumps("/".join(self.labels))}, "", "")'

    def sampled_at(self, pods: PodPatterns | None) -> str:
        """Return the query for the time of each pod's newest sample.

        For a histogram, it keeps the labels that show whether the series are really that pod's.
        """
        if not self.source:
            return f"max by ({self._by}) ({self._select('timestamp({})', pods)})"
        destination = ("destination_workload", "destination_cluster") if ISTIO_INBOUND in self.matchers else ()
        origin = self._listed(*TARGET_LABELS, *POD_NAME_LABELS, *ANY_CLUSTER_LABELS, *destination)
        times = f"max by ({origin}) ({self._select('timestamp({})', pods, self._all_requests)})"
        targets = {}
        if self.joined:
            targets = {SHARED_TARGET: self._shared_targets(pods), "clusters": self._targets_of_namesakes(pods)}
        elif self.labels[1] in SCRAPED_POD_LABELS and self.family != ISTIO_METRIC:
            targets = {"relayed": self._relayed_targets(pods)}
        marked = [f'label_replace({query}, "{TARGET_MARK}", "{mark}", "", "")' for mark, query in targets.items()]
        return "\nor ".join((times, *marked))

    def _shared_targets(self, pods: PodPatterns | None) -> str:
        """Return the query for the pods whose job and instance another pod has too, or had within the longest range.

        That pod may be of any workload, so this reads every `target_info`.
        """
        lately = f"count_over_time({series_selector('target_info', self.selector)}[{RANGES[-1]:g}s])"
        owners = f"count by ({self._listed(*TARGET_LABELS, *ANY_CLUSTER_LABELS)}) ({lately})"
        ours = series_selector("target_info", self.selector, pod_matchers(self.labels, pods))
        return f"count by ({self._by}) ({ours} and on ({_TARGET}) count by ({_TARGET}) ({owners}) > 1)"

    def _targets_of_namesakes(self, pods: PodPatterns | None) -> str:
        """Return the query for the pods whose name is in several clusters. Only `target_info` may name the cluster."""
        ours = series_selector("target_info", self.selector, pod_matchers(self.labels, pods))
        clusters = f"count by ({self._listed(*ANY_CLUSTER_LABELS)}) ({ours})"
        return f"{clusters} and on ({self._by}) count by ({self._by}) ({clusters}) > 1"

    def _relayed_targets(self, pods: PodPatterns | None) -> str:
        """Return the query for the services whose metrics a collector in these pods passes on.

        A service that is scraped itself has a `target_info` too, but with the label `service_name` or `service.name`.
        Prometheus 2 cannot parse the second, so the answer keeps all labels.
        """
        return series_selector("target_info", self.selector, pod_matchers(self.labels, pods), 'service_name=""')

    def quantile(self, percentile: float, pods: PodPatterns | None, *, ranges: Iterable[float] = RANGES) -> str:
        """Return the query for a percentile over the shortest range with enough requests.

        If a pod is scraped twice, only the copy with the most requests counts.
        """
        copy = f"{self._by}, job, prometheus_replica"

        def over(span: str) -> str:
            rates = self._select(f"rate({{}}[{span}])", pods, self.real_requests)
            value = f"histogram_quantile({percentile / 100:g}, sum by ({copy}, le) ({rates}))"
            # `increase` extrapolates from the gaps between samples to the whole range, which the factor undoes.
            increase = f"increase({self._series(pods, self._all_requests, self.real_requests)}[{span}])"
            if self.native:
                increase = f"histogram_count({increase})"
            factor = f"(1 - 1 / count_over_time({self._series(pods, self._all_requests)}[{span}]))"
            requests = f"sum by ({copy}) ({self._with_pods(f'{increase} * {factor}', pods)})"
            enough = f"topk by ({self._by}) (1, {requests}) >= {least_requests(percentile)}"
            return f"max by ({self._by}) ({value} and {enough})"

        return self._shortest(over, ranges)

    def rate(self, pods: PodPatterns | None, *, counting: bool = False) -> str:
        """Return the query for the highest rate among a pod's cgroups; with `counting`, of counters above 0 only."""
        test = " and {0} > 0" if counting else ""
        return self._shortest(lambda span: f"max by ({self._by}) ({self._select(f'rate({{0}}[{span}]){test}', pods)})")

    def _shortest(self, over: Callable[[str], str], ranges: Iterable[float] = RANGES) -> str:
        """Take each pod's value from the first range that gives one, and name that range in a label."""
        labelled = (
            f'label_replace({over(f"{seconds:g}s")}, "{RANGE_LABEL}", "{seconds:g}", "", "")' for seconds in ranges
        )
        return f"\nor on ({self._by}) ".join(labelled)

    @property
    def _all_requests(self) -> str:
        return "" if self.native else _ALL_REQUESTS

    @property
    def _by(self) -> str:
        return ", ".join(map(label_name, self.labels))

    def _listed(self, *labels: str) -> str:
        """Return the pod's labels and some more, for a `by` clause."""
        accepted = [label for label in labels if self.dotted or "." not in label]
        return ", ".join(map(label_name, dict.fromkeys((*self.labels, *accepted))))

    def _select(self, template: str, pods: PodPatterns | None, only: str = "") -> str:
        return self._with_pods(template.format(self._series(pods, only)), pods)

    def _series(self, pods: PodPatterns | None, *matchers: str) -> str:
        named = f'{label_name(self.labels[1])}=""' if self.joined else pod_matchers(self.labels, pods)
        no_summary = 'quantile=""' if self.native else ""  # its series have no suffix either
        return series_selector(self.metric, self.matchers, self.selector, named, no_summary, *matchers)

    def _with_pods(self, values: str, pods: PodPatterns | None) -> str:
        return with_target_info(values, self.labels, pods, selector=self.selector) if self.joined else values


def pod_matchers(labels: tuple[str, str], pods: PodPatterns | None) -> str:
    """Return the matchers for the series that name some pods, or any pod, with these labels."""
    namespace, pod = map(label_name, labels)
    named = f'{pod}!=""' if pods is None else f"{namespace}=~{pods.namespaces},{pod}=~{pods.names}"
    return f'{named},namespace=""' if labels == _ISTIO_LABELS else named


def with_target_info(values: str, labels: tuple[str, str], pods: PodPatterns | None, *, selector: str) -> str:
    """Copy a pod's labels from `target_info` to some values.

    If pods share a job and an instance, any of them gets the values, so that the query does not fail for all the
    others. `PodMetric.sampled_at` finds those pods, and their values are not used.
    """
    targets = f"topk by ({_TARGET}) (1, {series_selector('target_info', selector, pod_matchers(labels, pods))})"
    return f"({values}) * on ({_TARGET}) group_left ({', '.join(map(label_name, labels))}) {targets}"


def series_selector(metric: str, *matchers: str) -> str:
    """Return a selector. A name with dots is written as a matcher, which Prometheus 2 can parse too."""
    if "." in metric:
        return series_selector("", f'__name__="{metric}"', *matchers)
    return f"{metric}{{{','.join(filter(None, matchers))}}}"


def pod_patterns(objectives: WorkloadObjectives) -> PodPatterns:
    """Return patterns for at least the pods of these workloads."""
    prefixes = set[str]()
    for name, workload in objectives.items():
        prefix = name.partition("/")[2][:_LONGEST_PREFIX]
        prefixes.update(prefix if pod.name.startswith(prefix) else pod.name for pod in workload.pods.values())
    namespaces = any_of({name.partition("/")[0] for name in objectives})
    return PodPatterns(json.dumps(namespaces), json.dumps(f"({any_of(prefixes)}).*"))


def any_of(names: Iterable[str]) -> str:
    """Return a regular expression for some names of Kubernetes objects or hosts."""
    return "|".join(sorted(name.replace(".", "[.]") for name in set(names)))


def pod_labels(policy: Policy) -> list[tuple[str, str]]:
    """Return the pairs of labels by which a series may name a namespace and a pod, best first."""
    signals = policy.signals
    configured = [(namespace, pod) for namespace in signals.namespace_label for pod in signals.pod_label]
    return list(dict.fromkeys((*_POD_LABELS, *configured, _ISTIO_LABELS)))


def histograms(policy: Policy, *, dotted: bool = False) -> Iterator[PodMetric]:
    """Yield each histogram with each way to name a pod, best first. `dotted` is as in `PodMetric`."""
    resources = [DOTTED_RESOURCE_LABELS] if dotted else []
    for name, histogram in _with_own_histograms(policy).items():
        ways = [(labels, "") for labels in (*resources, *pod_labels(policy))]
        if histogram.pushed:
            ways += [(labels, JOINED) for labels in (*resources, RESOURCE_LABELS)]
        real_requests = {
            metric: as_matchers(histogram.left_out, metric=metric, keep_dots=dotted) for metric in histogram.metrics
        }
        for metric, (labels, joined) in product(histogram.metrics, ways):
            if labels == _ISTIO_LABELS and metric != ISTIO_METRIC:
                continue
            title = name if metric == histogram.metrics[0] else metric
            unit = histogram.unit or unit_in(metric)
            classic = PodMetric(
                name=title + joined,
                metric=f"{metric}_bucket",
                labels=labels,
                selector=policy.signals.prometheus.selector or "",
                matchers=histogram.served,
                unit=unit or unit_in(histogram.metrics[0]) or 1.0,
                joined=bool(joined),
                real_requests=real_requests[metric],
                dotted=dotted,
                source=histogram.refines or name,
                unit_is_assumed=unit is None,
                only_refines=bool(histogram.refines),
            )
            yield classic
            yield replace(classic, name=f"{title}+native{joined}", metric=metric, native=True)


def _with_own_histograms(policy: Policy) -> dict[str, KnownHistogram]:
    """Return the policy's histograms, and then the known ones. One of the policy's replaces its namesake."""
    left_out = {metric: known.left_out for known in KNOWN_HISTOGRAMS.values() for metric in known.metrics}
    own = {
        name: KnownHistogram(
            metrics=(histogram.family,),
            unit=histogram.unit_seconds,
            served=histogram.matchers or "",
            left_out=unless_matched(left_out.get(histogram.family, ANY_HISTOGRAM), histogram.matchers or ""),
            pushed=True,
        )
        for name, histogram in sorted(policy.objectives.histograms.items())
    }
    return own | {name: known for name, known in KNOWN_HISTOGRAMS.items() if name not in own}


def cgroup_counters(policy: Policy) -> list[PodMetric]:
    """Return the kubelet's counters of a pod's waits for a CPU, its throttled periods and its CPU use."""
    signals = policy.signals
    metrics = {
        "cpu.waits": "container_pressure_cpu_waiting_seconds_total",
        "cpu.throttled": "container_cpu_cfs_throttled_periods_total",
        "cpu.use": "container_cpu_usage_seconds_total",
    }
    labels = (signals.namespace_label[0], signals.pod_label[0])
    selector = signals.prometheus.selector or ""
    return [PodMetric(name=name, metric=metric, labels=labels, selector=selector) for name, metric in metrics.items()]


def throttled_share(policy: Policy, pods: Collection[str]) -> str:
    """Return the query for the longest share of time for which their CPU limits can have stopped some pods.

    A pod's own cgroup and its containers' count their throttled periods separately, so they are added up.
    """
    _, counter, _ = cgroup_counters(policy)
    namespaces, names = zip(*(pod.split("/") for pod in pods), strict=True)
    named = pod_matchers(counter.labels, PodPatterns(json.dumps(any_of(namespaces)), json.dumps(any_of(names))))
    by = ", ".join(map(label_name, counter.labels))
    rates = f"rate({series_selector(counter.metric, named, '$selector')}[$rateWindow])"
    query = f"{CFS_PERIOD} * sum by ({by}) (max by ({by}, container) ({rates}))"
    return titled(
        f"{counter.name} share", policy.signals.asked(query, window=policy.signals.resources[CPU].rate_window)
    )


def titled(title: str, query: str) -> str:
    """Put a query's purpose before it as a comment, for whoever reads Prometheus' query log."""
    return f"# objective {title}\n{query}"


def title_of(query: str) -> str | None:
    """Return the title of a query; None if it has none."""
    return query[: query.index("\n")].removeprefix("# objective ") if query.startswith("# objective ") else None
