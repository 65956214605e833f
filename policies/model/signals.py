"""The `signals` section: the metrics source, how to connect to it, and the queries for each resource."""

from collections.abc import Iterator, Mapping
from typing import Final, Literal
from urllib.parse import urlsplit

from pydantic import Field, ValidationInfo, field_validator

from policies.model.fields import (
    FilePath,
    Flag,
    HeaderName,
    HeaderValue,
    Matchers,
    Name,
    Number,
    Query,
    Remark,
    Seconds,
    Section,
    SeriesLabel,
    Share,
    Url,
    duration_text,
)
from policies.model.kubelet import RESOURCES, Kubelet
from policies.model.metrics_server import KEPT_RESOURCES
from policies.model.queries import expand
from policies.model.query_corrections import apply_corrections

_ALLOCATABLE: Final = ("cpu", "memory", "ephemeral-storage")
_METRICS_SERVER: Final = ("cpu", "memory")
DEFAULT_RATE_WINDOW: Final = 60.0  # seconds; the policy or a long scrape interval may override it
QUERY_FIELDS: Final = ("node", "available", "cache", "pressure", "pod", "workload", "history", "age", "pod_age")


class BasicAuth(Section):
    """HTTP basic authentication."""

    username: str = Field(description="The user name.", examples=["bayplan"], min_length=1)
    password_file: FilePath = Field(
        description="A file containing only the password, reloaded on change. Policies are logged, so they never "
        "contain secrets.",
        examples=["/etc/bayplan/password"],
    )


class Prometheus(Section):
    """The address and credentials of the Prometheus HTTP API."""

    url: Url = Field(
        default="http://prometheus:9090",
        description="The http or https URL of Prometheus; `host:port` means http. Default: the Service `prometheus` "
        "in Bayplan's namespace.",
    )
    selector: Matchers | None = Field(
        default=None,
        description="Label matchers for this cluster's series, if Prometheus (or Thanos, Mimir) holds several "
        "clusters. They replace `$selector` in queries; without them, same-named pods and nodes of other clusters "
        "count too. Default none.",
        examples=['cluster="prod-eu"'],
    )
    timeout: Seconds = Field(
        default=5.0,
        gt=0,
        description="The total time for one query, including connecting and retries. Default 5s, so that it ends "
        "before the next poll.",
    )
    bearer_token_file: FilePath | None = Field(
        default=None,
        description="A file with a bearer token, reloaded on change. Default none.",
    )
    ca_file: FilePath | None = Field(
        default=None,
        description="A PEM file with the only CA certificates to trust. Default: those of the system or container "
        "image.",
    )
    insecure_skip_verify: Flag = Field(
        default=False,
        description="Whether to accept any certificate. Default false: anyone who can impersonate Prometheus can "
        "cause evictions.",
    )
    basic_auth: BasicAuth | None = Field(
        default=None,
        description="User name and password. Default none.",
    )
    cloud_auth: Literal["aws", "google", "azure"] | None = Field(
        default=None,
        description="The cloud whose managed Prometheus this is. Queries then carry the pod's workload identity, or "
        "your own login. Default none.",
    )
    headers: dict[HeaderName, HeaderValue] = Field(
        default_factory=dict,
        description="Headers sent with every query, such as X-Scope-OrgID. Not for secrets. Default none.",
    )

    @property
    def namespace(self) -> str | None:
        """Return the namespace of the Service in the URL (`name.namespace` or `name.namespace.svc…`).

        None for a bare name, which resolves in Bayplan's own namespace, and for any other host.
        """
        host = urlsplit(self.url if "://" in self.url else f"http://{self.url}").hostname or ""
        _name, *rest = host.split(".")
        return rest[0] if rest and (len(rest) == 1 or rest[1] == "svc") else None

    def conflicts(self) -> Iterator[Remark]:
        """Reject two authentication methods at once, and secrets in headers."""
        methods = {
            "bearerTokenFile": self.bearer_token_file,
            "basicAuth": self.basic_auth,
            "cloudAuth": self.cloud_auth,
        }
        given = [key for key, value in methods.items() if value is not None]
        for key in given[1:]:
            yield Remark(at=(key,), message=f"cannot be combined with {given[0]}", about=((key,), (given[0],)))
        for name in self.headers:
            if name.lower() in {"authorization", "cookie"}:
                yield Remark(
                    at=("headers", name),
                    message="secrets do not belong in the policy; use bearerTokenFile or basicAuth",
                )

    def warnings(self) -> Iterator[Remark]:
        """Warn about TLS settings that are insecure or have no effect."""
        if self.insecure_skip_verify:
            yield Remark(
                at=("insecureSkipVerify",),
                message="certificates are not checked: anyone who can impersonate Prometheus can cause evictions",
                chosen=True,
            )
        if self.url.startswith("http://"):
            for key, given in (("caFile", self.ca_file), ("insecureSkipVerify", self.insecure_skip_verify)):
                if given:
                    yield Remark(at=(key,), message=f"has no effect: {self.url} is plain http")


class ResourceSignal(Section):
    """How one resource is measured. Every query is PromQL.

    A raw value becomes a resource score by `R = max(0, (raw - zero) / (full - zero))`: 0 idle, 1 saturated.
    """

    node: Query | None = Field(
        default=None,
        description="The node's raw value, one series per node (for CPU, the share in use). Required with Prometheus. "
        "Default none: metrics-server needs no queries and reports usage as a share of allocatable.",
        examples=['1 - avg by (node, instance) (rate(node_cpu_seconds_total{mode="idle"}[$rateWindow]))'],
    )
    node_per: Literal["allocatable"] | None = Field(
        default=None,
        description="`allocatable` divides the result of `node` by the node's allocatable amount. Default none.",
    )
    available: Query | None = Field(
        default=None,
        description="With `nodePer: allocatable`, what the whole machine has left. The raw value is then at least "
        "`1 - available / allocatable`. Default none.",
    )
    cache: Query | None = Field(
        default=None,
        description="For memory with `nodePer: allocatable`, the bytes of page cache in the pods' working set. The "
        "rule `memory` moves no pod off a node that is full only of this cache. Default none.",
    )
    pressure: Query | None = Field(
        default=None,
        description="The node's pressure (PSI `some`, 0 to 1), added to its score once that reaches `gate`. Meant for "
        "CPU; memory and IO pressure are scores by themselves. Default none.",
    )
    gate: Number = Field(
        default=0.7,
        ge=0,
        description="The score at which `pressure` starts to count. Default 0.7: on emptier nodes, pressure comes "
        "from the pods' own limits.",
    )
    pod: Query | None = Field(
        default=None,
        description="Each pod's usage, one series per pod; it ranks the pods of an overloaded node. Default none: "
        "no pod is evicted for this resource.",
    )
    pod_per: Literal["allocatable", "one"] = Field(
        default="one",
        description="How a pod's value becomes its score. `allocatable` divides cores or bytes by the node's "
        "allocatable CPU, memory or storage; `one` only applies `zero` and `full`. Default `one`.",
    )
    workload: Query | None = Field(
        default=None,
        description="Usage by namespace and workload, in the unit of requests. Its ratio to requests estimates the "
        "load of pods not yet sampled. Additive resources only. Default none: pods are assumed to use what they "
        "request.",
    )
    history: Query | None = Field(
        default=None,
        description="Like `workload`, but the mean per replica. It is sampled over the last day to predict usage. "
        "Default none: the present usage is expected to last.",
    )
    age: Query | None = Field(
        default=None,
        description="Seconds since the newest raw sample of `node` and `pressure`, one series per node. Default none: "
        "the values can score nodes, but never refuse one or evict a pod.",
    )
    pod_age: Query | None = Field(
        default=None,
        description="Seconds since the newest raw sample of `pod`, one series per pod. Default none: no pod is "
        "evicted for this resource.",
    )
    zero: Number = Field(
        default=0.0,
        description="The raw value without any contention. Default 0.",
    )
    full: Number = Field(
        default=1.0,
        description="The raw value at saturation; for a bandwidth, its measured peak. Default 1, which suits shares "
        "and PSI.",
    )
    rate_window: Seconds = Field(
        default=DEFAULT_RATE_WINDOW,
        description="The range of the rates in `node`, and the value of `$rateWindow`; pods bound more recently are "
        "only partly measured. Use 0s for gauges. Default 1m (four samples at 15 s); `$rateWindow` extends it for "
        "slower scrapes.",
    )
    additive: Flag = Field(
        default=False,
        description="Whether pods' values add up to the node's, as with cores or bandwidth. Only then can the load "
        "of a moved or new pod be predicted. Default false: pressures and ratios do not add up, and a wrong `true` "
        "overestimates room.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject `full` equal to `zero`: the score would divide by zero."""
        if self.full == self.zero:
            yield Remark(
                at=("full",),
                message=f"expected 'full' and 'zero' to differ, got {self.full:g} for both",
                about=(("full",), ("zero",)),
            )

    def warnings(self) -> Iterator[Remark]:
        """Warn about fields that have no effect."""
        if self.workload is not None and not self.additive:
            yield Remark(at=("workload",), message="has no effect: the resource is not additive")
        if self.history is not None and (self.workload is None or not self.additive):
            yield Remark(at=("history",), message="has no effect: it needs an additive resource with a workload query")
        if self.pressure is None and "gate" in self.model_fields_set and self.gate != _field_default("gate"):
            yield Remark(at=("gate",), message="has no effect: there is no pressure query")

    def queries(self) -> dict[str, str]:
        """Return the queries that are given and have an effect, by field name."""
        names = (name for name in QUERY_FIELDS if name != "cache" or self.node_per == "allocatable")
        return {name: query for name in names if (query := getattr(self, name)) is not None}


def window_text(window: float) -> str:
    """Format seconds as a PromQL range, which cannot have fractions."""
    return duration_text(window) if window % 1 == 0 else f"{max(1, round(window * 1000))}ms"


def _field_default(name: str) -> object:
    return ResourceSignal.model_fields[name].default


class Signals(Section):
    """Where metrics come from, how often they are read, and the resources that are measured."""

    source: Literal["prometheus", "kubelet", "metrics-server", "none"] = Field(
        default="prometheus",
        description="Where load is read: `prometheus` and `kubelet` give usage and pressure, `metrics-server` only "
        "usage. `none` measures nothing and ignores `resources`. Latencies always come from Prometheus. "
        "Default `prometheus`.",
    )
    prometheus: Prometheus = Field(default_factory=Prometheus, description="How to reach Prometheus.")
    kubelet: Kubelet = Field(default=Kubelet(), description="How to reach the kubelets.")
    step: Seconds = Field(
        default=15.0,
        gt=0,
        description="The time between evaluations and extender polls; averages and waits are measured in these steps. "
        "Scrapes may be less frequent. Default 15s, about the kubelet's collection interval.",
    )
    calm_step: Seconds = Field(
        default=0.0,
        le=120,
        description="How often Prometheus is asked about nodes that are far from every threshold, the use of workloads "
        "and objectives that are met; at most 2m. Rising pressure and memory are still noticed within a `step`. "
        "Any value above 0s also switches on three other things. "
        "Plans for pending pods are prepared on demand and retried ever more rarely. "
        "A node whose pods are refused again and again is left out of most cycles. "
        "Nodes take their turns at swaps in a shuffled order. "
        "Default 0s: everything is asked at every step.",
        examples=["1m"],
    )
    stale_after: Seconds = Field(
        default=60.0,
        gt=0,
        description="A value whose newest sample is older than this is stale and causes no refusal or eviction. A "
        "move that was decided longer ago is confirmed from its two nodes. Must be at least `step`. Default 1m, which "
        "tolerates three missed scrapes. With slower scrapes the default grows with `$rateWindow`, and with "
        "metrics-server to at least 90s, unless `pinned` lists it.",
    )
    pinned: tuple[Literal["staleAfter", "rateWindow", "descheduleAfter"], ...] = Field(
        default=(),
        description="Settings that are not adapted to the source's scrape interval. Unless listed here, a "
        "setting at its default value grows with `$rateWindow`, even if set explicitly. Other values never change. "
        "Default none.",
    )
    min_coverage: Share = Field(
        default=0.8,
        description="The share of nodes in scope that need fresh signals before any pod is evicted for load. Default "
        "80%.",
    )
    estimate_pressure: Flag = Field(
        default=False,
        description="Whether a node whose kubelet reports no pressure is judged by its use, with `source: kubelet`. "
        "Default false: such a node counts as unmeasured. The chart sets it before Kubernetes 1.34, and in the layout "
        "`webhook`.",
    )
    count_unmeasurable_nodes: Flag = Field(
        default=True,
        description="Whether Fargate, virtual-kubelet and Windows nodes without series count against `minCoverage`. "
        "They are neither source nor destination of a move. Default true: many of them stop evictions for load.",
    )
    node_label: tuple[SeriesLabel, ...] = Field(
        default=("node", "instance", "kubernetes_node"),
        min_length=1,
        description="Labels that may identify a series' node, tried in order; the value is a node name or address, "
        "with or without a port. Default: the kubelet's and node_exporter's.",
    )
    pod_label: tuple[SeriesLabel, ...] = Field(
        default=("pod",),
        min_length=1,
        description="Labels that may identify a series' pod, tried in order. Default: the kubelet's label.",
    )
    namespace_label: tuple[SeriesLabel, ...] = Field(
        default=("namespace",),
        min_length=1,
        description="Labels that may identify a series' namespace, tried in order. Default: the kubelet's.",
    )
    workload_label: tuple[SeriesLabel, ...] = Field(
        default=("workload", "deployment", "statefulset"),
        min_length=1,
        description="Labels that may identify a series' workload, tried in order. Default: the label that the presets "
        "use, then those of kube-state-metrics.",
    )
    resources: dict[Name, ResourceSignal] = Field(
        default_factory=dict,
        description="The resources to measure. You choose the names; cpu, memory and ephemeral-storage mean the "
        "Kubernetes resources. Default none: name a `preset` that suits your exporters.",
    )

    @field_validator("resources")
    @classmethod
    def _drop_without_source(cls, resources: dict[str, ResourceSignal], info: ValidationInfo) -> object:
        """Drop a preset's resources, so that `source: none` is the only change needed."""
        return {} if info.data.get("source") == "none" else resources

    def conflicts(self) -> Iterator[Remark]:
        """Reject resources that the source cannot measure, and a `staleAfter` shorter than `step`."""
        if self.stale_after < self.step:
            yield Remark(
                at=("staleAfter",),
                message=f"expected at least step ({duration_text(self.step)}), got {duration_text(self.stale_after)}: "
                "every value would be stale before the next arrives",
                about=(("staleAfter",), ("step",)),
            )
        for name, resource in self.resources.items():
            for remark in (_kept_conflicts if self.keeps_usage else _CONFLICTS[self.source])(name, resource):
                at: tuple[str, ...] = ("resources", name)
                yield remark.within(at)

    def warnings(self) -> Iterator[Remark]:
        """Warn about missing resources or queries, and about timings that do not suit `step`."""
        if self.source == "none":
            return
        if not self.resources:
            yield Remark(at=("resources",), message="empty: nothing is measured, so every node's buoyancy is unknown")
        if self.stale_after < 2 * self.step:
            problem = f"{duration_text(self.stale_after)} is less than two steps ({duration_text(self.step)} each)"
            yield Remark(at=("staleAfter",), message=f"{problem}: one late sample makes a value stale")
        if self.source != "prometheus":
            return
        if self.prometheus.timeout > self.step:
            problem = f"{duration_text(self.prometheus.timeout)} is longer than step ({duration_text(self.step)})"
            yield Remark(at=("prometheus", "timeout"), message=f"{problem}: a slow answer delays the next poll")
        for name, resource in self.resources.items():
            yield from (remark.within(("resources", name)) for remark in _missing_ages(resource))

    @property
    def placeholders(self) -> Mapping[str, str]:
        """Return the text that replaces each query placeholder, by placeholder name."""
        return {"selector": self.prometheus.selector or "", "rateWindow": window_text(DEFAULT_RATE_WINDOW)}

    def asked(self, query: str, *, window: float = DEFAULT_RATE_WINDOW) -> str:
        """Return a query with its placeholders expanded; `window` is the rate window."""
        return expand(
            apply_corrections(query), {**self.placeholders, "rateWindow": window_text(window or DEFAULT_RATE_WINDOW)}
        )

    def queries(self, resource: str) -> Mapping[str, str]:
        """Return a resource's expanded queries by field name; empty for an unknown resource."""
        signal = self.resources.get(resource)
        if signal is None:
            return {}
        return {name: self.asked(query, window=signal.rate_window) for name, query in signal.queries().items()}

    def is_survey_due(self, at: float, *, last: float) -> bool:
        """Return whether what was calm at `last` must be read again."""
        return not 0 <= at - last < self.calm_step - self.step / 2

    @property
    def keeps_usage(self) -> bool:
        """Whether a history is kept from metrics-server. The resources then name its figures, as in recommended-v2."""
        named = (signal.node == KEPT_RESOURCES.get(name, {}).get("node", "") for name, signal in self.resources.items())
        return self.source == "metrics-server" and any(named)

    @property
    def with_history(self) -> tuple[str, ...]:
        """The resources whose past usage by workload is read."""
        return tuple(
            name for name, signal in self.resources.items() if signal.additive and signal.workload and signal.history
        )

    def full_shares(self) -> dict[str, float]:
        """Return the share of allocatable at which a resource scores 1, for those whose score is not that share."""
        shares = {name: signal for name, signal in self.resources.items() if signal.node_per == "allocatable"}
        return {name: signal.full for name, signal in shares.items() if not signal.zero and signal.full != 1}

    @property
    def measures_pod_cpu(self) -> bool:
        """Whether the CPU usage of single pods is measured."""
        return self.source != "none" and "cpu" in self.resources and self.measure_pods("cpu")

    def measure_pods(self, resource: str) -> bool:
        """Return whether per-pod usage of a resource is measured; metrics-server needs no query for it."""
        return (self.source == "metrics-server" and not self.keeps_usage) or self.resources[resource].pod is not None


def _prometheus_conflicts(name: str, resource: ResourceSignal) -> Iterator[Remark]:
    if resource.node is None:
        yield Remark(at=("node",), message="missing: expected a PromQL query with one series per node")
    for key, per, instead in (("podPer", resource.pod_per, "use 'one'"), ("nodePer", resource.node_per, "remove this")):
        if per == "allocatable" and name not in _ALLOCATABLE:
            yield Remark(
                at=(key,),
                message=f"nodes have no allocatable {name!r}: {instead}; 'allocatable' works only for "
                f"{', '.join(_ALLOCATABLE)}",
            )
    if resource.available is not None and resource.node_per != "allocatable":
        yield Remark(at=("available",), message="requires `nodePer: allocatable`", about=(("available",), ("nodePer",)))


def _metrics_server_conflicts(name: str, resource: ResourceSignal) -> Iterator[Remark]:
    if name not in _METRICS_SERVER:
        yield Remark(at=(), message=f"metrics-server does not measure {name!r}, only {' and '.join(_METRICS_SERVER)}")
    for query in resource.queries():
        yield Remark(
            at=(ResourceSignal.model_fields[query].alias or query,),
            message="metrics-server does not support queries: remove this one, or set source: prometheus",
        )


def _kubelet_conflicts(name: str, resource: ResourceSignal) -> Iterator[Remark]:
    if name not in RESOURCES:
        yield Remark(at=(), message=f"the kubelet does not measure {name!r}, only {', '.join(RESOURCES)}")
        return
    yield from _figure_conflicts(resource, RESOURCES[name], source="kubelet")


def _kept_conflicts(name: str, resource: ResourceSignal) -> Iterator[Remark]:
    if name not in KEPT_RESOURCES:
        return _metrics_server_conflicts(name, resource)
    return _figure_conflicts(resource, KEPT_RESOURCES[name], source="metrics-server")


def _figure_conflicts(resource: ResourceSignal, figures: Mapping[str, object], *, source: str) -> Iterator[Remark]:
    for field in (*QUERY_FIELDS, "node_per", "pod_per"):
        info = ResourceSignal.model_fields[field]
        key = info.alias or field
        given = getattr(resource, field)
        expected = figures.get(key, info.default)
        dropped = given is None and field not in {"node", "node_per"}
        if given != expected and not dropped:
            wanted = "nothing" if expected is None else repr(expected)
            yield Remark(at=(key,), message=f"expected {wanted} with source: {source}, which runs no queries")


_CONFLICTS: Final = {
    "prometheus": _prometheus_conflicts,
    "kubelet": _kubelet_conflicts,
    "metrics-server": _metrics_server_conflicts,
}


def _missing_ages(resource: ResourceSignal) -> Iterator[Remark]:
    if resource.age is None:
        yield Remark(at=(), message="has no age query: it can score nodes, but never refuse one or evict a pod")
    if resource.pod is None:
        yield Remark(at=(), message="has no pod query: no pod is ever evicted for it")
    elif resource.pod_age is None:
        yield Remark(at=(), message="has no podAge query: no pod is ever evicted for it")


def samples_wanted(window: float, step: float) -> int:
    """Return the number of samples in an averaging window (`w` in the design).

    Both arguments are in seconds. With a single sample nothing is averaged, so the limit is a hard limit.
    """
    return max(1, round(window / step))
