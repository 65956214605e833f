"""Describes what keeps Bayplan's pods from a Prometheus, and finds the NetworkPolicies that do."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from bayplan.gathering.surroundings import namespace_labels
from sources.kube.api import KubeApi
from sources.kube.decode.fields import label_selector
from sources.kube.listing import list_raw
from sources.prometheus.service import Backend, PrometheusService
from sources.snapshots.kubectl import Raw

REMEDY_NAME: Final = "bayplan-reads-prometheus"
_OWN_POD_LABELS: Final = {"app.kubernetes.io/name": "bayplan"}


@dataclass(frozen=True, slots=True, kw_only=True)
class Barrier:
    """Why Bayplan's pods cannot query a Prometheus, and the `remedy` in words. Applying the `objects` does that."""

    cause: str
    remedy: str
    objects: Sequence[Raw] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Target:
    """The Service of a Prometheus, and one of its pods."""

    service: PrometheusService
    backend: Backend

    @property
    def pod_selector(self) -> Raw:
        return {"matchLabels": (self.service.spec or {}).get("selector")}

    def new_object(self, api_version: str, kind: str, spec: Raw, *, name: str = REMEDY_NAME) -> Raw:
        """Return an object in the namespace of the Prometheus."""
        metadata = {"name": name, "namespace": self.service.namespace}
        return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec}


def selects(selector: Mapping[str, Any] | None, labels: Mapping[str, str]) -> bool:
    """Return whether a label selector matches. An absent one matches everything."""
    decoded = label_selector(selector)
    return decoded is None or decoded.matches(labels)


def ingress_rules(api: KubeApi, target: Target) -> dict[str, list[Raw]]:
    """Return the rules of each NetworkPolicy that restricts connections to the pod, by the policy's name."""
    listed = list_raw(api, f"/apis/networking.k8s.io/v1/namespaces/{target.service.namespace}/networkpolicies").items
    return {
        raw["metadata"]["name"]: raw["spec"].get("ingress") or []
        for raw in listed
        if "Ingress" in raw["spec"].get("policyTypes", ["Ingress"])
        and selects(raw["spec"].get("podSelector"), target.backend.labels)
    }


def network_policy_barrier(
    api: KubeApi, target: Target, policies: Mapping[str, Sequence[Raw]], *, namespace: str
) -> Barrier | None:
    """Return a barrier if the `policies` keep out the descheduler in `namespace`, which every layout has."""
    if admits_component(api, target, policies, namespace=namespace, component="descheduler"):
        return None
    port = target.backend.port
    bayplan = {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
        "podSelector": {"matchLabels": _OWN_POD_LABELS},
    }
    spec = {"podSelector": target.pod_selector, "ingress": [{"from": [bayplan], "ports": [{"port": port}]}]}
    return Barrier(
        cause=f"the NetworkPolicy {target.service.namespace}/{min(policies)} keeps Bayplan from Prometheus",
        remedy=f"admit Bayplan's pods in {namespace} to port {port}",
        objects=[target.new_object("networking.k8s.io/v1", "NetworkPolicy", spec)],
    )


def admits_component(
    api: KubeApi, target: Target, policies: Mapping[str, Sequence[Raw]], *, namespace: str, component: str
) -> bool:
    """Return whether the pods of one of Bayplan's components get past the policies."""
    if not policies:
        return True
    own_namespace = namespace_labels(api, namespace)
    pod_labels = {**_OWN_POD_LABELS, "app.kubernetes.io/component": component}
    is_neighbour = namespace == target.service.namespace
    for rules in policies.values():
        for rule in rules:
            peers = rule.get("from") or []
            matches = (_is_bayplan(peer, own_namespace, pod_labels, is_neighbour=is_neighbour) for peer in peers)
            if (not peers or any(matches)) and _opens_port(rule, target.backend):
                return True
    return False


def admits_hosts(policies: Mapping[str, Sequence[Raw]], backend: Backend) -> bool:
    """Return whether a pod on a host's network may get past the policies. No selector matches such a pod."""
    rules = [rule for rules in policies.values() for rule in rules if _opens_port(rule, backend)]
    return not policies or any(
        not rule.get("from") or any("ipBlock" in peer for peer in rule["from"]) for rule in rules
    )


def _opens_port(rule: Raw, backend: Backend) -> bool:
    for entry in rule.get("ports") or [{}]:
        first = entry.get("port")
        if entry.get("protocol", "TCP") != "TCP":
            continue
        if first is None or backend.is_port(first):
            return True
        if isinstance(first, int) and first <= backend.port <= (entry.get("endPort") or first):
            return True
    return False


def _is_bayplan(
    peer: Raw, own_namespace: Mapping[str, str], pod_labels: Mapping[str, str], *, is_neighbour: bool
) -> bool:
    """The addresses of Bayplan's pods are not known yet, so a block of addresses is taken to include them."""
    if "ipBlock" in peer:
        return True
    in_namespace = selects(peer["namespaceSelector"], own_namespace) if "namespaceSelector" in peer else is_neighbour
    return in_namespace and selects(peer.get("podSelector"), pod_labels)
