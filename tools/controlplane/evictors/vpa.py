"""Runs VPA's updater and admission controller under their own accounts and rights, without the recommender."""

import contextlib
from collections.abc import Iterator
from typing import Final

from controlplane.cluster import ControlPlane
from controlplane.evictors import software
from controlplane.processes import Command, Program
from controlplane.programs import kubernetes
from controlplane.waiting import http_ok, wait_until

INTERVAL: Final = 60  # the updater's default, in seconds
_ADMISSION: Final = "vpa-admission-controller"
_LEASE: Final = f"/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/{_ADMISSION}"
_VERSION: Final = "autoscaling.k8s.io/v1"


@contextlib.contextmanager
def running(plane: ControlPlane) -> Iterator[None]:
    """Install VPA and run it at its default settings."""
    plane.kubectl("apply", "-f", str(software.current() / "vpa-rbac.yaml"))
    plane.kubectl("apply", "--server-side", "-f", str(software.current() / "vpa-crds.yaml"))
    plane.wait_established()
    # The API server's certificate is valid for loopback, and its file includes the authority.
    port, certificate = plane.run.port("vpa-reviews"), kubernetes.ca_file(plane.run)
    serving = (
        f"--port={port}",
        f"--client-ca-file={certificate}",
        f"--tls-cert-file={certificate}",
        f"--tls-private-key={certificate.with_suffix('.key')}",
        "--register-by-url",
        "--webhook-address=https://127.0.0.1",
        f"--webhook-port={port}",
    )
    with _program(plane, _ADMISSION, *serving), _program(plane, "vpa-updater"):
        wait_until(lambda: plane.admin.find(_LEASE), "VPA to register its webhook", timeout=90, interval=1)
        yield


def recommend(plane: ControlPlane, deployment: str, *, namespace: str, cpu: str) -> None:
    """Have VPA recreate a Deployment's pods with this CPU request."""
    path = f"/apis/{_VERSION}/namespaces/{namespace}/verticalpodautoscalers"
    head = {"apiVersion": _VERSION, "kind": "VerticalPodAutoscaler", "metadata": {"name": deployment}}
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": deployment}
    plane.admin.create(path, head | {"spec": {"targetRef": target, "updatePolicy": {"updateMode": "Recreate"}}})
    sizes = {bound: {"cpu": cpu} for bound in ("lowerBound", "target", "upperBound")}
    status = {"recommendation": {"containerRecommendations": [{"containerName": "main", **sizes}]}}
    plane.admin.patch(f"{path}/{deployment}/status", {"status": status})


def _program(plane: ControlPlane, name: str, *flags: str) -> Program:
    kubeconfig = plane.kubeconfig(name, plane.service_account_token("kube-system", name))
    address = f"127.0.0.1:{plane.run.port(name)}"
    arguments = [str(software.current() / name), f"--kubeconfig={kubeconfig}", f"--address={address}", *flags]
    ready, environment = http_ok(f"http://{address}/health-check"), {"NAMESPACE": "kube-system"}
    return plane.run.program(Command(name=name, arguments=arguments, environment=environment, ready=ready))
