"""Authenticate queries to the managed Prometheus services of Amazon, Google and Azure.

Each vendor's library finds the credentials in its usual places: the workload identity of a pod, or the login of the
vendor's command line tool. The libraries are large, so each is loaded on first use.
"""

# ruff: noqa: PLC0415
# mypy: disallow-untyped-calls=False

import logging
import os
import re
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, wait
from functools import partial
from importlib import import_module
from typing import Final

import requests
from requests.auth import AuthBase

from policies.model.signals import Prometheus
from policies.values.formatting import how_to_install
from sources.prometheus.responses import SourceUnreachable

type _Signer = Callable[[requests.PreparedRequest], None]

_INSTALL: Final = {
    "aws": how_to_install("botocore>=1.34"),
    "google": how_to_install("google-auth>=2.30"),
    "azure": how_to_install("azure-identity>=1.19"),
}
_THREAD: Final = "cloud-auth"
_LIBRARIES: Final = {
    "aws": ("botocore.auth", "botocore.session"),
    "google": ("google.auth.transport.requests",),
    "azure": ("azure.identity",),
}
_AWS_REGION: Final = re.compile(r"aps-workspaces(?:-fips)?\.([a-z0-9-]+)\.")
_GOOGLE_SCOPE: Final = "https://www.googleapis.com/auth/monitoring.read"
_AZURE_DOMAIN: Final = re.compile(r"\.prometheus\.monitor\.azure\.(com|us|cn)(?:[:/]|$)", re.IGNORECASE)
# Where to log in to the US Government's and China's clouds, by the top-level domain of their workspaces.
_AZURE_LOGINS: Final = {"us": "login.microsoftonline.us", "cn": "login.chinacloudapi.cn"}
_RENEW_BEFORE: Final = 120.0  # seconds before a token expires
_SHOWN: Final = 800  # characters of a library's error; Azure's lists every place that it has tried


class CloudAuth(AuthBase):
    """Adds a cloud's credentials to each request, and renews them before they expire.

    A request waits for them no longer than the policy's timeout. The libraries try several places and repeat attempts,
    which their own timeouts do not bound, so they run in a thread that the request can leave behind.
    """

    def __init__(self, settings: Prometheus) -> None:
        self._settings = settings
        self._cloud = str(settings.cloud_auth)
        self._lock = threading.Lock()  # parallel queries share one renewal
        self._sign: _Signer | None = None

    def __call__(self, request: requests.PreparedRequest) -> requests.PreparedRequest:
        """Sign a request whose URL and body are final."""
        try:
            for module in _LIBRARIES[self._cloud]:  # loading takes a second or more, which is not the cloud's fault
                import_module(module)
            self._sign_in_time(request)
        except ModuleNotFoundError as problem:
            raise SourceUnreachable(f"cloudAuth needs {problem.name}: {_INSTALL[self._cloud]}") from problem
        except Exception as problem:  # the three libraries have no base class in common
            cause = " ".join(str(problem).split())[:_SHOWN]
            raise SourceUnreachable(f"cannot get credentials for cloudAuth {self._cloud}: {cause}") from problem
        return request

    def _sign_in_time(self, request: requests.PreparedRequest) -> None:
        timeout = self._settings.timeout
        signed = Future[None]()
        deadline = time.monotonic() + timeout
        if self._lock.acquire(timeout=timeout):
            threading.Thread(target=self._sign_and_unlock, args=(request, signed), name=_THREAD, daemon=True).start()
            wait([signed], timeout=deadline - time.monotonic())
        if not signed.done():
            raise TimeoutError(f"no answer within {timeout:g} s")
        signed.result()

    def _sign_and_unlock(self, request: requests.PreparedRequest, signed: Future[None]) -> None:
        try:
            self._sign = self._sign or _SIGNERS[self._cloud](self._settings)
            self._sign(request)
        except Exception as problem:  # noqa: BLE001  # the request's thread raises it
            signed.set_exception(problem)
        else:
            signed.set_result(None)
        finally:
            self._lock.release()


def _aws_signer(settings: Prometheus) -> _Signer:
    from botocore.auth import SigV4Auth
    from botocore.awsrequest import AWSRequest
    from botocore.config import Config
    from botocore.session import Session

    session = Session()
    timeout = settings.timeout
    once = Config(connect_timeout=timeout, read_timeout=timeout, retries={"total_max_attempts": 1})
    session.set_default_client_config(once)  # for STS; the next query is the next attempt
    named = _AWS_REGION.search(settings.url)
    region = named[1] if named else session.get_config_variable("region")
    if region is None:
        raise LookupError("the URL names no region; set AWS_DEFAULT_REGION")
    credentials = session.get_credentials()
    if credentials is None:
        raise LookupError("none found; expected a role for the pod's ServiceAccount, or an AWS profile")

    def sign(request: requests.PreparedRequest) -> None:
        request.url = str(request.url).replace("+", "%20")  # the signature is checked against this spelling
        signed = AWSRequest(method=request.method, url=request.url, data=request.body)
        SigV4Auth(credentials.get_frozen_credentials(), "aps", region).add_auth(signed)
        request.headers.update(signed.headers)

    return sign


def _google_signer(settings: Prometheus) -> _Signer:
    import google.auth
    from google.auth.transport.requests import Request

    transport = Request()
    credentials, _project = google.auth.default(scopes=[_GOOGLE_SCOPE], request=transport)

    def sign(request: requests.PreparedRequest) -> None:
        if not credentials.valid:  # also shortly before the token expires
            credentials.refresh(partial(transport, timeout=settings.timeout))
        credentials.apply(request.headers)

    return sign


def _azure_cloud(url: str, authority: str | None) -> tuple[str, str | None]:
    """Return the scope of tokens for a workspace, and where to log in; None is the public cloud.

    `authority` is the login that the environment names. It tells the cloud if the URL does not, as behind a proxy.
    """
    named = _AZURE_DOMAIN.search(url)
    by_login = (domain for domain, login in _AZURE_LOGINS.items() if login in (authority or ""))
    domain = named[1].lower() if named else next(by_login, "com")
    return f"https://prometheus.monitor.azure.{domain}/.default", authority or _AZURE_LOGINS.get(domain)


def _azure_signer(settings: Prometheus) -> _Signer:
    from azure.identity import DefaultAzureCredential

    logging.getLogger("azure").setLevel(logging.ERROR)  # it logs every request, and the exception repeats its warnings
    scope, authority = _azure_cloud(settings.url, os.environ.get("AZURE_AUTHORITY_HOST"))
    timeout = settings.timeout
    credential = DefaultAzureCredential(authority=authority, connection_timeout=timeout, read_timeout=timeout)
    token = credential.get_token(scope)

    def sign(request: requests.PreparedRequest) -> None:
        nonlocal token
        # The library keeps no token of the Azure CLI, which takes a second to start.
        if token.expires_on - time.time() < _RENEW_BEFORE:
            token = credential.get_token(scope)
        request.headers["Authorization"] = f"Bearer {token.token}"

    return sign


_SIGNERS: Final = {"aws": _aws_signer, "google": _google_signer, "azure": _azure_signer}
