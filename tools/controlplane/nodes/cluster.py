"""A control plane with real nodes, their network and their metrics.

It changes none of the machine's own mounts, sysctls or firewall rules: all happens in new namespaces and one cgroup.
"""

import contextlib
import secrets
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from controlplane import build, configs, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import Exporter
from controlplane.incidents.pod_logs import following_pod_logs
from controlplane.nodes import images, machine, software
from controlplane.nodes.namespaced import NamespacedNode, NamespacedShape, NodeUsage
from controlplane.nodes.node import BRIDGE, GATEWAY, RealNode
from controlplane.nodes.virtual import VirtualNode, VirtualShape
from controlplane.processes import ProgramError
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until

Shape = NamespacedShape | VirtualShape
_APISERVER_FLAGS = (
    f"--advertise-address={GATEWAY}",
    "--endpoint-reconciler-type=lease",
    "--authorization-mode=Node",  # is added to RBAC
    "--enable-admission-plugins=NodeRestriction",
    "--kubelet-preferred-address-types=InternalIP",
)
_KWOK_FLAGS = ("--manage-all-nodes=false", "--manage-nodes-with-annotation-selector=kwok.x-k8s.io/node=fake")


class RealCluster:
    """A running control plane and its real nodes by name; `real_cluster` makes one."""

    def __init__(self, plane: ControlPlane, nodes: Sequence[RealNode]) -> None:
        self.plane = plane
        self.nodes = {node.name: node for node in nodes}
        self._cut_off: set[str] = set()
        self._route_services()

    def import_image(self, archive: Path, name: str) -> None:
        """Import an OCI archive into every node, under the name that pods use for it."""
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: node.import_image(archive, name), self.nodes.values()))

    def import_program(self, program: str, name: str) -> None:
        """Import a static program into every node as an image."""
        archive = images.ProgramImage(name, Path(program)).write(self.plane.run.folder / "image.tar")
        self.import_image(archive, name)

    def wait_ready(self) -> None:
        """Wait until every node takes pods."""

        def waiting() -> set[str]:
            listed = self.plane.admin.items("/api/v1/nodes")
            return set(self.nodes) - {node["metadata"]["name"] for node in listed if objects.takes_pods(node)}

        for node in self.nodes.values():
            node.wait_running()
        wait_until(lambda: not waiting(), "the nodes to become schedulable", timeout=180, interval=0.5, seen=waiting)

    @contextlib.contextmanager
    def cut_off(self, name: str) -> Iterator[None]:
        """Drop all packets to and from a node within the block. Its kubelet and pods keep running."""
        machine.execute(["ip", "link", "set", name, "nomaster"])
        try:
            self._cut_off.add(name)
            self._route_services()
            yield
        finally:
            machine.execute(["ip", "link", "set", name, "master", BRIDGE])
            self._cut_off.discard(name)
            self._route_services()

    @contextlib.contextmanager
    def prometheus(self, *, interval: str = "5s", jobs: Sequence[objects.Object] = ()) -> Iterator[PrometheusProcess]:
        """Run a Prometheus that scrapes the kubelets' cAdvisor, node_exporter or its stand-in, and further jobs."""
        with Exporter() as exporter:
            exporters = scrape("node-exporter", exporter.address)
            usages = {name: NodeUsage(node) for name, node in self.nodes.items() if isinstance(node, NamespacedNode)}
            own = [node.exporter_address for node in self.nodes.values() if isinstance(node, VirtualNode)]
            exporters["static_configs"][0]["targets"] += own
            exporter.put(
                "nodes",
                lambda _: "".join(one.exposition() for name, one in usages.items() if name not in self._cut_off),
            )
            scraped = [exporters, *self.cadvisor_jobs(), *jobs]
            with PrometheusProcess(self.plane.run, scraped, interval=interval) as started:
                yield started

    def cadvisor_jobs(self) -> Iterator[objects.Object]:
        """Yield Prometheus' scrape job for each kubelet's cAdvisor."""
        for name, node in self.nodes.items():
            job = scrape(name, f"{node.address}:10250", path="/metrics/cadvisor", labels={"node": name})
            access = {"tls_config": {"insecure_skip_verify": True}, "bearer_token": self.plane.admin.token}
            yield job | {"scheme": "https", **access}

    def _route_services(self) -> None:
        """Let the control plane, which has no kube-proxy, reach ClusterIPs through a connected node that has one."""
        proxying = (node for node in self.nodes.values() if isinstance(node, NamespacedNode))
        if connected := [node for node in proxying if node.name not in self._cut_off]:
            machine.execute(["ip", "route", "replace", "10.96.0.0/16", "via", connected[0].address])


@contextlib.contextmanager
def real_cluster(
    count: int = 2,
    *,
    shape: Shape | Sequence[Shape] | None = None,
    options: ControlPlaneOptions | None = None,
) -> Iterator[RealCluster]:
    """Start a control plane with the real nodes `node-1` to `node-<count>`, and remove it all on exit.

    Within the block, the calling thread and what it starts are in the cluster's network namespace: they reach nodes,
    pods and ClusterIPs, and nothing else. The nodes that `options` asks for are KWOK's, named `kwok-1` and so on.
    `shape` is that of all nodes, or a list with one for each; its type decides whether a node has its own kernel.

    Raises:
        ProgramError: the machine cannot run real nodes, their programs are not built, or one of them failed.
    """
    binaries, programs, hierarchy = build.current(), software.current(), machine.cgroup_hierarchy()
    if (reason := machine.unsupported()) or hierarchy is None:
        raise ProgramError(reason)
    if not (binaries.complete and programs.complete):
        raise ProgramError("the node binaries are not built: run `make build-nodes`")
    options = options or ControlPlaneOptions(kwok=False, scheduler=configs.without_extender())
    numbers = range(1, count + 1)
    shapes = shape if isinstance(shape, Sequence) else [shape or NamespacedShape()] * count
    with bridged_network(), ControlPlane(binaries, _admitting(numbers, options)) as plane:
        cgroups = plane.run.cgroup(hierarchy)
        machine.delegate_controllers(cgroups)
        nodes = [
            VirtualNode(number, plane, shape=its)
            if isinstance(its, VirtualShape)
            else NamespacedNode(number, plane, shape=its, cgroups=cgroups)
            for number, its in zip(numbers, shapes, strict=True)
        ]
        for node in nodes:
            node.boot(peers=nodes)
        for node in nodes:
            node.wait_running()
        cluster = RealCluster(plane, nodes)
        cluster.import_program(programs.workload.path("workload"), images.WORKLOAD_IMAGE)
        for node in nodes:
            node.join()
        cluster.wait_ready()
        plane.add_nodes(options.nodes, prefix="kwok")
        with following_pod_logs(plane.run, [node.root for node in nodes]):
            yield cluster


def _admitting(numbers: range, options: ControlPlaneOptions) -> ControlPlaneOptions:
    """Return the options with the users and flags that real nodes need."""
    groups = {"system:kube-proxy": (), **{f"system:node:node-{number}": ("system:nodes",) for number in numbers}}
    users = [configs.User(name=name, token=secrets.token_hex(16), groups=its) for name, its in groups.items()]
    return replace(
        options,
        nodes=0,
        users=(*options.users, *users),
        apiserver_flags=(*_APISERVER_FLAGS, *options.apiserver_flags),
        kwok_flags=(*_KWOK_FLAGS, *options.kwok_flags),
    )


@contextlib.contextmanager
def bridged_network() -> Iterator[None]:
    """Enter a network namespace with a bridge for the nodes, whose address leads to all servers on loopback."""
    with machine.network_namespace():
        # Without an address of its own, a bridge changes it whenever a port comes or goes.
        machine.execute(f"ip link add {BRIDGE} up address 02:00:00:00:00:01 type bridge".split())
        machine.execute(f"ip address add {GATEWAY}/24 dev {BRIDGE}".split())
        Path(f"/proc/sys/net/ipv4/conf/{BRIDGE}/route_localnet").write_text("1")
        with contextlib.suppress(FileNotFoundError):  # between nodes the bridge is a plain switch
            Path("/proc/sys/net/bridge/bridge-nf-call-iptables").write_text("0")
        for chain in ("PREROUTING", "OUTPUT"):
            machine.execute(f"iptables -w -t nat -A {chain} -d {GATEWAY} -j DNAT --to-destination 127.0.0.1".split())
        yield
