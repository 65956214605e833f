"""Decode a controller's pod template, with the defaults that the API server gives to pods but not to templates."""

from collections.abc import Mapping
from typing import Any, Final

from policies.values.pods import DEFAULT_SCHEDULER
from policies.values.resources import ContainerRequests, LabelSelector, RequestParts
from policies.values.templates import PodTemplate
from sources.kube.decode_fields import DecodeCache, intern_or_none, intern_text, labels_of, resources
from sources.kube.decode_pods import has_soft_spread, pod_constraints

_Raw = Mapping[str, Any]
_EMPTY: Final[_Raw] = {}
_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"
_LABEL_KEYS: Final = (("matchLabelKeys", "In"), ("mismatchLabelKeys", "NotIn"))


def decode_template(
    controller: _Raw, *, selector: LabelSelector | None, edited: bool = False, added_labels: Mapping[str, str] = _EMPTY
) -> PodTemplate | None:
    """Decode a controller's pod template, or return None if it has none.

    `added_labels` are merged into the template's labels.

    Raises:
        KeyError, TypeError, ValueError, AttributeError: the object is malformed.
    """
    metadata, template = controller["metadata"], (controller.get("spec") or _EMPTY).get("template") or _EMPTY
    spec = template.get("spec")
    if not spec or not spec.get("containers"):
        return None
    labels = labels_of({**((template.get("metadata") or _EMPTY).get("labels") or _EMPTY), **added_labels})
    claims = (one.get("persistentVolumeClaim") for one in spec.get("volumes") or ())
    return PodTemplate(
        controller_uid=metadata["uid"],
        selector=selector,
        edited=edited,
        labels=labels,
        node=intern_or_none(spec.get("nodeName")),
        scheduler_name=intern_text(spec.get("schedulerName") or DEFAULT_SCHEDULER),
        request_parts=_PARTS.of(
            [*map(_container, spec.get("initContainers") or ())],
            [*map(_container, spec["containers"])],
            [(spec.get("resources") or _EMPTY).get(name) for name in ("requests", "limits")],
            spec.get("overhead"),
        ),
        constraints=pod_constraints(_as_in_pod(spec, labels), namespace=metadata["namespace"], labels=labels),
        soft_spread=has_soft_spread(spec),
        claims=tuple(claim["claimName"] for claim in claims if claim),
        probed=bool(spec.get("readinessGates")) or any(map(_has_probe, spec["containers"])),
    )


def _has_probe(container: _Raw) -> bool:
    return container.get("readinessProbe") is not None


def _container(raw: _Raw) -> list[Any]:
    """Return name, requests and restart policy. A missing request defaults to the limit."""
    given = raw.get("resources") or _EMPTY
    requests = {**(given.get("limits") or _EMPTY), **(given.get("requests") or _EMPTY)}
    return [raw.get("name") or "", requests, raw.get("restartPolicy")]


def _request_parts(init: list[Any], containers: list[Any], whole: list[Any], overhead: _Raw | None) -> RequestParts:
    requests, limits = whole
    # A pod-level request defaults to the limit unless the containers request that resource (always for huge pages).
    named = {name for _, given, _ in (*init, *containers) for name in given if not name.startswith("hugepages-")}
    defaults = {name: amount for name, amount in (limits or _EMPTY).items() if name not in named}
    return RequestParts(
        containers=(
            *(ContainerRequests(name, resources(given), ends=restart != "Always") for name, given, restart in init),
            *(ContainerRequests(name, resources(given)) for name, given, _ in containers),
        ),
        pod_level=resources({**defaults, **(requests or _EMPTY)}),
        overhead=resources(overhead),
    )


_PARTS: Final = DecodeCache(_request_parts)


def _as_in_pod(spec: _Raw, labels: Mapping[str, str]) -> _Raw:
    """Return a spec with the host ports and affinity selectors that the API server fills in when it creates a pod."""
    if spec.get("hostNetwork"):
        lists = {name: [*map(_on_host_network, spec.get(name) or ())] for name in ("containers", "initContainers")}
        spec = {**spec, **lists}
    for name in ("podAffinity", "podAntiAffinity"):
        affinity = spec.get("affinity") or _EMPTY
        if terms := affinity.get(name):
            required = [_narrowed(term, labels) for term in terms.get(_REQUIRED) or ()]
            preferred = [
                {**one, "podAffinityTerm": _narrowed(one["podAffinityTerm"], labels)}
                for one in terms.get(_PREFERRED) or ()
            ]
            spec = {**spec, "affinity": {**affinity, name: {_REQUIRED: required, _PREFERRED: preferred}}}
    return spec


def _on_host_network(container: _Raw) -> _Raw:
    ports = container.get("ports") or ()
    return {**container, "ports": [{**one, "hostPort": one.get("hostPort") or one["containerPort"]} for one in ports]}


def _narrowed(term: _Raw, labels: Mapping[str, str]) -> _Raw:
    selector = term.get("labelSelector")
    own = [
        {"key": key, "operator": operator, "values": [labels[key]]}
        for field, operator in _LABEL_KEYS
        for key in term.get(field) or ()
        if key in labels
    ]
    if selector is None or not own:
        return term
    return {
        **term,
        "labelSelector": {**selector, "matchExpressions": [*(selector.get("matchExpressions") or ()), *own]},
    }
