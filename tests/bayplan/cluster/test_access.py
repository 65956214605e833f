"""The cluster of a kubeconfig: whatever it says no with ends the command with its code and names the kubeconfig."""

import json
from pathlib import Path

import pytest

from bayplan.cluster.access import cluster_connection
from bayplan.exits import EXPIRED_HINT, ClusterUnreachable
from sources.kube.api import ApiError, Forbidden, NotFound, TimedOut, Unauthorized


@pytest.fixture
def kubeconfig(tmp_path: Path) -> Path:
    """A kubeconfig of a server that nobody asks here."""
    content = {
        "current-context": "c",
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": "http://127.0.0.1:9"}}],
        "users": [{"name": "u", "user": {}}],
    }
    file = tmp_path / "kubeconfig"
    file.write_text(json.dumps(content))
    return file


@pytest.mark.parametrize(
    ("error", "message"),
    [
        (
            NotFound(404, message="404 page not found"),
            "kubeconfig FILE: resource type not found; is Bayplan installed? 404: 404 page not found",
        ),
        (Unauthorized(401, reason="Unauthorized"), f"kubeconfig FILE: 401 Unauthorized; {EXPIRED_HINT}"),
        (Forbidden(403, message="plans is forbidden"), "kubeconfig FILE: 403: plans is forbidden"),
        (TimedOut("GET http://x: no answer"), "GET http://x: no answer"),
    ],
)
def test_a_refusal_names_the_kubeconfig(kubeconfig: Path, error: ApiError, message: str) -> None:
    with pytest.raises(ClusterUnreachable) as caught, cluster_connection(kubeconfig):
        raise error

    assert caught.value.message == message.replace("FILE", str(kubeconfig))


def test_without_any_kubeconfig_the_places_are_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    monkeypatch.setenv("HOME", str(tmp_path))

    with pytest.raises(ClusterUnreachable) as caught, cluster_connection(None):
        pass

    places = ("--kubeconfig", "BAYPLAN_KUBECONFIG", "KUBECONFIG", f"{tmp_path}/.kube/config", "ServiceAccount")
    assert all(place in caught.value.message for place in places)
