"""Anonymise a snapshot without changing the decisions made from it.

Every name is replaced by a salted hash, so equal names stay equal: a selector still matches its label, and an affinity
term its node. A different salt gives different hashes. Well-known Kubernetes names, numbers and trailing ordinals are
kept.

Free text and annotations that no check reads are dropped. An eviction keeps its numbers and the name of a built-in
rule, because the safety checks read them.
"""

import hashlib
import re
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import Any, Final

from policies.drains.notices import VANISHING_SIGNS
from policies.model.eviction import EmptyDirs
from policies.model.loading import load_preset
from policies.model.objectives import parse_objective
from policies.model.presets import DEFAULT_PRESET
from policies.model.rules.catalog import RULE_TYPES
from policies.model.rules.load import BUOYANCY, SOFT_SLO
from policies.plans.purposes.registry import PURPOSES
from policies.rules.objectives.backoff import service_keys
from policies.scope import KIND_MARKS, workload_of
from policies.values.cluster import CLOSED_TAINT, SCALE
from policies.values.control_plane import ROLE_LABELS, ROLE_MARKS, ROLES
from policies.values.data_stores import DATA_STORES
from policies.values.drains import mark_of
from policies.values.enrolment import ENROLL, ENROLLED
from policies.values.evictions import REQUEST_PREFIX
from policies.values.gateways import GATEWAYS
from policies.values.handover import NODE_POOL, OWN_LABEL
from policies.values.health import STANDARD_CONDITIONS
from policies.values.node_groups import GROUP_SIGNS, NO_CLOUD
from policies.values.node_sizes import ACCELERATOR_LABELS, is_accelerator
from policies.values.pods import (
    CHECKPOINTS,
    FLOATING_TAGS,
    GATED,
    INDEX_FAILURES,
    LATENCY,
    MOVE_FOR_LOAD,
    POD_GROUP_KINDS,
    SAFE_VOLUMES,
    SCALE_DOWN_DISABLED,
    VETOES,
    duration,
    volume_names,
)
from policies.values.resources import COUNTED, RequestParts
from policies.values.state_signs import SIGNS
from policies.values.steering import STEERED_TO
from policies.values.surges import SURGE
from policies.values.taints import DRAIN_PREFIXES, DRAIN_TAINTS, TEMPORARY_NAMES, TEMPORARY_PREFIXES
from policies.values.volumes import ATTACHMENTS, FAILURE_DOMAINS
from policies.values.work_signs import WORK_SIGNS
from policies.values.workload_kinds import BARE_POD, KINDS
from sources.snapshots.snapshot import ADAPTER, Snapshot, document, snapshot_of

# Fields whose values are constants of Kubernetes or Bayplan, never names.
_VERBATIM: Final = frozenset(
    {"phase", "operator", "effect", "protocol", "state", "landing", "confidence", "contested", "access_modes"}
    | {"node_features", "declared_features", "cause", "status", "role", "verdict", "on_eviction"}
)
_KINDS: Final = frozenset({*KINDS, BARE_POD, *POD_GROUP_KINDS})
_FOR_SERVICE: Final = "forService"
_NAMING_FIGURES: Final = frozenset({"forRule", "sufferer"})
_PROSE: Final = frozenset(
    {
        "reason",
        "answer",
        "rollout",
        "writer",
        "policy_hash",
        "failure",
        "message",
        "postscript",
        "problem",
        "device_problem",
        "objective",
        "worst",
    }
)
_RULES: Final = frozenset({*RULE_TYPES, BUOYANCY, SOFT_SLO, *(purpose.name for purpose in PURPOSES)})
_CONSTANTS: Final = {
    "kind": _KINDS,
    "rule": _RULES,
    "data_store": DATA_STORES,
    "state_sign": SIGNS | WORK_SIGNS,  # older snapshots have both in one field
    "floating_tag": FLOATING_TAGS,
    "work_sign": WORK_SIGNS,
    "gateway": GATEWAYS,
}
_RESOURCES: Final = frozenset({"cpu", "memory", "pods", "ephemeral-storage"})
_WORDS: Final = frozenset(
    {
        "",
        "true",
        "false",
        "metadata.name",
        "bayplan-scheduler",
        "default-scheduler",
        "gke.io/optimize-utilization-scheduler",
        "default",
        "kube-system",
        "kube-public",
        "kube-node-lease",
        "bayplan-system",
        "monitoring",
        "system-cluster-critical",
        "system-node-critical",
        "0.0.0.0",  # noqa: S104  # a host port's word for "all addresses"
        "::",
        "kubernetes.io/hostname",
        "kubernetes.io/os",
        "kubernetes.io/arch",
        "topology.kubernetes.io/zone",
        "topology.kubernetes.io/region",
        "kubernetes.io/metadata.name",
        "node.kubernetes.io/instance-type",
        "node.kubernetes.io/not-ready",
        "node.kubernetes.io/unreachable",
        "node.kubernetes.io/unschedulable",
        *(kind.hash_label for kind in KINDS.values() if kind.hash_label),
        "controller-revision-hash",
        "statefulset.kubernetes.io/pod-name",
        "apps.kubernetes.io/pod-index",
        ENROLL,
        ENROLLED,
        LATENCY,
        STEERED_TO,
        *KIND_MARKS,
        *ACCELERATOR_LABELS,
        *FAILURE_DOMAINS,
        *OWN_LABEL,
        NODE_POOL,
        *(sign.removesuffix("/") for sign in GROUP_SIGNS),
        *NO_CLOUD,
        CLOSED_TAINT.key,
        *DRAIN_TAINTS,
        *DRAIN_PREFIXES,
        *VANISHING_SIGNS,
        *TEMPORARY_PREFIXES,
        *TEMPORARY_NAMES,
        *VETOES,
        *STANDARD_CONDITIONS,
        SURGE,
        CHECKPOINTS,
        INDEX_FAILURES,
        MOVE_FOR_LOAD,
        SCALE_DOWN_DISABLED,
        *ROLE_MARKS,
        *ROLE_LABELS,
        *ROLES,
    }
)
_BELOW: Final = {
    "labels": "labels",
    "namespace_labels": "labels",
    "namespace_annotations": "annotations",
    "workload_of": "ref",
    "attachable": "attachable",
    "services": "service",
    "kinds": "kind",
    "suspects": "time",
    "autoscaler_waits": "cause",
    "slow_since": "time",
    "slow_for_one": "time",
}
_NUMBER: Final = re.compile(r"[+-]?\d+")
_ORDINAL: Final = re.compile(r"(.+)(-\d{1,4})")
_READING: Final = re.compile(r"(p[\d.]+|CPU pressure) [\d.,]+( ms|%) against [\d.,]+%?")  # others name an objective
_PARTS: Final = re.compile(r"([/+])")


def mask(snapshot: Snapshot, *, salt: str, ignored: Collection[str] = ()) -> Snapshot:
    """Return a copy of the snapshot with every name masked.

    Requests for `ignored` resources are dropped, since no policy could name them once they are masked.
    """
    pods = {
        uid: replace(
            pod,
            requests=pod.requests.without(ignored),
            request_parts=_without(pod.request_parts, ignored),
        )
        for uid, pod in snapshot.cluster.pods.items()
    }
    templates = {
        uid: replace(template, request_parts=_without(template.request_parts, ignored))
        for uid, template in snapshot.cluster.templates.items()
    }
    snapshot = replace(snapshot, cluster=replace(snapshot.cluster, pods=pods, templates=templates))
    plain = ADAPTER.dump_python(document(snapshot), mode="json")
    owned = ((pod.owner.name, workload_of(pod).partition("/")[2]) for pod in pods.values() if pod.owner)
    served = any(record.for_services for record in snapshot.records)
    workloads = {workload_of(pod) for pod in pods.values() if served}
    masker = _Mask(salt, {owner: workload for owner, workload in owned if owner != workload}, workloads)
    masked = {key: masker.value(value, member=key) for key, value in plain.items() if key != "kind"}
    return snapshot_of(ADAPTER.validate_python({"kind": "Snapshot", **masked}))


def _without(parts: RequestParts, ignored: Collection[str]) -> RequestParts:
    if not ignored:
        return parts
    containers = tuple(
        replace(container, requests=container.requests.without(ignored)) for container in parts.containers
    )
    return replace(parts, containers=containers, overhead=parts.overhead.without(ignored))


def _prose(text: str, member: str) -> str:
    """Drop free text, but keep a latency or a one-line objective, which are only numbers."""
    if member == "objective":
        with suppress(ValueError):
            return str(parse_objective(text))
    return text if not text or (member == "worst" and _READING.fullmatch(text)) else "masked"


def gate_only(unscheduled: str) -> str:
    """Return as much of `Pod.unscheduled` as decisions read: whether it speaks of scheduling gates."""
    return f"{GATED}: " if unscheduled.startswith(GATED) else ""


def name_masker(salt: str) -> Callable[[str], str]:
    """Return a function that masks one name, or `namespace/name`, as `mask` does with this salt."""
    return _Mask(salt).text


@cache
def _scratch_space() -> EmptyDirs:
    """Return the emptyDir names and paths that the preset recommended-v2 treats as scratch space.

    They are left unmasked so that a policy still matches them.
    """
    return load_preset(DEFAULT_PRESET).policy.eviction.discard_empty_dirs


@cache
def _scratch_names() -> frozenset[str]:
    return frozenset(name for match in _scratch_space().matching for name in match.names)


@cache
def _scratch_segments() -> frozenset[str]:
    return frozenset(part for match in _scratch_space().matching for path in match.paths for part in path.split("/"))


class _Mask:
    def __init__(
        self, salt: str, deployments: Mapping[str, str] | None = None, workloads: Collection[str] = ()
    ) -> None:
        self._services = {key: name for name in workloads for key in service_keys(name)}
        self._salt = salt.encode()
        self._deployments = deployments or {}  # by ReplicaSet
        self._known: dict[str, str] = {}

    def value(self, value: Any, *, member: str) -> Any:  # noqa: ANN401  # any part of a JSON document
        """Mask a JSON value from the field named `member`."""
        if isinstance(value, str):
            return self._text_of(value, member)
        if isinstance(value, list):
            return [self.value(element, member=member) for element in value]
        if isinstance(value, dict):
            return self._object(value, member)
        return value

    def _object(self, value: Mapping[str, Any], member: str) -> dict[str, Any]:
        match member:
            case "annotations":
                return {key: self._annotation(key, text) for key, text in value.items() if key in _WORDS}
            case "amounts":
                return {self.resource(key): amount for key, amount in value.items()}
            case "scores" | "assumed" | "evidence" | "before" | "after":
                return {self._figure(key): figure for key, figure in value.items()}
            case "absent" | "unreadable":
                return {self.text(key) if key.endswith(SCALE) else key: "masked" for key in value}
            case "use" | "deviations":
                return {key: {self.text(uid): use for uid, use in pods.items()} for key, pods in value.items()}
        return self._members(value, member)

    def _figure(self, key: str) -> str:
        """Mask the name of a number. Most are our own words, or resources of the policy."""
        kind, _, name = key.partition(".")
        if kind in _NAMING_FIGURES:
            return f"{kind}.{self.text(name)}"
        if kind == _FOR_SERVICE:  # its digests have no salt, so a guessed name could be confirmed
            (masked,) = service_keys(self.text(self._services.get(name, name.replace(".", "/"))))
            return f"{kind}.{masked}"
        requested = key.removeprefix(REQUEST_PREFIX)
        return key if requested == key else REQUEST_PREFIX + self.resource(requested)

    def _annotation(self, key: str, value: str) -> str:
        """Mask an annotation's value, keeping values that safety checks interpret.

        Free text becomes an empty string. An annotation that protected the pod still does so with an empty value.
        """
        if key in {STEERED_TO, INDEX_FAILURES}:
            return self.text(value)
        if key == LATENCY:
            with suppress(ValueError):
                return str(parse_objective(value))
        if key == SAFE_VOLUMES:
            return ",".join(map(self.text, volume_names(value)))
        return value if value in {"true", "false"} or duration(value) else ""

    def _members(self, value: Mapping[str, Any], member: str) -> dict[str, Any]:
        named = member in _BELOW  # such an object has names for keys
        return {
            self.text(key) if named else key: self.value(inner, member=_BELOW.get(member, key))
            for key, inner in value.items()
        }

    def _text_of(self, value: str, member: str) -> str:
        if member in _VERBATIM or value in _CONSTANTS.get(member, ()):
            return value
        if member == "unscheduled" and (gate := gate_only(value)):
            return gate
        if member == "mounts":
            return "/".join(part if part in _scratch_segments() else self._token(part) for part in value.split("/"))
        if member in {"dra_resources", "move"}:
            return self._move(value) if member == "move" else self.resource(value)
        if member in _PROSE:
            return _prose(value, member)
        return self.text(value)

    def _move(self, mark: str) -> str:
        """Mask a detached pod's mark. That of a held eviction still names its pod."""
        namespace = mark.partition("/")[0]
        uid = mark.removeprefix(mark_of("", namespace=namespace))
        return self.text(mark) if uid == mark else mark_of(self.text(uid), namespace=self.text(namespace))

    def resource(self, name: str) -> str:
        """Mask a resource name. Standard names are kept, and what marks an attach limit or an accelerator."""
        if name in _RESOURCES or name.startswith("hugepages-"):
            return name
        if name.startswith(COUNTED):
            return COUNTED + self._token(name)
        if name.startswith(ATTACHMENTS):
            return f"{ATTACHMENTS}{self.text(name.removeprefix(ATTACHMENTS))}"
        return f"masked.invalid/{self._token(name)}{'-gpu' if is_accelerator(name) else ''}"

    def text(self, text: str) -> str:
        """Mask a string part by part, so that composite keys such as `namespace/name` still match their parts."""
        if text in _WORDS or _NUMBER.fullmatch(text):
            return text
        workload, _, kind = text.rpartition("/")
        if kind in _KINDS and "/" in workload:  # as in `shop/web/Job`
            return f"{self.text(workload)}/{kind}"
        return "".join(part if _PARTS.fullmatch(part) else self._name(part) for part in _PARTS.split(text))

    def _name(self, part: str) -> str:
        if deployment := self._deployments.get(part):  # its use is measured under this part of the name
            return f"{self._name(deployment)}-{self._name(part[len(deployment) + 1 :])}"
        numbered = _ORDINAL.fullmatch(part)
        if part in _WORDS or part in _scratch_names() or _NUMBER.fullmatch(part):
            return part
        return f"{self._token(numbered[1])}{numbered[2]}" if numbered else self._token(part)

    def _token(self, text: str) -> str:
        """Return a string's masked form, a short hash that is valid as a Kubernetes object name."""
        if text not in self._known:
            digest = hashlib.blake2b(text.encode(), key=self._salt[:64], digest_size=8).hexdigest()
            self._known[text] = f"m{digest}"
        return self._known[text]
