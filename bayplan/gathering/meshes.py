"""Finds out whether Linkerd or Istio keeps clients outside the mesh, such as Bayplan's pods, from a Prometheus."""

from typing import Final

from bayplan.gathering.barriers import REMEDY_NAME, Barrier, Target, selects
from bayplan.gathering.surroundings import UNREADABLE
from sources.kube.api import KubeApi
from sources.kube.listing import list_raw
from sources.snapshots.kubectl import Raw, field_at, mappings_at, text_at

_LINKERD: Final = "policy.linkerd.io"
_LINKERD_OPEN: Final = frozenset({"all-unauthenticated", "cluster-unauthenticated", "audit"})
_SERVER_VERSIONS: Final = ("v1beta3", "v1beta1")  # only the first shows accessPolicy, and an older Linkerd lacks it
_VIZ_SERVER: Final = "prometheus-admin"  # which the chart linkerd-viz always installs
_ISTIO: Final = "security.istio.io/v1beta1"
_ISTIO_ROOT: Final = "istio-system"


def linkerd_barrier(api: KubeApi, target: Target, *, was_refused: bool) -> Barrier | None:
    """Return a barrier if Linkerd guards the port. `was_refused` says that a client outside the mesh got a 403."""
    is_viz = target.backend.labels.get("linkerd.io/extension") == "viz"
    if not is_viz and not _has_container(target, "linkerd-proxy"):
        return None
    server = _linkerd_server(api, target)
    name = text_at(server, "metadata", "name") or (_VIZ_SERVER if is_viz else "")
    if name:
        is_open = text_at(server, "spec", "accessPolicy") in _LINKERD_OPEN or _authorises_all(api, target, name)
    else:
        default = target.backend.annotations.get("config.linkerd.io/default-inbound-policy")
        is_open = default is None or default in _LINKERD_OPEN
    if is_open and not was_refused:
        return None
    return Barrier(
        cause="Linkerd admits only the clients that it has authorised to Prometheus",
        remedy=f"let every pod of the cluster query port {target.backend.port}, since Bayplan's are outside the mesh",
        objects=_linkerd_objects(target, name),
    )


def _linkerd_server(api: KubeApi, target: Target) -> Raw | None:
    lists = (_listed(api, f"{_LINKERD}/{version}", target.service.namespace, "servers") for version in _SERVER_VERSIONS)
    for server in next(filter(None, lists), []):
        spec = server["spec"]
        selects_pod = "podSelector" in spec and selects(spec["podSelector"], target.backend.labels)
        if selects_pod and target.backend.is_port(spec["port"]):
            return server
    return None


def _authorises_all(api: KubeApi, target: Target, server: str) -> bool:
    """A policy that asks only for an address, and for no identity, is taken to admit Bayplan's pods."""
    namespace = target.service.namespace
    for policy in _listed(api, f"{_LINKERD}/v1alpha1", namespace, "authorizationpolicies"):
        subject = (text_at(policy, "spec", "targetRef", "kind"), text_at(policy, "spec", "targetRef", "name"))
        required = {entry.get("kind") for entry in mappings_at(policy, "spec", "requiredAuthenticationRefs")}
        if subject in {("Server", server), ("Namespace", namespace)} and required <= {"NetworkAuthentication"}:
            return True
    return False


def _linkerd_objects(target: Target, server: str) -> list[Raw]:
    objects = []
    if not server:
        server = REMEDY_NAME
        port = {"podSelector": target.pod_selector, "port": target.backend.port}
        objects.append(target.new_object(f"{_LINKERD}/v1beta1", "Server", port))
    subject = {"group": _LINKERD, "kind": "Server", "name": server}
    for_everyone = {"targetRef": subject, "requiredAuthenticationRefs": []}
    return [*objects, target.new_object(f"{_LINKERD}/v1alpha1", "AuthorizationPolicy", for_everyone)]


def istio_barrier(api: KubeApi, target: Target) -> Barrier | None:
    """Return a barrier if Istio demands mutual TLS on the port."""
    if not _istio_intercepts(target):
        return None
    port = str(target.backend.port)
    local = _listed(api, _ISTIO, target.service.namespace, "peerauthentications")
    mesh_wide = _listed(api, _ISTIO, _ISTIO_ROOT, "peerauthentications")
    selecting = [policy for policy in local if _selector(policy) and selects(_selector(policy), target.backend.labels)]
    general = [policy for policy in (*local, *mesh_wide) if not _selector(policy)]
    # The narrowest setting wins: the port's, the workload's, the namespace's, the mesh's.
    modes = [text_at(policy, "spec", "portLevelMtls", port, "mode") for policy in selecting]
    modes += [text_at(policy, "spec", "mtls", "mode") for policy in (*selecting, *general)]
    if next((mode for mode in modes if mode not in {"", "UNSET"}), "") != "STRICT":
        return None
    # Of two policies for one workload Istio uses the older, so an existing one is changed.
    name = selecting[0]["metadata"]["name"] if selecting else REMEDY_NAME
    spec = selecting[0]["spec"] if selecting else {"selector": target.pod_selector}
    ports = (spec.get("portLevelMtls") or {}) | {port: {"mode": "PERMISSIVE"}}
    return Barrier(
        cause="Istio demands mutual TLS of Prometheus' clients",
        remedy=f"let every pod use plain HTTP on port {port}, since Bayplan's are outside the mesh",
        objects=[target.new_object(_ISTIO, "PeerAuthentication", spec | {"portLevelMtls": ports}, name=name)],
    )


def _istio_intercepts(target: Target) -> bool:
    if target.backend.annotations.get("ambient.istio.io/redirection") == "enabled":
        return True
    port = str(target.backend.port)
    included = target.backend.annotations.get("traffic.sidecar.istio.io/includeInboundPorts")
    excluded = target.backend.annotations.get("traffic.sidecar.istio.io/excludeInboundPorts") or ""
    is_included = included is None or included == "*" or port in _ports_in(included)
    return _has_container(target, "istio-proxy") and is_included and port not in _ports_in(excluded)


def _ports_in(annotation: str) -> list[str]:
    return annotation.replace(" ", "").split(",")


def _selector(policy: Raw) -> Raw | None:
    labels = field_at(policy, "spec", "selector", "matchLabels")
    return {"matchLabels": labels} if labels else None


def _has_container(target: Target, name: str) -> bool:
    return any(container.get("name") == name for container in target.backend.containers)


def _listed(api: KubeApi, api_version: str, namespace: str, resource: str) -> list[Raw]:
    try:
        return [*list_raw(api, f"/apis/{api_version}/namespaces/{namespace}/{resource}").items]
    except UNREADABLE:
        return []
