"""Writes the PromQL for objectives in one line. Of an annotation, only the percentile gets here, as a number."""

import json
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Final, NamedTuple

from policies.model.objectives import RANGES, Histogram
from policies.model.policy import Policy
from policies.scoring.goals import Goals
from sources.prometheus.responses import label_name

RANGE_LABEL: Final = "range"
JOINED: Final = "+target_info"  # ends the name of such a histogram
_KNOWN: Final = {
    "istio": ("istio_request_duration_milliseconds", 'reporter="destination"'),
    "linkerd": ("response_latency_ms", 'direction="inbound",target_port!="4191"'),
    "opentelemetry": ("http_server_request_duration_seconds", ""),
    "micrometer": ("http_server_requests_seconds", 'uri!~"/actuator.*"'),
    "opentelemetry-ms": ("http_server_duration_milliseconds", ""),
    "micrometer-ms": ("http_server_requests_milliseconds", 'uri!~"/actuator.*"'),
    "beyla-grpc": ("rpc_server_duration_seconds", ""),
}
_WITH_TARGET_INFO: Final = ("opentelemetry", "opentelemetry-ms", "micrometer-ms")
_RESOURCE_LABELS: Final = ("k8s_namespace_name", "k8s_pod_name")
_POD_LABELS: Final = (
    _RESOURCE_LABELS,
    ("exported_namespace", "exported_pod"),
    ("namespace", "pod"),
    ("namespace", "pod_name"),
    ("kubernetes_namespace", "kubernetes_pod_name"),
)
_ALL_REQUESTS: Final = 'le="+Inf"'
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

    If `joined`, those labels are on OpenTelemetry's `target_info`. Each query reads only the series of the given
    pods, or all for None.
    """

    name: str
    metric: str
    labels: tuple[str, str]
    selector: str
    matchers: str = ""
    unit: float = 1.0
    joined: bool = False

    def last_bound(self, pods: PodPatterns | None) -> str:
        """Return the query for the highest finite bucket, which is where a quantile ends if all requests are slower."""
        above, every = (self._select("{}", pods, only) for only in (_ALL_REQUESTS, ""))
        by = f"count by ({self._by}, le)"
        return f"histogram_quantile(0.5, {by} ({above}) or 0 * {by} ({every}))"

    def sampled_at(self, pods: PodPatterns | None) -> str:
        """Return the query for the time of each pod's newest sample."""
        only = _ALL_REQUESTS if self.metric.endswith("_bucket") else ""
        return f"max by ({self._by}) ({self._select('timestamp({})', pods, only)})"

    def quantile(self, percentile: float, pods: PodPatterns | None, *, ranges: Iterable[float] = RANGES) -> str:
        """Return the query for a percentile over the shortest range with enough requests."""

        def over(span: str) -> str:
            buckets = _summed(self._select(f"rate({{}}[{span}])", pods), f"{self._by}, le")
            # `increase` extrapolates from the gaps between samples to the whole range, which the factor undoes.
            counted = f"increase({{0}}[{span}]) * (1 - 1 / count_over_time({{0}}[{span}]))"
            requests = _summed(self._select(counted, pods, _ALL_REQUESTS), self._by)
            return f"histogram_quantile({percentile / 100:g}, {buckets}) and {requests} >= {least_requests(percentile)}"

        return self._shortest(over, ranges)

    def rate(self, pods: PodPatterns | None, *, counting: bool = False) -> str:
        """Return the query for the highest rate among a pod's cgroups; with `counting`, of counters above 0 only."""
        test = " and {0} > 0" if counting else ""
        return self._shortest(lambda span: f"max by ({self._by}) ({self._select(f'rate({{0}}[{span}]){test}', pods)})")

    def _shortest(self, over: Callable[[str], str], ranges: Iterable[float] = RANGES) -> str:
        """Take each pod's value from the first range that gives one, and name that range in a label."""
        each = (f'label_replace({over(f"{one:g}s")}, "{RANGE_LABEL}", "{one:g}", "", "")' for one in ranges)
        return f"\nor on ({self._by}) ".join(each)

    @property
    def _by(self) -> str:
        return ", ".join(map(label_name, self.labels))

    def _select(self, template: str, pods: PodPatterns | None, only: str = "") -> str:
        namespace, pod = map(label_name, self.labels)
        named = f'{pod}!=""' if pods is None else f"{namespace}=~{pods.namespaces},{pod}=~{pods.names}"
        if not self.joined:
            return template.format(_selector(self.metric, self.matchers, only, self.selector, named))
        own = template.format(_selector(self.metric, self.matchers, only, self.selector, f'{self.labels[1]}=""'))
        names = f"topk by (job, instance) (1, {_selector('target_info', self.selector, named)})"
        return f"({own}) * on (job, instance) group_left ({self._by}) {names}"


def _summed(values: str, by: str) -> str:
    """Add up a pod's series. If it is scraped twice, its requests count once."""
    return f"max by ({by}) (sum by ({by}, job, prometheus_replica) ({values}))"


def _selector(metric: str, *matchers: str) -> str:
    return f"{metric}{{{','.join(filter(None, matchers))}}}"


def pod_patterns(goals: Goals) -> PodPatterns:
    """Return patterns for at least the pods of these workloads."""
    prefixes = set[str]()
    for name, one in goals.items():
        prefix = name.partition("/")[2][:_LONGEST_PREFIX]
        prefixes.update(prefix if each.name.startswith(prefix) else each.name for each in one.pods.values())
    namespaces = any_of({name.partition("/")[0] for name in goals})
    return PodPatterns(json.dumps(namespaces), json.dumps(f"({any_of(prefixes)}).*"))


def any_of(names: Iterable[str]) -> str:
    """Return a regular expression for some names of Kubernetes objects or hosts."""
    return "|".join(sorted(name.replace(".", "[.]") for name in set(names)))


def histograms(policy: Policy) -> Iterator[PodMetric]:
    """Yield each histogram with each way to name a pod, best first. One of the policy's replaces its namesake."""
    signals, own = policy.signals, policy.objectives.histograms
    known = {name: Histogram(metric=metric, matchers=matchers) for name, (metric, matchers) in _KNOWN.items()}
    named = ((namespace, pod) for namespace in signals.namespace_label for pod in signals.pod_label)
    ways = [(labels, False) for labels in dict.fromkeys((*_POD_LABELS, *named))]
    for name in dict.fromkeys((*sorted(own), *known)):
        one = own.get(name) or known[name]
        for labels, joined in (*ways, (_RESOURCE_LABELS, True)) if name in {*own, *_WITH_TARGET_INFO} else ways:
            yield PodMetric(
                name=name + JOINED if joined else name,
                metric=f"{one.family}_bucket",
                labels=labels,
                selector=signals.prometheus.selector or "",
                matchers=one.matchers or "",
                unit=one.unit_seconds or 1.0,
                joined=joined,
            )


def cgroup_counters(policy: Policy) -> list[PodMetric]:
    """Return the kubelet's counters of a pod's waits for a CPU, its throttled periods and its CPU use."""
    signals = policy.signals
    metrics = {
        "cpu.waits": "container_pressure_cpu_waiting_seconds_total",
        "cpu.throttled": "container_cpu_cfs_throttled_periods_total",
        "cpu.use": "container_cpu_usage_seconds_total",
    }
    labels, selector = (signals.namespace_label[0], signals.pod_label[0]), signals.prometheus.selector or ""
    return [PodMetric(name=name, metric=one, labels=labels, selector=selector) for name, one in metrics.items()]


def titled(title: str, query: str) -> str:
    """Put a query's purpose before it as a comment, for whoever reads Prometheus' query log."""
    return f"# objective {title}\n{query}"


def title_of(query: str) -> str | None:
    """Return the title of a query; None if it has none."""
    return query[: query.index("\n")].removeprefix("# objective ") if query.startswith("# objective ") else None
