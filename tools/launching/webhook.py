"""Runs replicas of a webhook as local processes, and has a real API server call them by a loopback URL."""

import itertools
import secrets
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

import yaml

from controlplane import objects
from controlplane.api import Api, ApiRefusedError
from controlplane.cluster import ControlPlane
from controlplane.waiting import wait_until
from launching import cluster_objects
from launching.cluster_objects import FILES, OWN
from launching.forwarder import Forwarder
from launching.services import Kind, Launch, Policy, ServiceProcess

HOLDS: Final = f"/apis/bayplan.dev/v1alpha1/namespaces/{OWN}/evictionholds"
_REGISTRATIONS: Final = "/apis/admissionregistration.k8s.io/v1"
CONFIGURATION: Final = f"{_REGISTRATIONS}/validatingwebhookconfigurations/bayplan-drains"
STEERING_CONFIGURATION: Final = f"{_REGISTRATIONS}/mutatingwebhookconfigurations/zzz-bayplan-steering"
SECRET: Final = f"/api/v1/namespaces/{OWN}/secrets/bayplan-webhook-tls"
_RIGHTS: Final = ("rbac", "certificates-admission-policy", "certificates-rbac", "configuration-rbac")
_NUMBERS: Final = itertools.count(1)


def _probe_drains(api: Api, namespace: str) -> str:
    path = f"/api/v1/namespaces/{namespace}/pods/bayplan-probe/eviction"
    try:
        api.call("POST", path, objects.eviction("bayplan-probe", namespace), dryRun="All")
    except ApiRefusedError as error:
        return "".join(str(error).partition("probe answered")[1:])
    return ""


def _probe_steering(api: Api, namespace: str) -> str:
    event = {"metadata": {"name": "bayplan-steering-probe"}, "involvedObject": {"namespace": namespace}}
    admitted = api.call("POST", f"/api/v1/namespaces/{namespace}/events", event, dryRun="All")
    return str(admitted["metadata"].get("labels", {}).get("bayplan.dev/probe-answered", ""))


@dataclass(frozen=True, slots=True)
class Shipped:
    """A webhook: its kind of process, the public part of its path, its manifests, and the dry run that it answers."""

    kind: Kind
    path: str
    folder: Path
    probe: Callable[[Api, str], str]

    def files(self, *names: str) -> list[Path]:
        """Return the paths of manifests."""
        return [self.folder / f"{name}.yaml" for name in names]


DRAINS: Final = Shipped("webhook", "/evictions", FILES / "components/drains", _probe_drains)
STEERING: Final = Shipped("steering", "/pods", FILES / "layouts/webhook", _probe_steering)


@dataclass(frozen=True, slots=True)
class Webhook:
    """The running replicas, and the forwarder through which the API server reaches them."""

    plane: ControlPlane
    shipped: Shipped
    replicas: Sequence[ServiceProcess]
    forwarder: Forwarder

    def probe(self, namespace: str = "default") -> str:
        """Return the webhook's answer to a dry run through the API server, or "" if none came."""
        return self.shipped.probe(self.plane.admin, namespace)

    def wait_answering(self, namespace: str = "default") -> None:
        """Wait until the API server's calls are answered."""
        probe = partial(self.probe, namespace)
        wait_until(probe, "the webhook to answer", seen=lambda: [one.program.tail() for one in self.replicas])

    def start(self) -> None:
        """Start at once the replicas that do not run, and wait until they are called."""
        for replica in self.replicas:
            if not replica.program.running:
                replica.program.start()
        for replica in self.replicas:
            replica.program.wait_ready()
        self.wait_answering()

    def use(self, policy: Policy) -> None:
        """Replace the policy of every replica."""
        for replica in self.replicas:
            replica.use(policy)

    def metric(self, name: str, **labels: str) -> float:
        """Return the sum of a metric over the replicas that run."""
        return sum(one.metric(name, **labels) for one in self.replicas if one.program.running)


@contextmanager
def drains_installed(plane: ControlPlane) -> Iterator[None]:
    """Within the block, the cluster has the CRD and the shipped rights for drains. Those for surges are separate."""
    with _applied(plane, DRAINS.files("crd", "holds-admission-policy", *_RIGHTS)):
        plane.wait_established("evictionholds.bayplan.dev")
        yield


@contextmanager
def steering_installed(plane: ControlPlane, *, gates: bool) -> Iterator[None]:
    """Within the block, the steering webhook has its shipped rights and admission policies."""
    for_gates = [FILES / f"components/steering-gates/{name}.yaml" for name in ("admission-policy", "rbac") if gates]
    with _applied(
        plane,
        STEERING.files("leases-admission-policy", "flow-schema", *_RIGHTS) + for_gates + DRAINS.files("steering-rbac"),
    ):
        yield


@contextmanager
def serving(
    plane: ControlPlane, policy: Policy, *, shipped: Shipped = DRAINS, replicas: int = 1, options: Sequence[str] = ()
) -> Iterator[Webhook]:
    """Run replicas of an installed webhook under their shipped account, and wait until they are called.

    `options` are further flags. Unless they have `--linger=SECONDS`, a replica exits at once on SIGTERM.
    """
    account = f"bayplan-{shipped.kind}"
    run, name = plane.run, f"{account}-{next(_NUMBERS)}"
    kubeconfig = plane.kubeconfig(name, plane.service_account_token(OWN, account))
    flags = ("--linger=0", *options)
    launch = partial(Launch, run=run, kind=shipped.kind, policy=policy, kubeconfig=kubeconfig, options=flags)
    processes = [ServiceProcess(launch(name=f"{name}-{one}")) for one in range(replicas)]
    files = shipped.files("certificates-secret", "webhook-configuration")
    secret, configuration = (yaml.safe_load(file.read_text()) for file in files)
    path = f"{shipped.path}/{secrets.token_hex(16)}"  # a replica may not write one into a URL
    for hook in configuration["webhooks"]:
        hook["clientConfig"] = {"url": f"https://127.0.0.1:{run.port(name)}{path}"}
    registrations = f"{_REGISTRATIONS}/{configuration['kind'].lower()}s"
    with ExitStack() as stack:
        forwarder = stack.enter_context(Forwarder(run.port(name), [run.port(one.name) for one in processes]))
        for collection, body in ((objects.collection(secret, OWN), secret), (registrations, configuration)):
            plane.admin.create(collection, body)
            stack.callback(plane.admin.delete, f"{collection}/{body['metadata']['name']}")
        for process in processes:
            stack.push(process)
        webhook = Webhook(plane, shipped, processes, forwarder)
        webhook.start()
        yield webhook


@contextmanager
def _applied(plane: ControlPlane, files: Sequence[Path]) -> Iterator[None]:
    manifests = [f"--filename={file}" for file in files]
    cluster_objects.install(plane)
    plane.kubectl("apply", *manifests)
    try:
        yield
    finally:
        plane.kubectl("delete", "--ignore-not-found", *manifests)
