"""Bayplan as the chart says: rendered objects applied with kubectl, processes with their arguments and rights.

KWOK only pretends to run pods, so the processes are started here, each for one pod that the cluster really has. What
differs from a container is listed in `Container.command`: addresses, ports, and where files are.
"""

import re
import subprocess
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from controlplane.cluster import CRDS, ControlPlane
from controlplane.objects import Object
from controlplane.processes import Command, Program
from controlplane.waiting import wait_until
from launching.cluster_objects import PODS
from launching.services import BAYPLAN, DIRECT
from simulator.kube.objects import merged
from tests.e2e.charts import BARE, CHART, by_identity, helm
from tests.manifests import DEPLOY, NAMESPACE, pod_spec

_WORKLOADS = {"Deployment", "DaemonSet", "CronJob"}


@dataclass(frozen=True)
class Layout:
    """One layout on one control plane, with further `values` of the chart.

    If `bare`, it has a CronJob and no component. `certificates` stands for the folders where the manifests have them.
    """

    plane: ControlPlane
    name: str
    certificates: Path = Path("/nowhere")
    values: Object = field(default_factory=dict)
    bare: bool = True

    @cached_property
    def manifests(self) -> str:
        """Return what `helm template` prints for the cluster's version."""
        version = f"--kube-version={self.plane.admin.get('/version')['gitVersion']}"
        values = merged((BARE if self.bare else {}) | {"layout": self.name}, self.values)
        return helm("template", "bayplan", CHART, "--no-hooks", version, values=values)

    def here(self, path: str) -> str:
        """Return where a file of a container or of a host is on this machine."""
        return re.sub(r"^/etc/(bayplan-tls|kubernetes/bayplan)/", f"{self.certificates}/", path)

    def apply(self) -> None:
        """Apply it as an operator without Helm's releases does, and wait for its kinds."""
        self._kubectl("apply", "-f", self._write())
        self.plane.wait_established()

    def remove(self) -> None:
        """Remove it as an operator does, and wait until the namespace and the CRDs are gone.

        The pods go first: a namespace waits for half of their grace period, whatever became of them.
        """
        for kinds in ("cronjobs,jobs,deployments,daemonsets", "pods"):
            force = ("--force", "--grace-period=0") if kinds == "pods" else ()
            self._kubectl("-n", NAMESPACE, "delete", kinds, "--all", "--ignore-not-found", *force)
        self._kubectl("delete", "-f", self._write(), "--ignore-not-found", "--wait=false")
        wait_until(lambda: not self._terminating(), "the removal", timeout=120, interval=0.5, seen=self._terminating)

    def _write(self) -> str:
        level = "privileged" if "hostNetwork: true" in self.manifests else "restricted"
        namespace = (DEPLOY / "recipes/namespace.yaml").read_text().replace(": restricted", f": {level}")
        return str(self.plane.run.write("layout.yaml", f"{namespace}---\n{self.manifests}"))

    def _terminating(self) -> dict[str, object]:
        """Return the conditions of the namespace and of each CRD, as long as its deletion lasts."""
        api = self.plane.admin
        return {
            raw["metadata"]["name"]: raw["status"].get("conditions")
            for raw in (api.find(f"/api/v1/namespaces/{NAMESPACE}"), *api.items(CRDS))
            if raw and "deletionTimestamp" in raw["metadata"]
        }

    def _kubectl(self, *arguments: str) -> None:
        try:
            self.plane.kubectl(*arguments)
        except subprocess.CalledProcessError as error:
            error.add_note(error.stderr)
            raise

    def pods(self, component: str) -> list[Object]:
        """Return the pods of one component."""
        selector = f"app.kubernetes.io/component={component},app.kubernetes.io/name=bayplan"
        return self.plane.admin.items(PODS, labelSelector=selector)

    def wait_running(self, component: str, count: int) -> list[Object]:
        """Wait until the cluster has let at least so many pods of a component in, and return them all."""
        wait_until(
            lambda: len(running := self.pods(component)) >= count and all(_runs(pod) for pod in running),
            f"{count} running pods of {component}",
            seen=lambda: (
                [(pod["metadata"]["name"], pod["status"]) for pod in self.pods(component)]
                or self.plane.kubectl("-n", NAMESPACE, "get", "events")
            ),
        )
        return self.pods(component)

    def container(self, workload: str, name: str) -> Container:
        """Return a container of a workload, with its ServiceAccount."""
        objects = by_identity(self.manifests).values()
        (owner,) = (one for one in objects if one["kind"] in _WORKLOADS and one["metadata"]["name"] == workload)
        (found,) = (one for one in pod_spec(owner)["containers"] if one["name"] == name)
        return Container(self, owner, found)

    def config_map(self, name: str, key: str) -> str:
        """Return a file of a ConfigMap as it is in the cluster, whose name may end in a hash of its content."""
        found = self.plane.admin.items(f"/api/v1/namespaces/{NAMESPACE}/configmaps")
        (one,) = [raw for raw in found if re.fullmatch(rf"{name}(-[a-z0-9]{{10}})?", raw["metadata"]["name"])]
        text: str = one["data"][key]
        return text


@dataclass(frozen=True, slots=True)
class Container:
    """What one container of a layout runs."""

    layout: Layout
    workload: Object
    raw: Object

    @property
    def account(self) -> str:
        """Return the ServiceAccount that it has its rights from."""
        name: str = pod_spec(self.workload)["serviceAccountName"]
        return name

    def port(self, flag: str) -> int:
        """Return the port that stands for one of the manifest here."""
        return self.layout.plane.run.port(f"{self.layout.name}{flag}{self.workload['metadata']['name']}")

    def program(self, name: str, pod: Object, *, policy: str) -> Program:
        """Return it as a program of this machine, for one pod of the cluster; `name` names its log."""
        run = self.layout.plane.run
        token = self.layout.plane.service_account_token(NAMESPACE, self.account)
        environment = {
            "BAYPLAN_KUBECONFIG": str(self.layout.plane.kubeconfig(name, token)),
            "BAYPLAN_POLICY": str(run.write(f"{name}-policy.yaml", policy)),
            **DIRECT,
            **{entry["name"]: entry.get("value") or self._downward(entry, pod) for entry in self.raw["env"]},
        }
        arguments = [BAYPLAN, *map(self._here, self.raw["args"])]
        return run.program(Command(name=name, arguments=arguments, environment=environment))

    def _here(self, argument: str) -> str:
        flag, given, value = argument.partition("=")
        if flag in {"--host", "--admin-host"}:
            return f"{flag}=127.0.0.1"
        if flag in {"--port", "--admin-port"}:
            return f"{flag}={self.port(flag)}"
        return f"{flag}{given}{self.layout.here(value)}"

    def _downward(self, entry: Object, pod: Object) -> str:
        value: Object | str = pod
        for part in entry["valueFrom"]["fieldRef"]["fieldPath"].split("."):
            value = value[part] if isinstance(value, dict) else ""
        return str(value)


def _runs(pod: Object) -> bool:
    return pod["status"].get("phase") in {"Running", "Succeeded"}  # KWOK ends the pods of Jobs at once
