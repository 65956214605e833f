"""Fixtures that serve a small cluster over HTTP, and a kubeconfig for it."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from sources.kube.custom_resources import records_path
from sources.kube.listing import DESCHEDULER_KINDS
from tests.descheduler.site import Site
from tests.raw import raw_workload
from tests.sources.http_fake import HttpFake, Reply, serve

APPLIED = {"kubectl.kubernetes.io/last-applied-configuration": '{"env": [{"name": "DB_PASSWORD", "value": "secret"}]}'}


@pytest.fixture
def api_server() -> Iterator[HttpFake]:
    """Serve the lists of a cluster of three nodes; `web-1` waits for a place. kubectl wrote all objects."""
    site, fake = Site(place=lambda _pod: None), HttpFake()
    site.server.put(*raw_workload("web", nodes=("n1", None)))
    for plural, name in (("deployments", "web"), ("replicasets", "web-rs"), ("pods", "web-0"), ("nodes", "n1")):
        site.edit(plural, name, {"metadata": {"annotations": APPLIED}})
    for path in (*(kind.path for kind in DESCHEDULER_KINDS), records_path("bayplan-system")):
        fake.script(path, Reply(body=site.server.request("GET", path).body))
    with serve(fake):
        yield fake


@pytest.fixture
def kubeconfig(tmp_path: Path, api_server: HttpFake) -> str:
    return str(_kubeconfig(tmp_path, api_server.url))


def _kubeconfig(folder: Path, url: str) -> Path:
    content = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "c",
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": url}}],
        "users": [{"name": "u", "user": {}}],
    }
    file = folder / "kubeconfig"
    file.write_text(json.dumps(content))
    return file
