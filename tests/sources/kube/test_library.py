"""The kubernetes client is imported without its login libraries, which still work."""

import subprocess
import sys

import pytest

SCRIPT = """
import sys
import sources.kube.client
from kubernetes.config import kube_config

assert not {"google.auth", "oauthlib", "requests_oauthlib", "cryptography", "websocket"} & sys.modules.keys()

session = kube_config.OAuth2Session(client_id="me")
import oauthlib.oauth2, requests_oauthlib
assert type(session) is requests_oauthlib.OAuth2Session and session.client_id == "me"
assert kube_config.oauthlib.oauth2 is oauthlib.oauth2

from kubernetes import dynamic, stream, watch
assert isinstance(dynamic.DynamicClient, type)
assert callable(stream.stream) and watch.Watch

if hasattr(kube_config, "google"):
    request = kube_config.google.auth.transport.requests.Request
    import google.auth.transport.requests
    assert request is google.auth.transport.requests.Request
    assert kube_config.google.auth.default is google.auth.default
"""


@pytest.mark.slow
def test_login_libraries_are_imported_only_when_a_kubeconfig_uses_them():
    done = subprocess.run([sys.executable, "-c", SCRIPT], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
