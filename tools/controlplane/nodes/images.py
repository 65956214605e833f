"""OCI images of one program, as archives to import or from a registry to pull."""

import contextlib
import hashlib
import io
import json
import tarfile
import threading
import time
from collections.abc import Iterator, Mapping
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from controlplane.nodes.machine import execute
from controlplane.objects import Object

# On every node from its start. Without arguments it only waits, so it is also the pods' sandbox image.
WORKLOAD_IMAGE = "registry.invalid/workload:1"
# The nodes pull images of `registry.invalid` from this port of the cluster's own network namespace.
REGISTRY_PORT = 5000
_MEDIA = "application/vnd.oci.image."
_MANIFEST = f"{_MEDIA}manifest.v1+json"


class ProgramImage:
    """An image that runs one program from /usr/local/bin, by default not as root, with a writable /scratch.

    `files` has what else it needs, such as shared libraries.
    """

    def __init__(
        self, name: str, program: Path, *, user: str = "65532:65532", files: Mapping[str, bytes] | None = None
    ) -> None:
        self.name = name
        self.blobs: dict[str, bytes] = {}
        # With the name in the layer, a node that has the same program under another name still has to pull it.
        own = {f"usr/local/bin/{program.name}": program.read_bytes(), "image-name": name.encode(), "scratch/": b""}
        self.layer = self._add(_tar({**(files or {}), **own}), f"{_MEDIA}layer.v1.tar")
        settings = {
            "os": "linux",
            "architecture": execute(["dpkg", "--print-architecture"]).strip(),
            "config": {"Entrypoint": [program.name], "Env": ["PATH=/usr/local/bin"], "User": user},
            "rootfs": {"type": "layers", "diff_ids": [self.layer["digest"]]},
        }
        config = self._add(json.dumps(settings).encode(), f"{_MEDIA}config.v1+json")
        manifest = {"schemaVersion": 2, "mediaType": _MANIFEST, "config": config, "layers": [self.layer]}
        self.manifest = self._add(json.dumps(manifest).encode(), _MANIFEST)

    def write(self, archive: Path) -> Path:
        """Write it as an OCI archive."""
        index = {"schemaVersion": 2, "manifests": [self.manifest]}
        files = {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}', "index.json": json.dumps(index).encode()}
        files |= {f"blobs/{digest.replace(':', '/')}": data for digest, data in self.blobs.items()}
        archive.write_bytes(_tar(files))
        return archive

    def _add(self, data: bytes, media_type: str) -> Object:
        digest = f"sha256:{hashlib.sha256(data).hexdigest()}"
        self.blobs[digest] = data
        return {"mediaType": media_type, "digest": digest, "size": len(data)}


def qualified(name: str) -> str:
    """Return the name under which containerd looks for the image that a pod names."""
    first, slash, _ = name.partition("/")
    if not (slash and (first == "localhost" or "." in first or ":" in first)):
        name = f"docker.io/{name}" if slash else f"docker.io/library/{name}"
    return name if ":" in name.rpartition("/")[2] else f"{name}:latest"


@contextlib.contextmanager
def registry(image: ProgramImage, *, pull_seconds: float = 0) -> Iterator[None]:
    """Serve one image of `registry.invalid` to the nodes of the running cluster; its layer takes `pull_seconds`."""
    repository, _, tag = image.name.partition("/")[2].partition(":")
    manifest = image.manifest["digest"]
    digests = {f"/v2/{repository}/blobs/{digest}": digest for digest in image.blobs}
    digests |= {f"/v2/{repository}/manifests/{reference}": manifest for reference in (tag, manifest)}

    class RegistryHandler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            digest = digests.get(self.path.partition("?")[0])
            if digest is None:
                self.send_error(HTTPStatus.NOT_FOUND)
                return
            self.send_response(HTTPStatus.OK)
            self.send_header("Content-Type", _MANIFEST if digest == manifest else "application/octet-stream")
            self.send_header("Content-Length", str(len(image.blobs[digest])))
            self.send_header("Docker-Content-Digest", digest)
            self.end_headers()
            if self.command == "GET":
                time.sleep(pull_seconds if digest == image.layer["digest"] else 0)
                self.wfile.write(image.blobs[digest])

        def do_HEAD(self) -> None:
            self.do_GET()

    with ThreadingHTTPServer(("127.0.0.1", REGISTRY_PORT), RegistryHandler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


def _tar(files: Mapping[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, data in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(data), 0o755
            if name.endswith("/"):
                entry.type, entry.mode = tarfile.DIRTYPE, 0o1777
            archive.addfile(entry, io.BytesIO(data))
    return buffer.getvalue()
