"""Each recipe for a managed Prometheus gets past a server that demands that cloud's credentials, also as they expire.

The vendors' real libraries run against token services on loopback.
"""

import hashlib
import hmac
import json
import os
import re
import socket
import sys
import threading
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from urllib.parse import parse_qs, quote

import pytest
import requests
import yaml
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from requests.structures import CaseInsensitiveDict

from policies.model.signals import Prometheus
from sources.prometheus import cloud as cloud_module
from sources.prometheus.cloud import _THREAD, CloudAuth, _azure_cloud
from sources.prometheus.responses import QueryRefused, SourceUnreachable
from tests.sources.http_fake import TLS, HttpFake, Reply, serve
from tests.sources.prometheus.answers import AT, INSTANT, one, success
from tests.sources.waiting import eventually

RECIPES = Path(__file__).parents[3] / "deploy/recipes"
QUERY = 'sum by (node) (up{job=~"a b|c+d"}) * 2'


@pytest.fixture(autouse=True)
def _no_real_cloud(monkeypatch, tmp_path):
    """Hide this machine's logins and programs, and refuse every host but loopback."""
    for name in [name for name in os.environ if name.startswith(("AWS_", "GOOGLE_", "AZURE_", "CLOUDSDK_"))]:
        monkeypatch.delenv(name)
    for name, value in {
        "HOME": tmp_path,
        "PATH": tmp_path,
        "AWS_EC2_METADATA_DISABLED": "true",
        "AZURE_TOKEN_CREDENTIALS": "WorkloadIdentityCredential",  # the rest of the chain asks a metadata address
        "no_proxy": "*",
    }.items():
        monkeypatch.setenv(name, str(value))
    resolve = socket.getaddrinfo

    def only_loopback(host, *more, **options):
        if host != "127.0.0.1":
            raise socket.gaierror(f"{host} is not loopback")
        return resolve(host, *more, **options)

    monkeypatch.setattr(socket, "getaddrinfo", only_loopback)
    yield
    for thread in threading.enumerate():  # none may outlive these precautions
        if thread.name == _THREAD:
            thread.join()


class _Demanding(HttpFake):
    """A Prometheus that answers only requests that `admits` accepts, and none with a long URL."""

    def __init__(self, admits):
        super().__init__()
        self._admits = admits

    def next_reply(self, asked):
        asked = replace(asked, headers=CaseInsensitiveDict(asked.headers))
        self.asked.append(asked)
        if len(asked.query.get("query", "")) > 1000:
            return Reply(status=414)
        return Reply(body=success(one())) if self._admits(asked) else Reply(status=403, body={"error": "denied"})


def check_recipe(cloud, admits, opening):
    settings = yaml.safe_load((RECIPES / f"{cloud}-prometheus.yaml").read_text())["policy"]["signals"]["prometheus"]
    assert Prometheus.model_validate(settings).cloud_auth == cloud
    with serve(_Demanding(admits)) as server:
        with pytest.raises(QueryRefused, match="denied"):
            opening(url=server.url).instant(QUERY, AT)
        source = opening(**settings | {"url": server.url, "timeout": 60.0})
        assert [len(source.instant(query, AT)) for query in (QUERY, QUERY, QUERY + " " * 1000)] == [1, 1, 1]
    assert (server.asked[-1].method, server.asked[-1].path) == ("POST", INSTANT)
    return server.asked[-1].headers["Authorization"]


def newest_token(issuer):
    return lambda asked: asked.headers.get("Authorization") == f"Bearer token-{len(issuer.asked)}"


def tokens():
    return [Reply(body={"access_token": f"token-{n}", "expires_in": life}) for n, life in ((1, 0), (2, 0), (3, 3600))]


def has_valid_signature(asked):
    """Check a request by AWS's description of Signature Version 4, without botocore."""
    found = re.fullmatch(
        r"AWS4-HMAC-SHA256 Credential=(KEY\d+)/(\d+/eu-west-1/aps/aws4_request), SignedHeaders=(\S+), Signature=(\w+)",
        asked.headers.get("Authorization", ""),
    )
    if found is None:
        return False
    key_id, scope, names, signature = found.groups()
    headers = asked.headers
    query = "&".join(f"{name}={quote(value, safe='')}" for name, value in sorted(asked.query.items()))
    signed = "".join(f"{name}:{headers[name]}\n" for name in names.split(";"))
    request = "\n".join((asked.method, asked.path, query, signed, names, hashlib.sha256(asked.body).hexdigest()))
    text = "\n".join(("AWS4-HMAC-SHA256", headers["x-amz-date"], scope, hashlib.sha256(request.encode()).hexdigest()))
    key = f"AWS4secret-of-{key_id}".encode()
    for part in (*scope.split("/"), text):
        key = hmac.digest(key, part.encode(), "sha256")
    return key.hex() == signature and headers["x-amz-security-token"] == "session"


def use_aws_role(sts, monkeypatch, tmp_path):
    (tmp_path / "token").write_text("of-the-pod")
    monkeypatch.setenv("AWS_WEB_IDENTITY_TOKEN_FILE", str(tmp_path / "token"))
    monkeypatch.setenv("AWS_ROLE_ARN", "arn:aws:iam::000000000000:role/bayplan")
    monkeypatch.setenv("AWS_DEFAULT_REGION", "eu-west-1")
    monkeypatch.setenv("AWS_ENDPOINT_URL_STS", sts.url)


def assumed_role(number, *, minutes):
    ends = (datetime.now(UTC) + timedelta(minutes=minutes)).isoformat()
    return Reply(
        body=f"<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>KEY{number}</AccessKeyId>"
        f"<SecretAccessKey>secret-of-KEY{number}</SecretAccessKey><SessionToken>session</SessionToken>"
        f"<Expiration>{ends}</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>".encode()
    )


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")  # the libraries keep their connections
def test_amazon_signs_with_the_role_of_the_service_account(server, opening, monkeypatch, tmp_path):
    server.script("/", assumed_role(1, minutes=5), assumed_role(2, minutes=60))
    use_aws_role(server, monkeypatch, tmp_path)

    assert "Credential=KEY2/" in check_recipe("aws", has_valid_signature, opening)
    assert [parse_qs(one.body)[b"WebIdentityToken"] for one in server.asked] == [[b"of-the-pod"]] * 2


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
def test_google_sends_the_token_of_the_default_credentials(server, opening, monkeypatch, tmp_path):
    server.script("/token", *tokens())
    key = rsa.generate_private_key(65537, 2048).private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    account = {"type": "service_account", "project_id": "p", "client_email": "bayplan@p.invalid"}
    file = tmp_path / "account.json"
    file.write_text(json.dumps(account | {"private_key": key.decode(), "token_uri": f"{server.url}/token"}))
    monkeypatch.setenv("GOOGLE_APPLICATION_CREDENTIALS", str(file))

    assert check_recipe("google", newest_token(server), opening) == "Bearer token-3"


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
def test_azure_exchanges_the_token_of_the_service_account(opening, monkeypatch, tmp_path):
    with serve(HttpFake(), tls=True) as issuer:
        issuer.script("/tenant/oauth2/v2.0/token", *tokens())
        (tmp_path / "token").write_text("of-the-pod")
        monkeypatch.setenv("AZURE_FEDERATED_TOKEN_FILE", str(tmp_path / "token"))
        monkeypatch.setenv("AZURE_TENANT_ID", "tenant")
        monkeypatch.setenv("AZURE_CLIENT_ID", "client")
        monkeypatch.setenv("AZURE_AUTHORITY_HOST", issuer.url)
        monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(TLS / "ca.pem"))

        assert check_recipe("azure", newest_token(issuer), opening) == "Bearer token-3"
        government = Prometheus(
            url="https://w.usgovvirginia.prometheus.monitor.azure.us", cloudAuth="azure", timeout=60.0
        )
        CloudAuth(government)(requests.Request("GET", issuer.url).prepare())  # signed, and not sent
    assert parse_qs(issuer.asked[0].body)[b"scope"] == [b"https://prometheus.monitor.azure.com/.default"]
    assert parse_qs(issuer.asked[-1].body)[b"scope"] == [b"https://prometheus.monitor.azure.us/.default"]


@pytest.mark.parametrize(
    ("url", "given", "domain", "login"),
    [
        ("https://w.westeurope.prometheus.monitor.azure.com", None, "com", None),
        ("https://w.chinanorth3.prometheus.monitor.azure.cn/", None, "cn", "login.chinacloudapi.cn"),
        ("https://proxy.invalid", "https://login.microsoftonline.us/", "us", "https://login.microsoftonline.us/"),
        ("https://w.prometheus.monitor.azure.us.invalid", None, "com", None),
    ],
)
def test_azure_cloud_follows_from_the_url_or_the_login(url, given, domain, login):
    assert _azure_cloud(url, given) == (f"https://prometheus.monitor.azure.{domain}/.default", login)


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
def test_a_silent_sts_is_asked_once_and_given_up_at_the_timeout(server, opening, monkeypatch, tmp_path):
    server.script("/", Reply(wait=30))
    use_aws_role(server, monkeypatch, tmp_path)

    with pytest.raises(SourceUnreachable, match=r"cloudAuth aws: (no answer within 0.2 s|Read timeout)"):
        opening(url=server.url, cloudAuth="aws", timeout=0.2).instant("up", AT)

    eventually(lambda: _THREAD not in {thread.name for thread in threading.enumerate()})
    assert [one.path for one in server.asked] == ["/"]


def test_a_library_that_hangs_holds_up_no_query_and_its_late_answer_is_kept(server, monkeypatch):
    answered, started = threading.Event(), []

    def hanging(settings):
        started.append(settings)
        answered.wait(30)
        return lambda request: request.headers.update(Authorization="late")

    monkeypatch.setitem(cloud_module._SIGNERS, "google", hanging)
    auth = CloudAuth(Prometheus(url=server.url, cloudAuth="google", timeout=0.1))
    request = requests.Request("GET", server.url).prepare
    for _ in range(2):
        with pytest.raises(SourceUnreachable, match=r"cloudAuth google: no answer within 0\.1 s"):
            auth(request())
    answered.set()

    eventually(lambda: _THREAD not in {thread.name for thread in threading.enumerate()})
    assert len(started) == 1
    assert auth._sign is not None


@pytest.mark.slow
def test_missing_credentials_and_a_missing_library_are_named(server, opening, monkeypatch):
    source = opening(url=server.url, cloudAuth="aws")
    with pytest.raises(SourceUnreachable, match="cloudAuth aws: the URL names no region"):
        source.instant("up", AT)
    monkeypatch.setenv("AWS_DEFAULT_REGION", "eu-west-1")
    with pytest.raises(SourceUnreachable, match="cloudAuth aws: none found; expected a role"):
        source.instant("up", AT)
    monkeypatch.setitem(sys.modules, "botocore.auth", None)
    with pytest.raises(SourceUnreachable, match="pipx inject bayplan 'botocore"):
        source.instant("up", AT)
    assert not server.asked
