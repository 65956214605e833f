"""Debian's nginx in front of Redis, as images and objects. nginx fetches a page through Webdis, and compresses it."""

import random
import re
import string
from copy import deepcopy
from pathlib import Path
from typing import Final

from controlplane import objects
from controlplane.nodes import software
from controlplane.nodes.cluster import RealCluster
from controlplane.nodes.images import WORKLOAD_IMAGE, ProgramImage
from controlplane.nodes.machine import execute, unsupported
from controlplane.objects import Object, PodShape
from evaluation.experiments import ResultsError

WEB: Final = "web"
STORE: Final = "store"
WEB_REPLICAS: Final = 4
WEB_ADDRESS: Final = "10.96.0.80"
STORE_ADDRESS: Final = "10.96.0.79"
_HEADLESS: Final = "None"
PORT: Final = 8080
POD_HEADER: Final = "X-Pod"
_PAGE_WORDS: Final = 25_000
SHORT_PAGE_BYTES: Final = 50_000
_PROGRAMS: Final = {"nginx": "usr/sbin/nginx", "redis-server": "usr/bin/redis-server", "webdis": "usr/bin/webdis"}
_PACKAGES: Final = ("nginx", "redis-server", "redis-tools", "webdis")
_NGINX: Final = f"""\
daemon off; pid /scratch/pid; error_log stderr; events {{}}
http {{
  access_log off; gzip on; gzip_types *; gzip_comp_level 6; proxy_buffers 64 8k;
  {" ".join(f"{kind}_temp_path /scratch/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))}
  server {{
    listen {PORT}; add_header {POD_HEADER} $hostname;
    location /ready {{ return 200; }}
    location /file {{ root /srv; }}
    location /page {{ proxy_pass http://{STORE_ADDRESS}:{PORT}/GET/page.txt; }}
  }}
}}
"""
_WEBDIS: Final = (
    f'{{"http_host": "0.0.0.0", "http_port": {PORT}, "threads": 1, "verbosity": 0, "logfile": "/scratch/log"}}'
)


def prepare_machine() -> None:
    """Build and fetch what nodes and servers need. That cannot be done from a cluster's network namespace."""
    if reason := unsupported():
        raise ResultsError(reason)
    software.ensure()
    software.ensure_packages(_PACKAGES)


def import_images(cluster: RealCluster) -> None:
    """Give every node an image of each server."""
    root = software.ensure_packages(_PACKAGES)
    for name, path in _PROGRAMS.items():
        files = _libraries(root / path, root) | {"etc/nginx.conf": _NGINX.encode(), "etc/webdis.json": _WEBDIS.encode()}
        image = ProgramImage(_image(name), root / path, files=files | {"srv/file": page()[:SHORT_PAGE_BYTES]})
        cluster.import_image(image.write(cluster.plane.run.folder / "image.tar"), image.name)


def _libraries(program: Path, root: Path) -> dict[str, bytes]:
    """Return the shared libraries of a program, each at a path where its loader looks."""
    folders = ":".join(str(folder) for folder in root.glob("**/lib/*-linux-gnu"))
    paths = re.findall(r"(/\S+) \(0x", execute(["env", f"LD_LIBRARY_PATH={folders}", "ldd", program]))
    return {path.removeprefix(str(root)).lstrip("/"): Path(path).read_bytes() for path in paths}


def _image(name: str) -> str:
    return f"registry.invalid/{name}:1"


def _container(name: str, *arguments: str, **fields: object) -> Object:
    resources = {"requests": {"cpu": "50m", "memory": "16Mi"}}
    return {"name": name, "image": _image(name), "args": [*arguments], "resources": resources, **fields}


def web_objects() -> list[Object]:
    """Return the Deployments, their Services and a PDB. Its volume keeps Redis in place, under either descheduler."""
    probe = {"httpGet": {"path": "/ready", "port": PORT}, "periodSeconds": 2, "timeoutSeconds": 10}
    lifecycle = {"preStop": {"sleep": {"seconds": 3}}}
    nginx = _container("nginx", "-e", "stderr", "-c", "/etc/nginx.conf", readinessProbe=probe, lifecycle=lifecycle)
    redis = _container("redis-server", "--dir", "/data", volumeMounts=[{"name": "data", "mountPath": "/data"}])
    webdis = _container("webdis", "/etc/webdis.json", readinessProbe={"tcpSocket": {"port": PORT}, "periodSeconds": 2})
    web = PodShape(scheduler="default-scheduler", spec={"containers": [nginx], "terminationGracePeriodSeconds": 10})
    store = PodShape(
        scheduler="default-scheduler",
        spec={"containers": [redis, webdis], "volumes": [{"name": "data", "emptyDir": {}}]},
    )
    return [
        objects.deployment(WEB, WEB_REPLICAS, web),
        objects.deployment(STORE, 1, store),
        _service(WEB, WEB_ADDRESS),
        _service(STORE, STORE_ADDRESS),
        objects.pdb(WEB, app=WEB, maxUnavailable=1),
    ]


def neighbour(number: int) -> Object:
    """Return the Deployment of a single pod that uses as much CPU as it is told to."""
    probe = {"httpGet": {"path": "/ready", "port": PORT}, "periodSeconds": 2, "timeoutSeconds": 10}
    container = _container("main", "-serve", image=WORKLOAD_IMAGE, readinessProbe=probe)
    return objects.deployment(f"neighbour-{number}", 1, PodShape(spec={"containers": [container]}))


def neighbour_service(number: int) -> Object:
    """Return a neighbour's Service. Without one, it would count as a busy worker, which stays."""
    return _service(f"neighbour-{number}", _HEADLESS)


def requesting(deployment: Object, millicores: int) -> Object:
    """Return a Deployment whose containers together request this much CPU."""
    changed = deepcopy(deployment)
    containers = changed["spec"]["template"]["spec"]["containers"]
    for container in containers:
        container["resources"]["requests"]["cpu"] = f"{millicores // len(containers)}m"
    return changed


def _service(app: str, address: str) -> Object:
    spec = {"selector": {"app": app}, "clusterIP": address, "ports": [{"port": PORT}]}
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": app}, "spec": spec}


def page() -> bytes:
    """Return the text that every request fetches."""
    chance = random.Random(0)  # noqa: S311  # repeatable, no secret
    words = ["".join(chance.choices(string.ascii_lowercase, k=chance.randint(2, 9))) for _ in range(2_000)]
    return " ".join(chance.choices(words, k=_PAGE_WORDS)).encode()
