"""The whole control plane of one run: etcd, API server, schedulers, controller-manager, KWOK."""

import contextlib
import copy
import hashlib
import secrets
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from types import TracebackType
from typing import Any, Self

import requests
import yaml

from controlplane import configs, egress, objects
from controlplane.api import Api, ApiRefusedError
from controlplane.build import Binaries
from controlplane.observer import TENANT_GROUP, AuditLog, credential_of
from controlplane.processes import Program, RunSandbox, sigterm_interrupts
from controlplane.programs import kubernetes
from controlplane.programs.kubernetes import etcd, kube_controller_manager, kube_scheduler, kwok
from controlplane.waiting import wait_until

SchedulerConfiguration = Path | Mapping[str, Any]
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
# Once a cluster has passed 100 or 500 nodes, the TTL controller annotates each older node at its next heartbeat. That
# makes kube-scheduler retry Pending pods at random moments. Only a real kubelet reads the annotation.
_CONTROLLERS_WITH_KWOK = ("--controllers=*,-cronjob-controller,-ttl-controller",)
# The API server reads static tokens only when it starts, so the tenants' administrators are made in advance.
_MAX_TENANTS = 1000


@dataclass(frozen=True, slots=True, kw_only=True)
class ControlPlaneOptions:
    """What a control plane consists of.

    `nodes` nodes of the shape `node` are made at the start. Without `controllers` nothing makes ReplicaSets' pods, and
    pods need no ServiceAccount. `scheduler` configures the stock scheduler; None leaves it out. `users` may log in with
    their static tokens and have only the rights that RBAC objects give them. `keep` leaves the folder with logs.
    """

    nodes: int = 0
    node: objects.NodeShape = field(default_factory=objects.NodeShape)
    controllers: bool = True
    kwok: bool = True
    scheduler: SchedulerConfiguration | None = None
    users: tuple[configs.User, ...] = ()
    apiserver_flags: tuple[str, ...] = ()
    controller_flags: tuple[str, ...] = ()
    kwok_flags: tuple[str, ...] = ()
    keep: bool = False


class ControlPlane:
    """A context manager that starts the control plane, waits until it is ready, and kills it on exit.

    `audit` is the API server's log of evictions and of writes from outside the control plane.
    """

    def __init__(self, binaries: Binaries, options: ControlPlaneOptions | None = None) -> None:
        self.options = options or ControlPlaneOptions(scheduler=configs.without_extender())
        self.binaries = binaries
        self.programs: dict[str, Program] = {}
        self._stack = contextlib.ExitStack()
        self._credentials: set[str] = set()
        self._spare_admins = {f"{TENANT_GROUP}{number}": secrets.token_hex(16) for number in range(_MAX_TENANTS)}

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as stack:
            stack.enter_context(sigterm_interrupts())
            self.run = stack.enter_context(RunSandbox(keep=self.options.keep))
            self.audit = AuditLog(kubernetes.audit_log(self.run))
            stack.callback(self._kill_all)
            self._start(stack)
            self._stack = stack.pop_all()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stack.close()

    @property
    def server(self) -> str:
        """The URL of the API server."""
        return kubernetes.apiserver_url(self.run)

    @contextlib.contextmanager
    def tenant(self) -> Iterator[Self]:
        """Yield this control plane for one of those who share it: the same users and rights, but tokens of its own.

        Its `audit` has only the calls made with its `admin`, `admin_kubeconfig` and `service_account_token`.
        """
        if not self._spare_admins:
            raise RuntimeError(f"expected at most {_MAX_TENANTS} tenants of one control plane")
        group, token = self._spare_admins.popitem()
        tenant = copy.copy(self)
        tenant._credentials = {group}  # noqa: SLF001  # a copy of self
        tenant.audit = AuditLog(kubernetes.audit_log(self.run), tenant._credentials)  # noqa: SLF001
        tenant.admin_kubeconfig = self.kubeconfig("admin", token)
        with self.connect(token) as tenant.admin:
            yield tenant

    def connect(self, token: str) -> Api:
        """Return a connection as the owner of a token; the caller closes it."""
        return Api(self.server, ca_file=str(kubernetes.ca_file(self.run)), token=token)

    def kubeconfig(self, name: str, token: str) -> Path:
        """Write a kubeconfig for the owner of a token; each token has its own file, as a process may be reading one."""
        text = configs.kubeconfig(server=self.server, ca_file=str(kubernetes.ca_file(self.run)), token=token)
        return self.run.write(f"{name}-{hashlib.sha256(token.encode()).hexdigest()[:8]}.kubeconfig", text)

    def service_account_token(self, namespace: str, name: str, *, seconds: int = 3600) -> str:
        """Return a token of a ServiceAccount from the TokenRequest API (at least 600 s)."""
        path = f"/api/v1/namespaces/{namespace}/serviceaccounts/{name}/token"
        answer = self.admin.create(path, {"spec": {"expirationSeconds": seconds}})
        token: str = answer["status"]["token"]
        self._credentials.add(credential_of(token))
        return token

    def kubectl(self, *arguments: str, given: str | None = None) -> str:
        """Run kubectl as the administrator and return what it printed; `given` is its standard input.

        Raises:
            CalledProcessError: it failed; see its `stderr`.
        """
        command = [self.binaries.path("kubectl"), f"--kubeconfig={self.admin_kubeconfig}"]
        cache = f"--cache-dir={self.run.folder / 'kubectl-cache'}"
        done = subprocess.run(
            [*command, cache, *arguments], input=given, capture_output=True, text=True, check=True, timeout=120
        )
        return done.stdout

    def wait_established(self, *names: str) -> None:
        """Wait until these CustomResourceDefinitions, or else all, are served.

        `kubectl wait` fails on one without conditions, and does not list the kind. One that is deleted before it was
        ever listed can stay for 5 minutes: its finalizer gets a 429, and may not try again until the next resync.
        """
        for name in names or [definition["metadata"]["name"] for definition in self.admin.items(CRDS)]:
            wait_until(partial(self._serves, name), f"{name} to be served")

    def _serves(self, name: str) -> bool:
        """Return whether a new kind can be listed; the API server answers 404 or 429 while its storage initialises."""
        definition = self.admin.get(f"{CRDS}/{name}")
        if not objects.established(definition):
            return False
        spec = definition["spec"]
        try:
            self.admin.get(f"/apis/{spec['group']}/{spec['versions'][0]['name']}/{spec['names']['plural']}")
        except ApiRefusedError as error:
            if error.status not in {requests.codes.not_found, requests.codes.too_many_requests}:
                raise
            return False
        return True

    def add_nodes(self, count: int, *, prefix: str = "node", shape: objects.NodeShape | None = None) -> list[str]:
        """Create nodes and, where KWOK plays their kubelets, wait until they take pods; return their names."""
        names = [f"{prefix}-{number}" for number in range(1, count + 1)]
        for name in names:
            self.admin.create("/api/v1/nodes", objects.node(name, shape or self.options.node))
        if self.options.kwok:
            waiting = set(names)
            wait_until(lambda: waiting <= self._nodes_that_take_pods(), f"{count} nodes to become schedulable")
        return names

    def start_scheduler(
        self, name: str, configuration: SchedulerConfiguration, *, token: str | None = None, flags: Sequence[str] = ()
    ) -> Program:
        """Start one more stock scheduler (or replace the one of this name) and wait until it is ready.

        With a `token` it has that account's rights, and elects a leader as configured.
        """
        if name in self.programs:
            self.programs.pop(name).kill()
        program = self._scheduler(name, configuration, token, flags)
        self.programs[name] = program
        program.start()
        program.wait_ready()
        return program

    def stop_scheduler(self, name: str) -> None:
        """End a scheduler."""
        self.programs.pop(name).stop()

    def _start(self, stack: contextlib.ExitStack) -> None:
        admin = configs.User(name="admin", token=secrets.token_hex(16), groups=("system:masters",))
        scheduler = configs.User(name="system:kube-scheduler", token=secrets.token_hex(16))
        spare = (
            replace(admin, token=token, groups=(*admin.groups, group)) for group, token in self._spare_admins.items()
        )
        users = (admin, scheduler, *spare, *self.options.users)
        self._launch(etcd(self.run, self.binaries))
        self.programs["etcd"].wait_ready()
        self._launch(
            kubernetes.kube_apiserver(
                self.run,
                self.binaries,
                users=users,
                controllers=self.options.controllers,
                flags=(*stack.enter_context(egress.loopback_only(self.run)), *self.options.apiserver_flags),
            )
        )
        self.programs["kube-apiserver"].wait_ready()
        self.admin: Api = stack.enter_context(self.connect(admin.token))
        self.admin_kubeconfig = self.kubeconfig("admin", admin.token)
        self.scheduler_kubeconfig = self.kubeconfig("kube-scheduler", scheduler.token)
        self._start_others()
        self.add_nodes(self.options.nodes)

    def _start_others(self) -> None:
        kubeconfig = str(self.admin_kubeconfig)
        if self.options.controllers:
            # KWOK would only pretend to run a CronJob's pod, in the middle of whichever test is under way.
            flags = (*(_CONTROLLERS_WITH_KWOK if self.options.kwok else ()), *self.options.controller_flags)
            self._launch(kube_controller_manager(self.run, self.binaries, kubeconfig=kubeconfig, flags=flags))
        if self.options.kwok:
            self._launch(kwok(self.run, self.binaries, kubeconfig=kubeconfig, flags=self.options.kwok_flags))
        if self.options.scheduler is not None:
            self._launch(self._scheduler("kube-scheduler", self.options.scheduler))
        for program in self.programs.values():
            program.wait_ready()

    def _launch(self, program: Program) -> None:
        self.programs[program.command.name] = program
        program.start()

    def _scheduler(
        self, name: str, configuration: SchedulerConfiguration, token: str | None = None, flags: Sequence[str] = ()
    ) -> Program:
        given = yaml.safe_load(configuration.read_text()) if isinstance(configuration, Path) else configuration
        kubeconfig = str(self.kubeconfig(name, token) if token else self.scheduler_kubeconfig)
        return kube_scheduler(
            self.run,
            self.binaries,
            name=name,
            kubeconfig=kubeconfig,
            configuration=given,
            elect=bool(token),
            flags=flags,
        )

    def _nodes_that_take_pods(self) -> set[str]:
        return {node["metadata"]["name"] for node in self.admin.items("/api/v1/nodes") if objects.takes_pods(node)}

    def _kill_all(self) -> None:
        # No state is kept, so SIGKILL will do. In reverse order, so that clients go before the API server.
        for program in reversed(self.programs.values()):
            program.kill()
        self.programs.clear()
