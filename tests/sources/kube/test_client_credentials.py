"""Certificates, tokens, kubeconfigs and the pod's ServiceAccount, as the client uses or refuses them."""

from pathlib import Path

import pytest
import yaml
from kubernetes.config import ConfigException

from sources.kube.api import Misconfigured, TimedOut, Unauthorized, Unreachable
from sources.kube.client import connect
from tests.sources.http_fake import TLS, HttpFake, Reply
from tests.sources.kube.connections import PODS, kubeconfig


def test_certificate_of_an_unknown_authority_sends_nothing(tls_server: HttpFake, tmp_path: Path) -> None:
    other = {"certificate-authority": str(TLS / "other-ca.pem")}

    with pytest.raises(Unreachable, match="CERTIFICATE_VERIFY_FAILED"):
        connect(kubeconfig(tmp_path, tls_server.url, cluster=other)).request("GET", PODS)

    assert tls_server.asked == []


def test_a_password_in_the_address_is_not_repeated(tmp_path: Path) -> None:
    kube = connect(kubeconfig(tmp_path, "http://me:secret@127.0.0.1:9"))

    with pytest.raises(Unreachable, match=r"GET http://127\.0\.0\.1:9/") as refused:
        kube.request("GET", PODS)

    assert "secret" not in str(refused.value)


def test_https_with_its_own_authority(tls_server: HttpFake, tmp_path: Path) -> None:
    tls_server.script(PODS, Reply(body={"items": []}), Reply(body=b"y" * 1000, drip=0.02))
    kube = connect(kubeconfig(tmp_path, tls_server.url, cluster={"certificate-authority": str(TLS / "ca.pem")}))

    assert kube.request("GET", PODS).body == {"items": []}
    with pytest.raises(TimedOut):
        kube.request("GET", PODS, timeout=0.3)


def test_rotated_token_file_is_read_when_the_old_token_is_refused(server: HttpFake, tmp_path: Path) -> None:
    token = tmp_path / "token"
    token.write_text("old")
    kube = connect(kubeconfig(tmp_path, server.url, user={"tokenFile": str(token)}))
    server.script(PODS, Reply(), Reply(status=401, body={"reason": "Unauthorized"}), Reply())

    kube.request("GET", PODS)
    token.write_text("new")
    kube.request("POST", PODS, body={})

    assert [asked.headers["Authorization"] for asked in server.asked] == ["Bearer old", "Bearer old", "Bearer new"]


def test_token_that_stays_the_same_is_sent_once(server: HttpFake, tmp_path: Path) -> None:
    server.script(PODS, Reply(status=401, body={"reason": "Unauthorized"}))

    with pytest.raises(Unauthorized):
        connect(kubeconfig(tmp_path, server.url, user={"token": "t"})).request("GET", PODS)

    assert len(server.asked) == 1


def test_token_file_is_read_as_editors_save_it(server: HttpFake, tmp_path: Path) -> None:
    (tmp_path / "token").write_text("abc\r\n", encoding="utf-16")
    server.script(PODS, Reply())

    connect(kubeconfig(tmp_path, server.url, user={"tokenFile": "token"})).request("GET", PODS)

    assert server.asked[0].headers["Authorization"] == "Bearer abc"


def test_of_several_kubeconfigs_the_first_to_name_something_has_its_way(server: HttpFake, tmp_path: Path) -> None:
    first, second = tmp_path / "first", tmp_path / "second"
    for folder in (first, second):
        folder.mkdir()
        (folder / "token").write_text(folder.name)
    one = kubeconfig(first, server.url, user={"tokenFile": "token"})
    other = kubeconfig(second, "http://127.0.0.1:9", user={"tokenFile": "token"})
    other.write_bytes(other.read_text().replace("current-context: c", "current-context: gone").encode("utf-16"))
    content = yaml.safe_load(one.read_text())
    one.write_text(yaml.safe_dump({key: value for key, value in content.items() if key != "users"}))
    server.script(PODS, Reply())

    connect(Path(f"{tmp_path}/nowhere:{one}:{other}")).request("GET", PODS)

    assert server.asked[0].headers["Authorization"] == "Bearer second"


def test_credential_plugin_that_is_absent_is_told_with_its_hint(tmp_path: Path) -> None:
    plugin = {
        "apiVersion": "client.authentication.k8s.io/v1",
        "command": "bayplan-absent",
        "installHint": "get it",
    }

    with pytest.raises(Misconfigured, match=r"plugin bayplan-absent is not installed: get it$"):
        connect(kubeconfig(tmp_path, "http://127.0.0.1:9", user={"exec": plugin}))


def test_credential_plugin_that_fails_sends_nothing(server: HttpFake, tmp_path: Path) -> None:
    program = tmp_path / "bayplan-test-plugin"
    program.write_text("#!/bin/sh\nexit 3\n")
    program.chmod(0o755)
    plugin = {"apiVersion": "client.authentication.k8s.io/v1", "command": "./bayplan-test-plugin"}

    with pytest.raises(Misconfigured, match="returned no credentials"):
        connect(kubeconfig(tmp_path, server.url, user={"exec": plugin}))

    assert server.asked == []


@pytest.mark.parametrize("text", ["", "a: [", "[]", "clusters: []\n", "a: 1"], ids=repr)
def test_unusable_kubeconfig_says_which_file(tmp_path: Path, text: str) -> None:
    file = tmp_path / "config"
    file.write_text(text)

    with pytest.raises(Misconfigured, match=f"kubeconfig {file}: "):
        connect(file)


def test_missing_kubeconfig_is_told(tmp_path: Path) -> None:
    with pytest.raises(Misconfigured, match="nowhere"):
        connect(tmp_path / "nowhere")


def test_outside_a_pod_a_kubeconfig_is_needed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)

    with pytest.raises(Misconfigured, match=r"no kubeconfig \(--kubeconfig, BAYPLAN_KUBECONFIG or KUBECONFIG\), and"):
        connect(None)


def test_service_account_is_used_inside_a_pod(
    server: HttpFake, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    files = {"SERVICE_TOKEN_FILENAME": "token", "SERVICE_CERT_FILENAME": "ca.crt"}
    for constant, name in files.items():
        (tmp_path / name).write_text((TLS / "ca.pem").read_text() if name == "ca.crt" else "sa-token")
        monkeypatch.setattr(f"kubernetes.config.incluster_config.{constant}", str(tmp_path / name))
    host, port = server.url.removeprefix("http://").split(":")
    monkeypatch.setenv("KUBERNETES_SERVICE_HOST", host)
    monkeypatch.setenv("KUBERNETES_SERVICE_PORT", port)

    link = connect(None)._link

    assert link.host == f"https://{host}:{port}"
    assert link.call("GET", PODS, None).headers["Authorization"] == "bearer sa-token"
    (tmp_path / "token").write_text("")
    monkeypatch.setattr(link.configuration, "refresh_api_key_hook", _emptied)
    with pytest.raises(Misconfigured, match="token of https"):
        link.call("GET", PODS, None)


def _emptied(_: object) -> None:
    raise ConfigException("Token file exists but empty.")
