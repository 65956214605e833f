"""Bayplan as pods on real nodes: the guide's steps for one layout, and what shows that the pods work."""

import functools
import json
import re
import secrets
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

import yaml

from controlplane import objects
from controlplane.waiting import wait_until
from sources.kube.decode.fields import unix_seconds
from tests import upgrade_page
from tests.e2e.scenes import is_ready, node_of
from tests.manifests import NAMESPACE
from tests.nodes import guide
from tests.nodes.prerequisites import HOST, NEXT_TAG, TOLERATIONS
from tests.nodes.workloads import workload

wait = functools.partial(wait_until, timeout=300, interval=1)
_HTTP_TIMEOUT = 0.5
_PROBED = "default"  # the extender advises the pods of this namespace, so it is always in `enforce`
_DEFAULT_PODS = f"/api/v1/namespaces/{_PROBED}/pods"
_HELM = "helm upgrade --install bayplan deploy/chart -n bayplan-system --create-namespace -f values.yaml"
# The workloads of these tests are piled up on purpose.
_POLICY = {"rules": {"evenOut": {"enabled": False}}}


class ProbePlacement(NamedTuple):
    """How a pod was placed. Unfiltered is `expected` after a timeout, and under a leader whose pod is starting."""

    filtered: bool
    expected: bool
    seconds: float


class GuidedInstallation:
    """One layout, rendered and applied with kubectl, or installed with Helm and the further values `helm`."""

    def __init__(self, cluster, folder, layout, *, helm=None):
        self.cluster = cluster
        self.api = cluster.plane.admin
        self.checkout = guide.Checkout(folder, cluster.plane)
        self.run = self.checkout.run
        self.layout = layout
        self.base = layout == "base"
        self.path = f"deploy/recipes/{layout}"  # has the files for the control-plane host
        self.scheduler = "bayplan-scheduler" if self.base else "default-scheduler"
        self.doctor = "bayplan doctor"
        if not self.base:
            self.doctor += f" --scheduler-config {self.path}/scheduler-configuration.yaml"
        self.host_files = cluster.nodes[HOST].root / "etc/kubernetes/bayplan"
        self._helm = helm

    def install(self):
        """Write the policy, apply it, and configure the control-plane host."""
        values = {"image": {"registry": guide.REGISTRY}, "layout": self.layout} | (self._helm or {})
        (self.checkout.folder / "values.yaml").write_text(yaml.safe_dump(values))
        if self.layout == "control-plane-host":
            self.checkout.edit("deploy/recipes/namespace.yaml", ": restricted", ": privileged")
        self.configure(**_POLICY)
        if self.layout == "service":
            self.run(*(one for one in guide.commands(guide.OWN_SCHEDULER) if "kubeadm" not in one))
        self.apply()
        if not self.base:
            self.wait_rolled_out()
            self.host_files.mkdir()
            folder = self.checkout.folder
            shutil.copy(folder / self.path / "scheduler-configuration.yaml", self.host_files / "scheduler.yaml")
            for name in ("ca.crt", "client.crt", "client.key") if self.layout == "service" else ():
                shutil.copy(folder / "certificates" / name, self.host_files)
            self._reconfigure(yaml.safe_load((folder / self.path / "kubeadm-scheduler.yaml").read_text())["scheduler"])

    def configure(self, *namespaces, **policy):
        """Write where else Bayplan acts, and further settings of its policy. `apply` brings them in."""
        self.checkout.edit_values(yaml.safe_dump({"enforce": [_PROBED, *namespaces], "policy": policy}))

    def apply(self):
        """Install or upgrade."""
        if self._helm is None:
            self.checkout.render()
            printed = self.run(guide.namespace_command(), guide.apply_command())
        else:
            printed = self.run(_HELM)
        assert "Warning" not in printed

    def wait_rolled_out(self):
        """Wait until the new pods are Ready and the old ones are gone."""
        self.run(guide.command("5.", "rollout status"))
        wait(lambda: not any("deletionTimestamp" in pod["metadata"] for pod in self.pods()), "old pods to end")

    def verify(self):
        """Step 5, with a pod that is placed and explained before `doctor` runs; return what it printed."""
        *waits, doctor = guide.commands("5.")
        overrides = json.dumps({"spec": {"schedulerName": self.scheduler}})
        return self.run(
            *waits,
            f"kubectl run asks --image=registry.k8s.io/pause:3.10 --overrides='{overrides}'",
            "kubectl wait pod/asks --for=condition=Ready --timeout=2m",
            "bayplan explain pod default/asks -o wide",
            "kubectl delete pod asks",
            doctor.replace("bayplan doctor", self.doctor),
        )

    def upgrade(self):
        """Upgrade to the same images under another tag."""
        self.checkout.edit_values(yaml.safe_dump({"image": {"tag": NEXT_TAG}}))
        self.apply()
        self.wait_rolled_out()
        assert all(pod["spec"]["containers"][-1]["image"].endswith(NEXT_TAG) for pod in self.extenders())

    def remove(self):
        """Follow the page on removing."""
        self.cluster.plane.wait_established()
        if self._helm is None:
            self.run(*upgrade_page.commands(upgrade_page.DRAINS_OFF))
        self.run(upgrade_page.command(upgrade_page.WITH_KUSTOMIZE, "delete cronjob"))
        if self.base:
            self.run(upgrade_page.command(upgrade_page.WITH_KUSTOMIZE, "enrolment stop"))
        if self.host_files.exists():
            self._reconfigure({})
            shutil.rmtree(self.host_files)
        self.run(upgrade_page.command(upgrade_page.SAVE, "get evictionrecords"))
        if self._helm is None:
            self.run(upgrade_page.command(upgrade_page.WITH_KUSTOMIZE, "delete -f"))
        else:
            self.run(*upgrade_page.commands(upgrade_page.WITH_HELM))
        self.run(upgrade_page.command(upgrade_page.CHECK, "bayplan give-back"))

    def _reconfigure(self, section):
        """Give kubeadm this `scheduler` section, and wait until the restarted kube-scheduler leads."""
        host, before = self.cluster.nodes[HOST], self.holder("kube-scheduler", "kube-system")
        read, *phases = (one for one in guide.commands(guide.OWN_SCHEDULER) if "kubeadm" in one)
        self.run(read)
        settings = yaml.safe_load((self.checkout.folder / "kubeadm.yaml").read_text())
        host.write("/kubeadm.yaml", yaml.safe_dump(settings | {"scheduler": section}))
        for phase in phases:
            host.execute("sh", "-c", phase)
        wait(lambda: self.holder("kube-scheduler", "kube-system") not in {before, ""}, "kube-scheduler to restart")

    def holder(self, lease, namespace=NAMESPACE):
        """Return who holds a Lease."""
        path = f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases/{lease}"
        return self.api.get(path)["spec"].get("holderIdentity", "")

    def pods(self, components="extender,scheduler,descheduler"):
        """Return Bayplan's pods."""
        selector = f"app.kubernetes.io/component in ({components})"
        return self.api.items(f"/api/v1/namespaces/{NAMESPACE}/pods", labelSelector=selector)

    def extenders(self):
        """Return the Ready pods that have an extender."""
        return list(filter(is_ready, self.pods("extender,scheduler")))

    def custom(self, plural):
        """Return the objects of one of Bayplan's kinds."""
        return self.api.items(f"/apis/bayplan.dev/v1alpha1/namespaces/{NAMESPACE}/{plural}")

    def called_extender(self):
        """Return the pod whose extender kube-scheduler calls now, once every replica has signals."""

        def metric(pod, name):
            path = f"/api/v1/namespaces/{NAMESPACE}/pods/{pod['metadata']['name']}:8889/proxy/metrics"
            text = self.cluster.plane.kubectl("get", "--raw", path)
            return sum(map(float, re.findall(rf"(?m)^bayplan_extender_{name}\S* (\S+)", text)))

        wait(lambda: [metric(pod, "refusable_nodes") for pod in self.extenders()] == [1, 1], "signals", interval=3)
        before = [(pod, metric(pod, "request_seconds_count")) for pod in self.extenders()]
        self.wait_filtering()
        return next(pod for pod, calls in before if metric(pod, "request_seconds_count") > calls)

    def place(self):
        """Return the node of a new pod that prefers the overloaded host, and delete the pod."""
        name = f"prefers-{secrets.token_hex(4)}"
        term = {
            "weight": 100,
            "preference": {"matchExpressions": [{"key": TOLERATIONS[0]["key"], "operator": "Exists"}]},
        }
        shape = workload(
            schedulerName=self.scheduler,
            tolerations=TOLERATIONS,
            affinity={"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [term]}},
            volumes=[{"name": "scratch", "configMap": {"name": "absent"}}],  # spares the kubelet starting it
            automountServiceAccountToken=False,
        )
        with self.api.clone() as api:
            api.create(_DEFAULT_PODS, objects.pod(name, shape))
            try:
                return wait(lambda: node_of(api.get(f"{_DEFAULT_PODS}/{name}")), f"a node for {name}", interval=0.1)
            finally:
                api.delete(f"{_DEFAULT_PODS}/{name}", gracePeriodSeconds="0")

    def wait_filtering(self):
        """Wait until five pods in a row are kept off the overloaded host."""
        wait(lambda: all(self.place() != HOST for _ in range(5)), "the extender to refuse the host", timeout=120)

    @contextmanager
    def load(self, record_property):
        """Place pods one after the other during the block; yield the growing list of `ProbePlacement`."""
        placed, ended = [], threading.Event()

        def keep_placing():
            while not ended.wait(0.1):
                began = time.monotonic()
                filtered = self.place() != HOST
                seconds = time.monotonic() - began
                expected = filtered or seconds > _HTTP_TIMEOUT or (self.base and self._leader_is_starting())
                placed.append(ProbePlacement(filtered, expected, seconds))

        with ThreadPoolExecutor() as pool:
            placing = pool.submit(keep_placing)
            try:
                yield placed
            finally:
                ended.set()
            placing.result()
        unfiltered, longest = sum(not one.filtered for one in placed), max(one.seconds for one in placed)
        record_property("pods", f"{len(placed)}, {unfiltered} unfiltered, longest wait {longest:.1f} s")

    def _leader_is_starting(self):
        with self.api.clone() as api:
            lease = api.get(f"/apis/coordination.k8s.io/v1/namespaces/{NAMESPACE}/leases/bayplan-scheduler")["spec"]
            pods = api.items(f"/api/v1/namespaces/{NAMESPACE}/pods")
        return any(
            unix_seconds(lease["acquireTime"]) - unix_seconds(pod["metadata"]["creationTimestamp"]) < 30
            and time.time() - unix_seconds(lease["acquireTime"]) < 60
            for pod in pods
            if lease["holderIdentity"].startswith(pod["metadata"]["name"])
        )

    def processes(self, *components):
        """Yield the /proc folder of each process of the Deployments and the DaemonSet."""
        for pod in self.pods(*components):
            for status in pod["status"]["containerStatuses"] if pod["spec"]["restartPolicy"] == "Always" else ():
                group = f"kubepods/burstable/pod{pod['metadata']['uid']}/{status['containerID'].rpartition('/')[2]}"
                members = self.cluster.nodes[node_of(pod)].cgroup / group / "cgroup.procs"
                yield from (Path("/proc", pid) for pid in members.read_text().split())

    def connections(self):
        """Return direction, protocol and port of the pods' connections that their nodes have tracked, after NAT."""
        found = set()
        api_port = self.cluster.plane.server.rpartition(":")[2]
        for pod in self.pods():
            address = pod["status"].get("podIP")
            if not address or pod["spec"].get("hostNetwork"):
                continue
            node = self.cluster.nodes[node_of(pod)]
            kubelet = node.pod_cidr.replace("0/24", "1")  # NetworkPolicies always admit a pod's own node
            table = node.execute("cat", "/proc/net/nf_conntrack")
            for protocol, client, server, port in re.findall(r"(tcp|udp) .*?src=(\S+).*src=(\S+).*sport=(\d+)", table):
                if client == address:
                    found.add(("egress", protocol.upper(), 6443 if port == api_port else int(port)))
                elif server == address and client != kubelet:
                    found.add(("ingress", protocol.upper(), int(port)))
        return found

    def open_ports(self):
        """Return the same for what the installed NetworkPolicies admit."""
        containers = [container for pod in self.pods() for container in pod["spec"]["containers"]]
        named = {port["name"]: port["containerPort"] for one in containers for port in one.get("ports", ())}
        return {
            (direction, port["protocol"], named.get(port["port"], port["port"]))
            for policy in self.api.items(f"/apis/networking.k8s.io/v1/namespaces/{NAMESPACE}/networkpolicies")
            for direction in ("ingress", "egress")
            for rule in policy["spec"].get(direction, ())
            for port in rule["ports"]
        }
