"""Parts that the decoders share: errors, caching, times, quantities, selectors, volumes and scheduling constraints."""

from collections.abc import Callable, Iterable, Mapping
from datetime import UTC, datetime
from functools import lru_cache
from sys import intern
from typing import Any, Final, NamedTuple

import orjson

from policies.values.pods import (
    UNCONSTRAINED,
    Constraints,
    HostPort,
    PodTerm,
    Preferences,
    SpreadConstraint,
    Toleration,
)
from policies.values.resources import (
    CPU,
    NOTHING,
    LabelSelector,
    NodeSelectorTerm,
    Operator,
    Requirement,
    Resources,
    milli,
    whole,
)
from policies.values.volumes import Attachment

# Raised by fields of the wrong shape. Any other exception is a bug and must propagate.
_MALFORMED: Final = (KeyError, TypeError, ValueError, AttributeError, IndexError, OverflowError)
_EXPECTED: Final = {
    "Invalid isoformat string": "a time",
    "invalid literal for int() with base 10": "a whole number",
    "could not convert string to float": "a number",
}

_DECODE_CACHE_SIZE: Final = 4096  # enough, since the pods of a template are listed and created together

_MAX_INT64: Final = 2**63 - 1  # the API's own limit; keeps amounts within what arrays of integers can hold

_Raw = Mapping[str, Any]

_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"


class MalformedObject(Exception):  # noqa: N818  # it says what the object is
    """A Kubernetes object cannot be decoded; the message names it and says why."""


def decode_checked[T](decode: Callable[[Mapping[str, Any]], T], raw: object) -> T:
    """Decode an object, translating shape errors into one exception so that the caller can skip it.

    Raises:
        MalformedObject: it does not have the expected shape.
    """
    try:
        return decode(raw)  # type: ignore[arg-type]  # malformed input is expected here
    except _MALFORMED as problem:
        raise MalformedObject(f"{name_of(raw)}: {describe_fault(problem)}") from problem


def describe_fault(fault: BaseException) -> str:
    """Say what a decoder's exception means for the object, without Python's terms."""
    if isinstance(fault, KeyError):
        return f"the field {fault} is missing"
    if not isinstance(fault, ValueError):
        return "a field has the wrong type or size"
    beginning, _, value = str(fault).partition(": ")
    return f"expected {_EXPECTED[beginning]}, got {value}" if beginning in _EXPECTED else str(fault)


def name_of(raw: object) -> str:
    """Return `namespace/name` of a possibly malformed object, for messages."""
    metadata = raw.get("metadata") if isinstance(raw, dict) else None
    if not isinstance(metadata, dict):
        return "an object without metadata"
    return f"{metadata.get('namespace') or ''}/{metadata.get('name') or '?'}".lstrip("/")


class DecodeCache[T]:
    """A bounded cache of decoded parts of objects, cleared when full.

    Pods of one template have the same resources, constraints and labels. Sharing these values is what lets 150,000 pods
    fit in memory and decode quickly.

    The key is a hash of the raw part, which may be large or hold a secret. It has 64 bits, and a seed of its own in
    each process, so two parts that are cached together do not collide in practice.
    """

    def __init__(self, decode: Callable[..., T], *, limit: int = _DECODE_CACHE_SIZE) -> None:
        self._decode = decode
        self._limit = limit
        self._known: dict[int, T] = {}

    def of(self, *raw: object) -> T:
        """Decode part of an object, returning the same instance for equal inputs.

        Raises:
            Whatever the decoder raises; orjson's TypeError if the raw part is not JSON.
        """
        key = hash(orjson.dumps(raw))
        found = self._known.get(key)
        if found is None:
            found = self._decode(*raw)
            if len(self._known) >= self._limit:
                self._known.clear()
            self._known[key] = found
        return found


class ListDecoder[T]:
    """Decodes successive lists of one kind, reusing objects whose resource version has not changed."""

    def __init__(self, decode: Callable[[Mapping[str, Any]], T]) -> None:
        self._decode = decode
        self._known: dict[str, tuple[str, T]] = {}  # resource version and object, by UID

    def __call__(self, items: Iterable[Mapping[str, Any]]) -> tuple[list[T], list[MalformedObject]]:
        """Return the decoded objects, and an error for each malformed one. Thread-safe."""
        before = self._known
        known = dict[str, tuple[str, T]]()
        values = []
        errors = []
        for raw in items:
            try:
                metadata = raw["metadata"]
                uid = metadata["uid"]
                version = metadata["resourceVersion"]
                entry = before.get(uid)
            except _MALFORMED:
                uid = ""
                version = ""
                entry = None
            if entry is None or entry[0] != version or not version:
                try:
                    entry = version, decode_checked(self._decode, raw)
                except MalformedObject as error:
                    errors.append(error)
                    continue
            known[uid] = entry
            values.append(entry[1])
        self._known = known
        return values, errors


def _labels(raw: dict[str, str]) -> dict[str, str]:
    return {intern(key): intern(value) for key, value in raw.items()}


_LABELS: Final = DecodeCache(_labels)
_NO_LABELS: Final[dict[str, str]] = {}


def intern_or_none(text: str | None) -> str | None:
    return intern(text) if text else None


@lru_cache(maxsize=256)
def shared_seconds(seconds: float) -> float:
    """Return a duration that many objects have, such as a grace period, as one float that they share."""
    return float(seconds)


def labels_of(raw: dict[str, str] | None) -> dict[str, str]:
    """Return an object's labels as a shared mapping, which callers must not modify."""
    return _LABELS.of(raw) if raw else _NO_LABELS


@lru_cache(maxsize=256)  # a pod is often created, bound and started in one second, and then keeps one float for all
def unix_seconds(text: str) -> float:
    """Convert a timestamp such as `2026-03-01T12:00:00Z` to Unix seconds. Fractions of a second are allowed.

    Raises:
        TypeError, ValueError: it is not such a time.
    """
    moment = datetime.fromisoformat(text)
    if moment.tzinfo is None:
        moment = moment.replace(tzinfo=UTC)  # the API always writes Z; a time without a zone can only be meant as UTC
    return moment.timestamp()


def unix_seconds_or_none(text: str | None) -> float | None:
    """Convert a timestamp to Unix seconds, or return None if it is absent, null or empty."""
    return unix_seconds(text) if text else None


def rfc3339(seconds: float) -> str:
    """Write Unix seconds as the API's MicroTime, which Leases and Events carry."""
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


@lru_cache(maxsize=2**16)  # clusters repeat the same few thousand texts, and exact parsing costs 5 µs each
def amount(name: str, text: str | float) -> int:
    """Return a quantity in milli-cores (cpu) or whole base units (everything else), at most 2^63 - 1.

    Raises:
        QuantityError: it is not a quantity.
    """
    exact = milli(text) if name == CPU else whole(text)
    return max(-_MAX_INT64, min(_MAX_INT64, exact))


def resources(raw: Mapping[str, str] | None) -> Resources:
    """Decode a resource list such as `requests` or `allocatable`, omitting zero amounts.

    Raises:
        QuantityError: an amount is not a quantity.
    """
    if not raw:
        return NOTHING
    return Resources({name: exact for name, text in raw.items() if (exact := amount(name, text))})


def label_selector(raw: _Raw | None) -> LabelSelector | None:
    """Decode a label selector, or return None if it is absent.

    An absent selector matches nothing, whereas an empty one matches everything.
    """
    if raw is None:
        return None
    exact = tuple(
        Requirement(intern(key), Operator.IN, (intern(value),)) for key, value in (raw.get("matchLabels") or {}).items()
    )
    return LabelSelector(exact + _requirements(raw.get("matchExpressions")))


def node_terms(raw: _Raw | None) -> tuple[NodeSelectorTerm, ...] | None:
    """Decode the terms of a NodeSelector, or return None if it is absent.

    An absent selector matches every node, whereas one without terms matches no node.
    """
    if raw is None:
        return None
    return tuple(
        NodeSelectorTerm(_requirements(term.get("matchExpressions")), _requirements(term.get("matchFields")))
        for term in raw.get("nodeSelectorTerms") or ()
    )


def topology_terms(raw: list[_Raw] | None) -> tuple[NodeSelectorTerm, ...] | None:
    """Return a StorageClass's `allowedTopologies` as `In` terms, or None if it allows every node."""
    if not raw:
        return None
    return tuple(
        NodeSelectorTerm(
            tuple(
                Requirement(intern(expression["key"]), Operator.IN, tuple(map(intern, expression["values"])))
                for expression in term.get("matchLabelExpressions") or ()
            )
        )
        for term in raw
    )


def _requirements(raw: list[_Raw] | None) -> tuple[Requirement, ...]:
    return tuple(
        Requirement(
            intern(expression["key"]),
            Operator(expression["operator"]),
            tuple(map(intern, expression.get("values") or ())),
        )
        for expression in raw or ()
    )


class _Migrated(NamedTuple):
    provisioner: str  # what a StorageClass calls it
    driver: str
    identity: str  # the field of the volume source that identifies the disk


# In-tree volumes that are migrated to CSI, keyed by the volume source's field name. Lists only those whose number
# kube-scheduler 1.37 limits; other in-tree volumes count as having no driver.
IN_TREE_SOURCES: Final[Mapping[str, _Migrated]] = {
    "awsElasticBlockStore": _Migrated("kubernetes.io/aws-ebs", "ebs.csi.aws.com", "volumeID"),
    "gcePersistentDisk": _Migrated("kubernetes.io/gce-pd", "pd.csi.storage.gke.io", "pdName"),
    "azureDisk": _Migrated("kubernetes.io/azure-disk", "disk.csi.azure.com", "diskURI"),
    "cinder": _Migrated("kubernetes.io/cinder", "cinder.csi.openstack.org", "volumeID"),
    "portworxVolume": _Migrated("kubernetes.io/portworx-volume", "pxd.portworx.com", "volumeID"),
}
_DRIVERS: Final = {source.provisioner: source.driver for source in IN_TREE_SOURCES.values()}


def driver_of(provisioner: str | None) -> str | None:
    """Return the CSI driver for a StorageClass's provisioner, translating in-tree provisioner names."""
    return intern_or_none(_DRIVERS.get(provisioner, provisioner) if provisioner else None)


def disk_of(source: Mapping[str, Any]) -> Attachment | None:
    """Return the disk behind an attachable in-tree volume, or None for any other volume."""
    for member, migrated in IN_TREE_SOURCES.items():
        if member in source:
            return Attachment(migrated.driver, str(source[member][migrated.identity]))
    return None


def in_tree_source(disk: Attachment) -> dict[str, Any]:
    """Encode a disk as an in-tree volume source, or return {} if its driver has no in-tree equivalent."""
    return {
        name: {source.identity: disk.volume} for name, source in IN_TREE_SOURCES.items() if source.driver == disk.driver
    }


def pod_constraints(spec: _Raw, *, namespace: str, labels: Mapping[str, str]) -> Constraints:
    """Return the pod's scheduling constraints. Identical pods share the result."""
    affinity = spec.get("affinity")
    spread = spec.get("topologySpreadConstraints")
    return _CONSTRAINTS.of(
        spec.get("nodeSelector"),
        spec.get("tolerations"),
        [affinity, namespace if affinity else None],
        [spread, labels if spread and any("matchLabelKeys" in constraint for constraint in spread) else None],
        _host_ports(spec),
        _node_features(spec),
    )


def has_soft_spread(spec: _Raw) -> bool:
    """Return whether a pod spec has a soft (`ScheduleAnyway`) topology spread constraint."""
    spread = spec.get("topologySpreadConstraints")
    return spread is not None and any(constraint.get("whenUnsatisfiable") != "DoNotSchedule" for constraint in spread)


def repelling_constraints(spec: _Raw, *, namespace: str) -> Constraints:
    """Return only the constraints that exclude other pods: required anti-affinity and host ports."""
    anti = (spec.get("affinity") or {}).get("podAntiAffinity")
    ports = _host_ports(spec)
    terms = anti and anti.get(_REQUIRED)
    if not ports and not terms:
        return UNCONSTRAINED
    return _CONSTRAINTS.of(None, None, [{"podAntiAffinity": {_REQUIRED: terms}}, namespace], [None, None], ports, [])


def running_containers(spec: _Raw) -> list[_Raw]:
    running: list[_Raw] = spec["containers"]
    if init := spec.get("initContainers"):
        return [*running, *(container for container in init if container.get("restartPolicy") == "Always")]
    return running


def _host_ports(spec: _Raw) -> list[_Raw]:
    running = running_containers(spec)
    return [port for container in running for port in container.get("ports") or () if port.get("hostPort")]


def _node_features(spec: _Raw) -> list[str]:
    """List the node features that a pod spec requires, as kube-scheduler 1.37 infers them.

    See `nodedeclaredfeatures` in Kubernetes' component-helpers.

    Ephemeral containers are left out: a replacement has none.
    """
    found = set()
    if spec.get("hostNetwork") and spec.get("hostUsers") is False:
        found.add("UserNamespacesHostNetworkSupport")
    for container in (*spec["containers"], *(spec.get("initContainers") or ())):
        for rule in container.get("restartPolicyRules") or ():
            if rule.get("action") == "RestartAllContainers":
                found.add("RestartAllContainersOnContainerExits")
        for mount in container.get("volumeMounts") or ():
            if mount.get("bindMountOptions"):
                found.add("VolumeBindMountOptions")
    return sorted(found)


def _decode_constraints(
    node_selector: _Raw | None,
    tolerations: list[_Raw] | None,
    affinity_in: list[Any],
    spread_for: list[Any],
    ports: list[_Raw],
    features: list[str],
) -> Constraints:
    affinity = affinity_in[0] or {}
    namespace = affinity_in[1]
    return Constraints(
        node_selector=tuple((intern(key), intern(value)) for key, value in (node_selector or {}).items()),
        node_terms=node_terms((affinity.get("nodeAffinity") or {}).get(_REQUIRED)),
        tolerations=tuple(_toleration(toleration) for toleration in tolerations or ()),
        affinity=_pod_terms(affinity.get("podAffinity"), namespace),
        anti_affinity=_pod_terms(affinity.get("podAntiAffinity"), namespace),
        spread=tuple(
            _spread(constraint, spread_for[1] or {})
            for constraint in spread_for[0] or ()
            if constraint.get("whenUnsatisfiable") == "DoNotSchedule"
        ),
        host_ports=tuple(_host_port(port) for port in ports),
        node_features=tuple(features),
        preferences=_preferences(affinity, namespace, spread_for[0] or (), spread_for[1] or {}),
    )


def _preferences(
    affinity: _Raw, namespace: str, spread: Iterable[_Raw], labels: Mapping[str, str]
) -> Preferences | None:
    def preferred(kind: str) -> Iterable[_Raw]:
        return (affinity.get(kind) or {}).get(_PREFERRED) or ()

    nodes = tuple(
        (int(preferred_term["weight"]), term)
        for preferred_term in preferred("nodeAffinity")
        for term in node_terms({"nodeSelectorTerms": [preferred_term.get("preference") or {}]}) or ()
    )
    pods = tuple(
        (sign * int(preferred_term["weight"]), _pod_term(preferred_term["podAffinityTerm"], namespace))
        for kind, sign in (("podAffinity", 1), ("podAntiAffinity", -1))
        for preferred_term in preferred(kind)
    )
    soft = tuple(
        _spread(constraint, labels) for constraint in spread if constraint.get("whenUnsatisfiable") != "DoNotSchedule"
    )
    return Preferences(nodes=nodes, pods=pods, spread=soft) if nodes or pods or soft else None


def _toleration(raw: _Raw) -> Toleration:
    return Toleration(
        key=raw.get("key") or "",
        operator=raw.get("operator") or "Equal",
        value=raw.get("value") or "",
        effect=raw.get("effect") or "",
    )


def _pod_terms(raw: _Raw | None, namespace: str) -> tuple[PodTerm, ...]:
    return tuple(_pod_term(term, namespace) for term in (raw or {}).get(_REQUIRED) or ())


def _pod_term(raw: _Raw, namespace: str) -> PodTerm:
    named = raw.get("namespaces") or ()
    selected = raw.get("namespaceSelector")
    own = (namespace,) if not named and selected is None else ()
    return PodTerm(
        topology_key=raw["topologyKey"],
        selector=label_selector(raw.get("labelSelector")),
        namespaces=frozenset((*named, *own)),
        namespace_selector=label_selector(selected),
    )


def _spread(raw: _Raw, labels: Mapping[str, str]) -> SpreadConstraint:
    return SpreadConstraint(
        topology_key=raw["topologyKey"],
        max_skew=int(raw["maxSkew"]),
        selector=_narrowed(label_selector(raw.get("labelSelector")), raw.get("matchLabelKeys") or (), labels),
        min_domains=int(raw.get("minDomains") or 1),
        honour_affinity=raw.get("nodeAffinityPolicy") != "Ignore",
        honour_taints=raw.get("nodeTaintsPolicy") == "Honor",
    )


def _narrowed(selector: LabelSelector | None, keys: Any, labels: Mapping[str, str]) -> LabelSelector | None:  # noqa: ANN401
    """Extend a selector with the pod's own values for the labels in `matchLabelKeys`.

    Newer API servers add these requirements themselves, so any that the selector already has are skipped.
    """
    if selector is None:
        return None
    own = tuple(Requirement(key, Operator.IN, (labels[key],)) for key in keys if key in labels)
    added = tuple(requirement for requirement in own if requirement not in selector.requirements)
    return LabelSelector(selector.requirements + added)


def _host_port(raw: _Raw) -> HostPort:
    address = raw.get("hostIP")
    protocol = raw.get("protocol") or "TCP"
    port = int(raw["hostPort"])
    return HostPort(port, protocol, address) if address else HostPort(port, protocol)


_CONSTRAINTS: Final = DecodeCache(_decode_constraints)
