"""Authenticate queries to the managed Prometheus services of Amazon, Google and Azure.

Each vendor's library finds the credentials in its usual places: the workload identity of a pod, or the login of the
vendor's command line tool. The libraries are large, so each is loaded on first use.
"""

# ruff: noqa: PLC0415
# mypy: disallow-untyped-calls=False

import logging
import re
import threading
import time
from collections.abc import Callable
from functools import partial
from typing import Final, TypeAlias

import requests
from requests.auth import AuthBase

from policies.model.signals import Prometheus
from sources.prometheus.responses import SourceUnreachable

_Signer: TypeAlias = Callable[[requests.PreparedRequest], None]

_AWS_REGION: Final = re.compile(r"aps-workspaces(?:-fips)?\.([a-z0-9-]+)\.")
_GOOGLE_SCOPE: Final = "https://www.googleapis.com/auth/monitoring.read"
_AZURE_SCOPE: Final = "https://prometheus.monitor.azure.com/.default"
_RENEW_BEFORE: Final = 120.0  # seconds before a token expires
_SHOWN: Final = 800  # characters of a library's error; Azure's lists every place that it has tried


class CloudAuth(AuthBase):
    """Adds a cloud's credentials to each request, and renews them before they expire."""

    def __init__(self, settings: Prometheus) -> None:
        self._settings = settings
        self._lock = threading.Lock()  # parallel queries share one renewal
        self._sign: _Signer | None = None

    def __call__(self, request: requests.PreparedRequest) -> requests.PreparedRequest:
        """Sign a request whose URL and body are final."""
        cloud = str(self._settings.cloud_auth)
        try:
            with self._lock:
                self._sign = self._sign or _SIGNERS[cloud](self._settings)
                self._sign(request)
        except ModuleNotFoundError as problem:
            raise SourceUnreachable(f"cloudAuth needs {problem.name}: pip install 'bayplan[cloud]'") from problem
        except Exception as problem:  # the three libraries have no base class in common
            cause = " ".join(str(problem).split())[:_SHOWN]
            raise SourceUnreachable(f"cannot get credentials for cloudAuth {cloud}: {cause}") from problem
        return request


def _aws_signer(settings: Prometheus) -> _Signer:
    from botocore.auth import SigV4Auth
    from botocore.awsrequest import AWSRequest
    from botocore.session import Session

    session = Session()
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


def _azure_signer(settings: Prometheus) -> _Signer:
    from azure.identity import DefaultAzureCredential

    logging.getLogger("azure").setLevel(logging.ERROR)  # it logs every request, and the exception repeats its warnings
    credential = DefaultAzureCredential(connection_timeout=settings.timeout, read_timeout=settings.timeout)
    token = credential.get_token(_AZURE_SCOPE)

    def sign(request: requests.PreparedRequest) -> None:
        nonlocal token
        # The library keeps no token of the Azure CLI, which takes a second to start.
        if token.expires_on - time.time() < _RENEW_BEFORE:
            token = credential.get_token(_AZURE_SCOPE)
        request.headers["Authorization"] = f"Bearer {token.token}"

    return sign


_SIGNERS: Final = {"aws": _aws_signer, "google": _google_signer, "azure": _azure_signer}
