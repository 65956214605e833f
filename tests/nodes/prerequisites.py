"""The cluster that the installation guide presumes: kubeadm's kube-scheduler, DNS, Prometheus, and the images.

The control-plane node is reported as overloaded, so a pod that prefers it shows whether the extender was asked.
"""

import base64
import shutil
import time
from contextlib import contextmanager, suppress

import requests
import yaml

from controlplane import objects
from controlplane.exporter import Exporter, memory_gauges
from controlplane.nodes import software
from controlplane.nodes.images import ProgramImage
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.nodes.node import GATEWAY, from_pods
from controlplane.processes import Command
from controlplane.programs import kubernetes, prometheus
from controlplane.waiting import wait_until
from tests.nodes import guide

HOST = "node-1"
WORKERS = ("node-2", "node-3")
ROLE = "node-role.kubernetes.io/control-plane"
TOLERATIONS = [{"key": ROLE, "effect": "NoSchedule"}]
SHAPE = NamespacedShape(cores=1.5, kubelet_flags=(f"--cluster-dns={GATEWAY}", "--cluster-domain=cluster.local"))
NEXT_TAG = "next"
KUBEADM = guide.ROOT / "build/kubeadm/bin/kubeadm"
_PROMETHEUS = "10.96.0.90"


@contextmanager
def provided(cluster):
    """Add all that to three real nodes of `SHAPE` that have no scheduler."""
    version = cluster.plane.admin.get("/version")["gitVersion"]
    import_images(cluster.plane, cluster.nodes.values())
    _start_scheduler(cluster, version)
    with _dns(cluster), _node_exporter(cluster) as exporter:
        _start_prometheus(cluster, exporter)
        yield cluster


def import_images(plane, nodes):
    """Give these nodes the images that an installation pulls."""
    version = plane.admin.get("/version")["gitVersion"]
    pause = ProgramImage("registry.k8s.io/pause:3.10", software.current().workload.folder / "workload")
    # As root like the published image, or it could not read the host's keys.
    program = plane.binaries.folder / "kube-scheduler"
    scheduler = ProgramImage(f"registry.k8s.io/kube-scheduler:{version}", program, user="0")
    for node in nodes:
        for name, archive in guide.images().items():
            node.import_image(archive, name)
            node.execute("ctr", "-n=k8s.io", "images", "tag", name, f"{name.rpartition(':')[0]}:{NEXT_TAG}")
        for image in (pause, scheduler):
            node.import_image(image.write(plane.run.folder / "image.tar"), image.name)


def _start_scheduler(cluster, version):
    """Leave what `kubeadm init` leaves for kube-scheduler: kubeconfigs, its own ConfigMap and a static pod."""
    plane, host = cluster.plane, cluster.nodes[HOST]
    plane.admin.patch(f"/api/v1/nodes/{HOST}", {"metadata": {"labels": {ROLE: ""}}, "spec": {"taints": TOLERATIONS}})
    authority = base64.b64encode(kubernetes.ca_file(plane.run).read_bytes()).decode()
    for name, file in {"admin": plane.admin_kubeconfig, "scheduler": plane.scheduler_kubeconfig}.items():
        config = yaml.safe_load(file.read_text())
        config["clusters"][0]["cluster"] = {"server": from_pods(plane.server), "certificate-authority-data": authority}
        host.write(f"/etc/kubernetes/{name}.conf", yaml.safe_dump(config))
    shutil.copy(KUBEADM, host.root / "opt/bin")
    settings = {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", "kubernetesVersion": version}
    host.write("/kubeadm.yaml", yaml.safe_dump(settings))
    for phase in ("control-plane scheduler", "upload-config kubeadm"):
        host.execute("kubeadm", "init", "phase", *phase.split(), "--config=/kubeadm.yaml")


@contextmanager
def at_presets_address(cluster, server):
    """Let pods reach a Prometheus of this machine by the name that the shipped policy has for it."""
    api, port = cluster.plane.admin, int(server.url.rpartition(":")[2])
    api.create("/api/v1/namespaces", {"metadata": {"name": "monitoring"}})
    service = {"metadata": {"name": "prometheus"}, "spec": {"clusterIP": _PROMETHEUS, "ports": [{"port": 9090}]}}
    api.create("/api/v1/namespaces/monitoring/services", service)
    endpoints = {
        "metadata": {"name": "prometheus", "labels": {"kubernetes.io/service-name": "prometheus"}},
        "addressType": "IPv4",
        "endpoints": [{"addresses": [GATEWAY]}],
        "ports": [{"name": "", "port": port}],
    }
    api.create("/apis/discovery.k8s.io/v1/namespaces/monitoring/endpointslices", endpoints)
    with _dns(cluster):
        yield


def _dns(cluster):
    options = "--no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --listen-address=127.0.0.1"
    record = f"--host-record=prometheus.monitoring.svc.cluster.local,{_PROMETHEUS}"
    arguments = ["/usr/sbin/dnsmasq", *options.split(), "--bind-interfaces", record]
    return cluster.plane.run.program(Command(name="dns", arguments=arguments))


@contextmanager
def _node_exporter(cluster):
    """Serve made-up figures of the nodes: real ones would depend on what else the machine does."""

    def exposition(_):
        now, lines = time.monotonic(), []
        for node in cluster.nodes:
            idle, waiting = (0, 0.02) if node == HOST else (0.9, 0)
            lines.append(f'node_cpu_seconds_total{{node="{node}",cpu="0",mode="idle"}} {idle * now}\n')
            lines += (
                f'node_pressure_{resource}_waiting_seconds_total{{node="{node}"}} {waiting * now}\n'
                for resource in ("cpu", "memory", "io")
            )
            lines += (f'{metric}{{node="{node}"}} {value}\n' for metric, value in memory_gauges(0.0).items())
        return "".join(lines)

    with Exporter() as exporter:
        exporter.put("nodes", exposition)
        yield exporter


def _start_prometheus(cluster, exporter):
    """Run the machine's Prometheus as a pod, behind the Service that the shipped policy names."""
    plane = cluster.plane
    jobs = [prometheus.scrape("node-exporter", from_pods(exporter.address)), *cluster.cadvisor_jobs()]
    cluster.nodes[HOST].write("/etc/prometheus.yaml", prometheus.configuration(jobs, interval="15s"))
    files = {"prometheus": prometheus.find_installed("prometheus"), "configuration": "/etc/prometheus.yaml"}
    container = {
        "name": "prometheus",
        "image": next(iter(guide.images())),  # for its C library
        "command": ["/prometheus", "--config.file=/configuration", "--storage.tsdb.path=/tmp/data"],
        "volumeMounts": [{"name": name, "mountPath": f"/{name}", "readOnly": True} for name in files],
    }
    volumes = [{"name": name, "hostPath": {"path": path}} for name, path in files.items()]
    shape = objects.PodShape(spec={"containers": [container], "volumes": volumes, "nodeName": HOST})
    plane.kubectl("create", "namespace", "monitoring")
    plane.admin.create("/apis/apps/v1/namespaces/monitoring/deployments", objects.deployment("prometheus", 1, shape))
    plane.kubectl("-n=monitoring", "expose", "deployment/prometheus", "--port=9090", f"--cluster-ip={_PROMETHEUS}")
    wait_until(_has_rates, "Prometheus to have a minute of samples", timeout=300, interval=3)


def _has_rates():
    with requests.Session() as session, suppress(requests.RequestException):
        session.trust_env = False
        query = {"query": "up offset 1m == 1"}
        return session.get(f"http://{_PROMETHEUS}:9090/api/v1/query", params=query, timeout=5).json()["data"]["result"]
    return None
