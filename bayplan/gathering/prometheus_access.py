"""Finds out whether Bayplan's pods will reach a Prometheus.

That `assess` has read it proves little. A forwarded port arrives on the pod's loopback address, and so bypasses
NetworkPolicies and service meshes.
"""

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

from bayplan.gathering.barriers import (
    Barrier,
    Target,
    admits_component,
    admits_hosts,
    ingress_rules,
    network_policy_barrier,
)
from bayplan.gathering.meshes import istio_barrier, linkerd_barrier
from bayplan.gathering.surroundings import UNREADABLE
from policies.model.signals import Prometheus
from sources.kube.api import ApiError, KubeApi, StatusError
from sources.prometheus.service import Backend, PrometheusService, find_service
from sources.snapshots.kubectl import Raw

_ALWAYS_OPEN: Final = frozenset({443, 6443, 9090})  # in the chart's NetworkPolicy
_PROXY_WAIT: Final = 2.0
# The API server's words when it has reached the pod's address, and was turned away.
_TURNED_AWAY: Final = re.compile(r"connection refused|connection reset|\bEOF\b")
# The flags of Prometheus, Thanos and VictoriaMetrics.
_ON_LOOPBACK: Final = re.compile(
    r"-(?:web\.listen-address|http-address|httpListenAddr)[= ][\"']?(?:127\.0\.0\.1|localhost|\[::1\]):(\d+)"
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Access:
    """What stands between Bayplan's pods and a Prometheus.

    `ports` are those of its pods that the chart's NetworkPolicy would not open by itself.
    `admits_hosts` is False if a NetworkPolicy would shut out an extender on a host's network.
    """

    barriers: Sequence[Barrier] = ()
    ports: Sequence[int] = ()
    warnings: Sequence[str] = ()
    admits_hosts: bool = True


@dataclass(frozen=True, slots=True, kw_only=True)
class _Trial:
    """The result of a query through the API server's proxy, which arrives from outside the pod as Bayplan's do."""

    was_answered: bool = False
    refusal: StatusError | None = None

    @property
    def was_connection_refused(self) -> bool:
        return self.refusal is not None and "connection refused" in self.refusal.message


def check_access(api: KubeApi, url: str, *, namespace: str, is_live: bool, at: float) -> Access:
    """Check the way from pods in `namespace` to a Prometheus. Nothing is known of one outside the cluster."""
    service = None
    backends: list[Backend] = []
    with suppress(*UNREADABLE):
        service = find_service(api, Prometheus(url=url), own_namespace=namespace)
        backends = service.backends(api) if service else []
    if service is None:
        return Access()
    trial = _try_proxy(api, service, at) if is_live else _Trial()
    barriers: list[Barrier] = []
    policies: dict[str, list[Raw]] = {}
    hosts_pass = True
    extender_passes = True
    is_proxy_shut_out = False
    if backends:
        target = Target(service=service, backend=backends[0])
        with suppress(*UNREADABLE):
            barriers += [] if trial.was_answered else _barriers_in_pod(api, target, trial)
        with suppress(*UNREADABLE):
            policies = ingress_rules(api, target)
            hosts_pass = admits_hosts(policies, target.backend)
            barriers += filter(None, [network_policy_barrier(api, target, policies, namespace=namespace)])
            extender_passes = admits_component(api, target, policies, namespace=namespace, component="extender")
            # Some network plugins reject what a policy does not admit, and the API server is not one of Bayplan's pods.
            is_proxy_shut_out = bool(policies) and trial.was_connection_refused
    if trial.refusal is not None and not barriers and not is_proxy_shut_out:
        cause = f"Prometheus refuses queries from outside its pod ({trial.refusal})"
        barriers.append(Barrier(cause=cause, remedy=f"let pods in {namespace} query the Service {service}"))

    ports = _pod_ports(service, backends)
    warnings = []
    if not ports:
        warnings.append(
            f"if the Service {service} maps its port to another, add that to networkPolicy.extraEgressPorts"
        )
    if not extender_passes and not barriers:
        warnings.append(
            f"the NetworkPolicies of the Service {service} admit Bayplan's descheduler, but not its extender: "
            "for a layout that has one, admit app.kubernetes.io/component: extender too"
        )
    if is_live and not trial.was_answered and not barriers:
        warnings.append(
            f"the API server's proxy did not reach the Service {service}, and Bayplan's pods may not either: "
            "run `bayplan doctor` after installing"
        )
    extra_ports = sorted(ports - _ALWAYS_OPEN - {service.port})
    return Access(barriers=barriers, ports=extra_ports, warnings=warnings, admits_hosts=hosts_pass)


def _pod_ports(service: PrometheusService, backends: Sequence[Backend]) -> set[int]:
    """A NetworkPolicy sees a connection after the Service has mapped its port."""
    ports = {backend.port for backend in backends}
    with suppress(*UNREADABLE):
        if isinstance(service.target_port, int):
            ports.add(service.target_port)
    return ports


def _try_proxy(api: KubeApi, service: PrometheusService, at: float) -> _Trial:
    query = {"query": "vector(1)", "time": f"{at:.3f}"}
    try:
        api.request("GET", f"{service.proxy_path}/api/v1/query", query=query, timeout=_PROXY_WAIT)
    except StatusError as error:
        # If the API server itself forbids the proxy to this user, its answer has a reason.
        is_denied = error.status in {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN} and not error.reason
        return _Trial(refusal=error if is_denied or _TURNED_AWAY.search(error.message) else None)
    except ApiError:  # a firewall around the control plane says nothing about the way between pods
        return _Trial()
    return _Trial(was_answered=True)


def _barriers_in_pod(api: KubeApi, target: Target, trial: _Trial) -> list[Barrier]:
    was_forbidden = trial.refusal is not None and trial.refusal.status == HTTPStatus.FORBIDDEN
    found = (
        _loopback_barrier(target.backend),
        linkerd_barrier(api, target, was_refused=was_forbidden),
        istio_barrier(api, target),
    )
    return [barrier for barrier in found if barrier is not None]


def _loopback_barrier(backend: Backend) -> Barrier | None:
    for container in backend.containers:
        words = [*(container.get("command") or ()), *(container.get("args") or ())]
        if str(backend.port) in _ON_LOOPBACK.findall(" ".join(words)):
            return Barrier(
                cause="Prometheus listens only on its pod's loopback address",
                remedy=f"let it listen on :{backend.port} (with the Prometheus Operator, set listenLocal: false)",
            )
    return None
