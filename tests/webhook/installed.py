"""The shipped Secret, configuration and rights of the webhook, for a simulated API server."""

from base64 import b64decode

from evaluation.rbac import rights_of
from simulator.services import OWN
from tests.manifests import FILES, documents
from webhook.routes import DRAINS

HOST = f"bayplan-webhook.{OWN}.svc"
CONFIGURATION = DRAINS.configuration
EMPTY_SECRET, NO_BUNDLE = "certificates-secret", "webhook-configuration"


def shipped(*names):
    return [one for name in names for one in documents(FILES / f"components/drains/{name}.yaml")]


RIGHTS = rights_of(shipped("rbac", "certificates-rbac", "configuration-rbac"), namespace=OWN, account="bayplan-webhook")


def bundle(server):
    return b64decode(server.request("GET", CONFIGURATION).body["webhooks"][0]["clientConfig"].get("caBundle", ""))


def path_in(server):
    return server.request("GET", CONFIGURATION).body["webhooks"][0]["clientConfig"]["service"].get("path", "")


def with_path(path):
    """Return the shipped configuration with a path."""
    (configuration,) = shipped(NO_BUNDLE)
    configuration["webhooks"][0]["clientConfig"]["service"]["path"] = path
    return configuration
