"""Posts a review straight to the replicas of a webhook that a test has started."""

import json
import ssl
from base64 import b64decode
from contextlib import closing
from http.client import HTTPSConnection
from urllib.parse import urlsplit

from webhook.routes import DRAINS, STEERING

NOT_FOUND = 404, b"404: Not Found"


def post_as_stranger(webhook, request):
    """Return the distinct answers of all replicas at the paths that anybody could try."""
    public = webhook.shipped.path
    paths = "/", public, f"{public}/", f"{public}/{'0' * 32}"
    return {_post(webhook, replica, path, request) for replica in webhook.replicas for path in paths}


def post_as_api_server(webhook, request):
    """Return a replica's answer at the path in the configuration, which shows that the review is a valid one."""
    return _post(webhook, webhook.replicas[0], urlsplit(_client_config(webhook)["url"]).path, request)[1]


def _client_config(webhook):
    (route,) = (one for one in (DRAINS, STEERING) if one.path == webhook.shipped.path)
    return webhook.plane.admin.get(route.configuration)["webhooks"][0]["clientConfig"]


def _post(webhook, replica, path, request):
    trust = ssl.create_default_context(cadata=b64decode(_client_config(webhook)["caBundle"]).decode())
    body = json.dumps({"request": {"uid": "1", "operation": "CREATE", "userInfo": {"username": "admin"}} | request})
    with closing(HTTPSConnection("127.0.0.1", webhook.plane.run.port(replica.name), context=trust)) as connection:
        connection.request("POST", path, body, {"Content-Type": "application/json"})
        with connection.getresponse() as response:
            return response.status, response.read()
