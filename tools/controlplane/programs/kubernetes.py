"""Command lines and readiness probes of etcd, the Kubernetes components and KWOK."""

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from controlplane import configs, keys
from controlplane.build import Binaries
from controlplane.processes import Command, Program, RunSandbox
from controlplane.waiting import http_ok

# Both need a controller-manager: without one no pod would have a ServiceAccount, no node would lose its taint.
_NEED_CONTROLLERS = "ServiceAccount,TaintNodesByCondition"

KWOK_STAGES = Path(__file__).with_name("stages.yaml")


def etcd(run: RunSandbox, binaries: Binaries) -> Program:
    """Return a single-member etcd on loopback, without fsync since the data does not outlive the run."""
    clients, peers = etcd_endpoint(run), f"http://127.0.0.1:{run.port('etcd-peers')}"
    arguments = [
        binaries.path("etcd"),
        "--name=bayplan",
        f"--data-dir={run.subfolder('etcd')}",
        f"--listen-client-urls={clients}",
        f"--advertise-client-urls={clients}",
        f"--listen-peer-urls={peers}",
        f"--initial-advertise-peer-urls={peers}",
        f"--initial-cluster=bayplan={peers}",
        "--unsafe-no-fsync",
        "--log-level=warn",
    ]
    return run.program(Command(name="etcd", arguments=arguments, ready=http_ok(f"{clients}/health")))


def etcd_endpoint(run: RunSandbox) -> str:
    """Return the URL for etcd's clients."""
    return f"http://127.0.0.1:{run.port('etcd')}"


def apiserver_url(run: RunSandbox) -> str:
    """Return the URL of the API server."""
    return f"https://127.0.0.1:{run.port('kube-apiserver')}"


def ca_file(run: RunSandbox) -> Path:
    """Return the certificate that the API server makes for itself when it starts."""
    return run.subfolder("apiserver") / "apiserver.crt"


def kubelet_client_certificate(run: RunSandbox) -> Path:
    """Return the certificate that the API server shows to kubelets, for logs and forwarded ports."""
    return run.folder / "kubelet-client.crt"


def audit_log(run: RunSandbox) -> Path:
    """Return the file with one JSON line per audited request."""
    return run.folder / "audit.log"


def kube_apiserver(
    run: RunSandbox, binaries: Binaries, *, users: Iterable[configs.User], controllers: bool, flags: Sequence[str] = ()
) -> Program:
    """Return an API server with RBAC, static and ServiceAccount tokens, and an audit log.

    `controllers` says whether a controller-manager will run beside it.
    """
    signing_key = run.write("service-accounts.key", keys.make_signing_key())
    certificate, key = keys.make_client_certificate("kube-apiserver-kubelet-client", group="system:masters")
    kubelet_client_certificate(run).write_text(certificate)
    arguments = [
        binaries.path("kube-apiserver"),
        f"--etcd-servers={etcd_endpoint(run)}",
        "--bind-address=127.0.0.1",
        # No interface but loopback is needed; a Service `kubernetes` with this address would not be valid.
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        f"--secure-port={run.port('kube-apiserver')}",
        f"--cert-dir={ca_file(run).parent}",
        "--service-account-issuer=https://kubernetes.default.svc",
        f"--service-account-signing-key-file={signing_key}",
        f"--service-account-key-file={signing_key}",
        f"--token-auth-file={run.write('tokens.csv', configs.token_file(users))}",
        f"--kubelet-client-certificate={kubelet_client_certificate(run)}",
        f"--kubelet-client-key={run.write('kubelet-client.key', key)}",
        "--authorization-mode=RBAC",
        "--service-cluster-ip-range=10.96.0.0/16",
        f"--audit-policy-file={run.write('audit-policy.yaml', configs.audit_policy())}",
        f"--audit-log-path={audit_log(run)}",
        "--audit-log-maxsize=0",
        "--profiling=false",
        *([] if controllers else [f"--disable-admission-plugins={_NEED_CONTROLLERS}"]),
        *flags,
    ]
    ready = http_ok(f"{apiserver_url(run)}/readyz", ca_file=ca_file(run))
    return run.program(Command(name="kube-apiserver", arguments=arguments, ready=ready, within=120))


def kube_controller_manager(
    run: RunSandbox, binaries: Binaries, *, kubeconfig: str, flags: Sequence[str] = ()
) -> Program:
    """Return the controller-manager, for ReplicaSets, Jobs, PDB status, garbage collection and node taints."""
    port, certificates = run.port("kube-controller-manager"), run.subfolder("kube-controller-manager")
    arguments = [
        binaries.path("kube-controller-manager"),
        f"--kubeconfig={kubeconfig}",
        f"--authentication-kubeconfig={kubeconfig}",
        f"--authorization-kubeconfig={kubeconfig}",
        "--leader-elect=false",
        "--bind-address=127.0.0.1",
        f"--secure-port={port}",
        f"--cert-dir={certificates}",
        f"--root-ca-file={ca_file(run)}",
        f"--service-account-private-key-file={run.folder / 'service-accounts.key'}",
        "--kube-api-qps=500",
        "--kube-api-burst=1000",
        "--profiling=false",
        *flags,
    ]
    ready = http_ok(f"https://127.0.0.1:{port}/healthz", ca_file=certificates / "kube-controller-manager.crt")
    return run.program(Command(name="kube-controller-manager", arguments=arguments, ready=ready))


def kube_scheduler(  # noqa: PLR0913  # all but the first two are passed by name
    run: RunSandbox,
    binaries: Binaries,
    *,
    name: str,
    kubeconfig: str,
    configuration: Mapping[str, Any],
    elect: bool = False,
    flags: Sequence[str] = (),
) -> Program:
    """Return a stock kube-scheduler. A run may have several, each with its own `name`, log and port."""
    port, certificates = run.port(name), run.subfolder(name)
    text = configs.scheduler_configuration(configuration, kubeconfig_file=kubeconfig, elect=elect)
    arguments = [
        binaries.path("kube-scheduler"),
        f"--config={run.write(f'{name}.yaml', text)}",
        "--bind-address=127.0.0.1",
        f"--secure-port={port}",
        f"--cert-dir={certificates}",
        f"--authentication-kubeconfig={kubeconfig}",
        f"--authorization-kubeconfig={kubeconfig}",
        "--authorization-always-allow-paths=/healthz,/readyz,/livez,/metrics",
        *flags,
    ]
    # The extender is on this machine: a proxy of the environment must not come between them.
    environment = {"NO_PROXY": "127.0.0.1,localhost"}
    ready = http_ok(f"https://127.0.0.1:{port}/readyz", ca_file=certificates / "kube-scheduler.crt")
    return run.program(Command(name=name, arguments=arguments, environment=environment, ready=ready))


def kwok(run: RunSandbox, binaries: Binaries, *, kubeconfig: str, flags: Sequence[str] = ()) -> Program:
    """Return KWOK, which simulates every kubelet, with our stages for pods and its own for nodes."""
    address = f"127.0.0.1:{run.port('kwok')}"
    arguments = [
        binaries.path("kwok"),
        f"--kubeconfig={kubeconfig}",
        # Given, so that the developer's own ~/.kwok/kwok.yaml changes nothing.
        f"--config={KWOK_STAGES}",
        "--manage-all-nodes=true",
        "--node-lease-duration-seconds=40",
        f"--server-address={address}",
        *flags,
    ]
    return run.program(Command(name="kwok", arguments=arguments, ready=http_ok(f"http://{address}/healthz")))
