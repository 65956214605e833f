"""Creates pods whose address leads to a server of the test."""

from controlplane import objects
from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from launching.cluster_objects import PODS
from tests.e2e.isolated import POD_IP
from tests.e2e.scenes import is_ready


def add_pod(api, name, node, port):
    """Create a Ready pod at the pods' address, with a container of its name."""
    body = objects.pod(name, PodShape(spec={"nodeName": node}))
    body["metadata"]["labels"]["app.kubernetes.io/component"] = name
    body["spec"]["containers"][0] |= {"name": name, "ports": [{"name": "admin", "containerPort": port}]}
    api.create(PODS, body)
    wait_until(lambda: is_ready(api.get(f"{PODS}/{name}")), f"{name} to be Ready")
    api.patch(f"{PODS}/{name}/status", {"status": {"podIP": POD_IP, "podIPs": [{"ip": POD_IP}]}})
