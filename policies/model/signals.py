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
DEFAULT_RATE_WINDOW: Final = 60.0  # seconds; the policy or a long scrape interval may override it
QUERY_FIELDS: Final = ("node", "available", "cache", "pressure", "pod", "workload", "history", "age", "pod_age")


class BasicAuth(Section):
    """HTTP basic authentication."""

    username: str = Field(
        description="The user name, if you use basic authentication.", examples=["bayplan"], min_length=1
    )
    # Policies are logged, so they never contain secrets.
    password_file: FilePath = Field(
        description="With it, a file that holds only the password.",
        examples=["/etc/bayplan/password"],
    )


class Prometheus(Section):
    """How Bayplan reaches Prometheus, or a compatible server such as Thanos. It reloads changed credentials."""

    url: Url = Field(
        default="http://prometheus.monitoring:9090", description="The http or https URL. `host:port` means http."
    )
    selector: Matchers | None = Field(
        default=None,
        description='Selects this cluster\'s series if the server holds several clusters, such as `cluster="prod-eu"`. '
        "No rule moves a pod while Bayplan finds a name in several clusters.",
        examples=['cluster="prod-eu"'],
    )
    timeout: Seconds = Field(
        default=5.0,  # a query ends before the next poll
        gt=0,
        description="The time for one query, with connecting and retries.",
    )
    bearer_token_file: FilePath | None = Field(default=None, description="A file with a bearer token.")
    ca_file: FilePath | None = Field(
        default=None, description="A PEM file with the CA certificates to trust, instead of the system's."
    )
    insecure_skip_verify: Flag = Field(
        default=False,
        description="Accepts any certificate. Anyone who can impersonate Prometheus can then cause evictions.",
    )
    basic_auth: BasicAuth | None = Field(default=None, description="HTTP basic authentication.")
    cloud_auth: Literal["aws", "google", "azure"] | None = Field(
        default=None,
        description="Signs queries to this cloud's managed Prometheus with the pod's workload identity, or with your "
        "own login.",
    )
    headers: dict[HeaderName, HeaderValue] = Field(
        default_factory=dict, description="Headers for every query, such as `X-Scope-OrgID`. Do not put secrets here."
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
    """How one resource is measured. Change this only for other exporters.

    Bayplan turns a raw value into a load by `max(0, (raw - zero) / (full - zero))`: 0 is idle, and 1 is saturated.
    """

    node: Query | None = Field(
        default=None,
        description="The raw value, one series for each node. Required with Prometheus.",
        examples=['1 - avg by (node, instance) (rate(node_cpu_seconds_total{mode="idle"}[$rateWindow]))'],
    )
    node_per: Literal["allocatable"] | None = Field(
        default=None, description="Divides `node` by the node's allocatable amount."
    )
    available: Query | None = Field(
        default=None,
        description="With `nodePer`, what the whole machine has left. The raw value is then at least `1 - available / "
        "allocatable`.",
    )
    cache: Query | None = Field(
        default=None,
        description="With `nodePer`, the bytes of page cache to take off the pods' working set. Without this query, "
        "only a rising working set moves a pod.",
    )
    pressure: Query | None = Field(
        default=None, description="The node's CPU pressure (PSI `some`, 0 to 1), which Bayplan adds to the load."
    )
    gate: Number = Field(
        default=0.7,  # on emptier nodes, pressure comes from the pods' own limits
        ge=0,
        description="The load from which `pressure` is added.",
    )
    pod: Query | None = Field(
        default=None, description="The usage, one series for each pod. Without it, no pod moves for this resource."
    )
    pod_per: Literal["allocatable", "one"] = Field(
        default="one",
        description="`allocatable` divides `pod` by the node's allocatable amount. `one` takes it as it is.",
    )
    workload: Query | None = Field(
        default=None,
        description="The usage by namespace and workload, in the unit of requests. It predicts the load of new pods "
        "of an `additive` resource. Without it, Bayplan uses their requests. If no pod can request the resource, its "
        "unit is that of `full`.",
    )
    history: Query | None = Field(
        default=None,
        description="Like `workload`, but the mean of the replicas. Bayplan reads its last day to predict peaks.",
    )
    age: Query | None = Field(
        default=None,
        description="Seconds since the newest sample of `node` and `pressure`. Without it, the resource only ranks "
        "nodes.",
    )
    pod_age: Query | None = Field(
        default=None,
        description="Seconds since the newest sample of `pod`. Without it, no pod moves for this resource.",
    )
    zero: Number = Field(default=0.0, description="The raw value of an idle node.")
    full: Number = Field(
        default=1.0,
        description="The raw value of a saturated node. Pressure cannot exceed 1, so lower this for `io` if pods "
        "should move for disk pressure.",
    )
    rate_window: Seconds = Field(
        default=DEFAULT_RATE_WINDOW,  # four samples at 15 s; pods bound more recently are only partly measured
        description="The range of the rates in the queries, `$rateWindow`. Use `0s` for gauges.",
    )
    additive: Flag = Field(
        default=False,  # pressures and ratios do not add up, and a wrong `true` overestimates free capacity
        description="Says that the pods' values add up to the node's, as cores do. Only then can Bayplan predict the "
        "load after a move.",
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
        if self.pressure is None and self.gate != ResourceSignal.model_fields["gate"].default:
            yield Remark(at=("gate",), message="has no effect: there is no pressure query")

    def queries(self) -> dict[str, str]:
        """Return the queries that are given and have an effect, by field name."""
        names = (name for name in QUERY_FIELDS if name != "cache" or self.node_per == "allocatable")
        return {name: query for name in names if (query := getattr(self, name)) is not None}


def window_text(window: float) -> str:
    """Format seconds as a PromQL range, which cannot have fractions."""
    return duration_text(window) if window % 1 == 0 else f"{max(1, round(window * 1000))}ms"


class Signals(Section):
    """Where Bayplan reads its metrics, and how often."""

    source: Literal["prometheus", "kubelet", "metrics-server", "none"] = Field(
        default="prometheus",
        description="Where load comes from. Changing it replaces the preset's `resources` with suitable ones. "
        "Latencies always come from Prometheus.",
    )
    prometheus: Prometheus = Field(default_factory=Prometheus, description="How to reach Prometheus.")
    kubelet: Kubelet = Field(default=Kubelet(), description="How to reach the kubelets.")
    step: Seconds = Field(
        default=15.0,  # about the kubelet's collection interval
        gt=0,
        description="How often Bayplan reads metrics and looks for pods to move. Your scrape interval may be longer.",
    )
    # Above 0, plans for pending pods are prepared on demand, and nodes take their turns at relief in a shuffled order.
    calm_step: Seconds = Field(
        default=60.0,
        le=120,
        description="How often Bayplan queries what is far from every threshold, such as calm nodes; at most `2m`. "
        "Above `0s`, it also retries blocked moves and plans less and less often.",
        examples=["1m"],
    )
    stale_after: Seconds = Field(
        default=60.0,  # three missed scrapes. It grows with `$rateWindow`, and with metrics-server to at least 90s.
        gt=0,
        description="Bayplan neither evicts a pod nor filters out a node because of a sample that is older than this. "
        "At least `step`.",
    )
    pinned: tuple[Literal["staleAfter", "rateWindow", "descheduleAfter"], ...] = Field(
        default=(),
        description="Bayplan raises these three settings when scrapes are slow, as long as they have their built-in "
        "value. List one here to prevent that.",
    )
    min_coverage: Share = Field(
        default=0.8, description="Bayplan moves no pod for load unless this share of the nodes has fresh metrics."
    )
    node_label: tuple[SeriesLabel, ...] = Field(
        default=("node", "instance", "kubernetes_node"),
        min_length=1,
        description="The labels that may name the node of a series, tried in order. The value is a name or an "
        "address, with or without a port.",
    )
    pod_label: tuple[SeriesLabel, ...] = Field(
        default=("pod",), min_length=1, description="The labels that may name the pod of a series."
    )
    namespace_label: tuple[SeriesLabel, ...] = Field(
        default=("namespace",), min_length=1, description="The labels that may name the namespace of a series."
    )
    workload_label: tuple[SeriesLabel, ...] = Field(
        default=("workload", "deployment", "statefulset"),  # the presets' label, then those of kube-state-metrics
        min_length=1,
        description="The labels that may name the workload of a series.",
    )
    resources: dict[Name, ResourceSignal] = Field(
        default_factory=dict,
        description="The resources to measure. `cpu`, `memory` and `ephemeral-storage` mean the Kubernetes resources; "
        "you choose any other name.",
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
            for remark in _CONFLICTS[self.source](name, resource):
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
        return self.source != "none" and "cpu" in self.resources and self.measure_pods("cpu")

    def measure_pods(self, resource: str) -> bool:
        return self.resources[resource].pod is not None or self.is_plain_usage(resource)

    def is_plain_usage(self, resource: str) -> bool:
        """Return whether a resource is read as `kubectl top` shows it: it names none of metrics-server's figures."""
        return self.source == "metrics-server" and not self.resources[resource].queries()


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
    if name not in KEPT_RESOURCES:
        yield Remark(at=(), message=f"metrics-server does not measure {name!r}, only {' and '.join(KEPT_RESOURCES)}")
    elif resource.queries():
        yield from _figure_conflicts(resource, KEPT_RESOURCES[name], source="metrics-server")


def _kubelet_conflicts(name: str, resource: ResourceSignal) -> Iterator[Remark]:
    if name not in RESOURCES:
        yield Remark(at=(), message=f"the kubelet does not measure {name!r}, only {', '.join(RESOURCES)}")
        return
    yield from _figure_conflicts(resource, RESOURCES[name], source="kubelet")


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
