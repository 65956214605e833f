"""Find the replicas of the extender, or of a service that stands in for it, and read their admin pages.

`pods/proxy` connects to the pod's address, which the shipped NetworkPolicies allow on the admin port. Whatever is
served only on loopback, or is behind a firewall, is reached by `pods/portforward` through the kubelet.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from itertools import pairwise
from typing import Any, Final
from urllib.parse import urlencode

from sources.kube.api import ApiError, Forbidden, KubeApi, Unreachable, status_error
from sources.kube.client import KubeClient, json_object
from sources.kube.listing import raw_pages
from sources.kube.port_forward import PodPort, forward_get

SELECTOR: Final = "app.kubernetes.io/component in (extender,scheduler)"
_CONTAINER: Final = "extender"
_PORT: Final = "admin"
_LOOPBACK: Final = frozenset({"127.0.0.1", "::1", "localhost"})


@dataclass(frozen=True, slots=True, kw_only=True)
class ExtenderPod:
    """A pod with an extender container. `loopback` means that its admin port is not open on the pod's address."""

    namespace: str
    name: str
    port: int
    node: str | None = None
    phase: str = "Running"
    ready: bool = True
    loopback: bool = False
    service: str = _CONTAINER

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"


@dataclass(frozen=True, slots=True)
class AdminPage:
    """A response from the extender's admin port.

    Error responses are included, because `/readyz` also has a useful body when it returns 503.
    """

    status: int
    body: bytes

    @property
    def text(self) -> str:
        """The body as text."""
        return self.body.decode(errors="replace")

    def json(self) -> dict[str, Any]:
        return json_object(self.body)


def find_replicas(api: KubeApi, namespace: str, *, service: str = _CONTAINER) -> tuple[ExtenderPod, ...]:
    """Return a service's pods, Ready ones first, omitting those that are terminating or finished.

    `service` is the name of its container and component, such as `descheduler` or `page`.
    """
    selector = SELECTOR if service == _CONTAINER else f"app.kubernetes.io/component={service}"
    pages = raw_pages(api, f"/api/v1/namespaces/{namespace}/pods", select={"labelSelector": selector})
    found = (replica for page in pages for raw in page.items for replica in replica_in(raw, service))
    return tuple(sorted(found, key=lambda pod: (not pod.ready, pod.name)))


def replica_in(raw: Mapping[str, Any], service: str) -> Iterator[ExtenderPod]:
    """Yield the pod as a replica of a service, if it is a live one."""
    metadata = raw["metadata"]
    spec = raw["spec"]
    status = raw.get("status") or {}
    if metadata.get("deletionTimestamp") or status.get("phase") in {"Succeeded", "Failed"}:
        return
    for container in (*spec["containers"], *spec.get("initContainers", ())):
        ports = {port.get("name"): port["containerPort"] for port in container.get("ports", ())}
        if container["name"] == service and _PORT in ports:
            yield ExtenderPod(
                namespace=metadata["namespace"],
                name=metadata["name"],
                port=ports[_PORT],
                node=spec.get("nodeName"),
                phase=status.get("phase", "Pending"),
                ready=any(
                    (condition["type"], condition["status"]) == ("Ready", "True")
                    for condition in status.get("conditions", ())
                ),
                loopback=_on_loopback(container.get("args", ())),
                service=service,
            )


def _on_loopback(arguments: Sequence[str]) -> bool:
    words = (word for argument in arguments for word in argument.split("=", 1))
    return any(flag == "--admin-host" and host in _LOOPBACK for flag, host in pairwise(words))


class ForwardingForbidden(Unreachable):
    """A pod cannot be reached, because the user may not forward its port."""


def get_page(
    client: KubeClient, replica: ExtenderPod, path: str, *, query: Mapping[str, str] | None = None, timeout: float = 5.0
) -> AdminPage:
    """Fetch an admin page such as `/readyz` through the pod proxy or a forwarded port.

    The proxy is tried first, unless the port is loopback-only. Each attempt may take `timeout` seconds.

    Raises:
        Unreachable: every attempt failed; the message includes each error.
    """
    target = path + (f"?{urlencode(query)}" if query else "")
    routes = ({} if replica.loopback else {"pods/proxy": _proxied}) | {"pods/portforward": _forwarded}
    errors = []
    kind = Unreachable
    for name, route in routes.items():
        try:
            return route(client, replica, target, timeout)
        except ApiError as error:
            errors.append(f"{name}: {error}")
            if route is _forwarded and isinstance(error, Forbidden):
                kind = ForwardingForbidden
                errors.append(f"you need `get` and `create` on pods/portforward in namespace {replica.namespace}")
    raise kind(f"{replica.service} {replica} cannot be reached through the API server: {'; '.join(errors)}")


def _pod_path(replica: ExtenderPod) -> str:
    return f"/api/v1/namespaces/{replica.namespace}/pods/{replica.name}"


def _proxied(client: KubeClient, replica: ExtenderPod, target: str, timeout: float) -> AdminPage:
    # By number: the pod proxy does not resolve port names.
    page = AdminPage(*client.get_bytes(f"{_pod_path(replica)}:{replica.port}/proxy{target}", timeout=timeout))
    # The extender's own errors are JSON objects, and never a Status.
    if page.status != HTTPStatus.OK and (not (body := page.json()) or body.get("kind") == "Status"):
        raise status_error(page.status, body or {"message": page.text[:200].strip()})
    if page.status == HTTPStatus.FORBIDDEN:
        raise Unreachable(f"the {replica.service} serves this only through a forwarded port")
    return page


def _forwarded(client: KubeClient, replica: ExtenderPod, target: str, timeout: float) -> AdminPage:
    response = forward_get(client, PodPort(replica.namespace, replica.name, replica.port), target, timeout=timeout)
    return AdminPage(response.status, response.body)
