"""Runs replicas of the webhook as local processes, and has a real API server call them by a loopback URL."""

import itertools
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from typing import Final

import yaml

from controlplane import objects
from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane
from controlplane.objects import Object
from controlplane.waiting import wait_until
from launching import cluster_objects
from launching.cluster_objects import DEPLOY, OWN
from launching.forwarder import Forwarder
from launching.services import Launch, Policy, ServiceProcess

HOLDS: Final = f"/apis/bayplan.dev/v1alpha1/namespaces/{OWN}/evictionholds"
_CONFIGURATIONS: Final = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
CONFIGURATION: Final = f"{_CONFIGURATIONS}/bayplan-drains"
_SECRETS: Final = f"/api/v1/namespaces/{OWN}/secrets"
SECRET: Final = f"{_SECRETS}/bayplan-webhook-tls"
_ACCOUNT: Final = "bayplan-webhook"
_COMPONENT: Final = DEPLOY / "components/drains"
_INSTALLED: Final = ("crd", "rbac", "certificates-fence", "certificates-rbac")
_NUMBERS: Final = itertools.count(1)


@dataclass(frozen=True, slots=True)
class Webhook:
    """The running replicas, and the forwarder through which the API server reaches them."""

    plane: ControlPlane
    replicas: Sequence[ServiceProcess]
    forwarder: Forwarder

    def probe(self, namespace: str = "default") -> str:
        """Return the webhook's answer to a dry run through the API server, or "" if none came."""
        path = f"/api/v1/namespaces/{namespace}/pods/bayplan-probe/eviction"
        try:
            self.plane.admin.call("POST", path, objects.eviction("bayplan-probe", namespace), dryRun="All")
        except ApiRefusedError as error:
            return "".join(str(error).partition("probe answered")[1:])
        return ""

    def wait_answering(self) -> None:
        """Wait until the API server's calls are answered."""
        wait_until(self.probe, "the webhook to answer", seen=lambda: [one.program.tail() for one in self.replicas])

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
    manifests = [f"--filename={_COMPONENT / name}.yaml" for name in _INSTALLED]
    cluster_objects.install(plane)
    plane.kubectl("apply", *manifests)
    try:
        plane.wait_established("evictionholds.bayplan.dev")
        yield
    finally:
        plane.kubectl("delete", "--ignore-not-found", *manifests)


@contextmanager
def serving(
    plane: ControlPlane, policy: Policy, *, replicas: int = 1, options: Sequence[str] = ()
) -> Iterator[Webhook]:
    """Within `drains_installed`, start replicas at once under their shipped account, and wait until they are called.

    `options` are further flags. Unless they have `--linger=SECONDS`, a replica exits at once on SIGTERM.
    """
    run, name = plane.run, f"{_ACCOUNT}-{next(_NUMBERS)}"
    kubeconfig = plane.kubeconfig(name, plane.service_account_token(OWN, _ACCOUNT))
    flags = ("--linger=0", *options)
    processes = [
        ServiceProcess(
            Launch(run=run, kind="webhook", name=f"{name}-{one}", policy=policy, kubeconfig=kubeconfig, options=flags)
        )
        for one in range(replicas)
    ]
    with ExitStack() as stack:
        forwarder = stack.enter_context(Forwarder(run.port(name), [run.port(one.name) for one in processes]))
        plane.admin.create(_SECRETS, _read_shipped("certificates-secret"))
        stack.callback(plane.admin.delete, SECRET)
        plane.admin.create(_CONFIGURATIONS, _configuration(f"https://127.0.0.1:{run.port(name)}"))
        stack.callback(plane.admin.delete, CONFIGURATION)
        for process in processes:
            stack.push(process)
            process.program.start()
        for process in processes:
            process.program.wait_ready()
        webhook = Webhook(plane, processes, forwarder)
        webhook.wait_answering()
        yield webhook


def _read_shipped(name: str) -> Object:
    shipped: Object = yaml.safe_load((_COMPONENT / f"{name}.yaml").read_text())
    return shipped


def _configuration(url: str) -> Object:
    shipped = _read_shipped("webhook-configuration")
    for hook in shipped["webhooks"]:
        hook["clientConfig"] = {"url": url + hook["clientConfig"]["service"]["path"]}
    return shipped
