"""Keeps a random URL path in the webhook's configuration, by which a replica recognises the API server.

The API server shows no credentials to a webhook. But only those who may read the configuration know this path.

The path is stored nowhere else, and the chart leaves the field out, so applying the chart again keeps it. If it is
removed, the next poll writes a new one. That write names the version that it read, so the first replica wins.
"""

import logging
import re
import secrets
from collections.abc import Mapping
from typing import Any, Final
from urllib.parse import urlsplit

from sources.kube.api import MERGE_PATCH, Conflict, KubeApi
from webhook.routes import Route

_LOG: Final = logging.getLogger("webhook.secret_path")
_DIGITS: Final = "[0-9a-f]{32}"
_POLL_EVERY: Final = 2.0
_SOON: Final = 0.2
# `helm rollback` sets a fixed path a moment before it restores the admission policy that forbids us to change it.
_REPLACE_AFTER: Final = 5  # polls


class SecretPath:
    """One replica's knowledge of the path. Until it has read one, no path matches."""

    def __init__(self, api: KubeApi, route: Route) -> None:
        self._api = api
        self._route = route
        self._path = ""
        self._polls = 0  # in a row that found a fixed path

    @property
    def is_known(self) -> bool:
        """Whether the configuration had a secret path when it was last read."""
        return bool(self._path)

    def matches(self, path: str) -> bool:
        """Return whether a request has the secret path. The time that this takes gives none of it away."""
        expected = self._path
        return bool(expected) and secrets.compare_digest(path.encode(errors="replace"), expected.encode())

    def refresh(self) -> float:
        """Read the path or write a new one, and return the seconds until the next call."""
        raw = self._api.request("GET", self._route.configuration).body
        try:
            self._path = self._settle(raw)
        except Conflict:  # another replica was first
            return _SOON
        except Exception:
            self._path = ""  # it is no longer in the configuration
            raise
        return _POLL_EVERY

    def _settle(self, raw: Mapping[str, Any]) -> str:
        """Return the secret path that the configuration has after this poll, or ""."""
        hooks = raw.get("webhooks") or []
        if len(hooks) != 1:
            raise ValueError(f"expected one webhook in {self._route.configuration}, got {len(hooks)}")
        client = hooks[0]["clientConfig"]
        path: str = client["service"].get("path", "") if "service" in client else urlsplit(client["url"]).path
        if re.fullmatch(f"{self._route.path}/{_DIGITS}", path):
            self._polls = 0
            return path
        if "service" not in client:  # the admission policy admits no change of a URL
            raise ValueError(f"expected a URL that ends in {self._route.path}/ and 32 random hexadecimal digits")
        self._polls = self._polls + 1 if path else 0
        if path and self._polls <= _REPLACE_AFTER:
            return ""
        client["service"]["path"] = path = new_path(self._route)
        body = {"metadata": {"resourceVersion": raw["metadata"]["resourceVersion"]}, "webhooks": hooks}
        self._api.request("PATCH", self._route.configuration, body=body, content_type=MERGE_PATCH)
        _LOG.info("wrote a new secret path into %s", raw["metadata"]["name"])
        return path


def new_path(route: Route) -> str:
    return f"{route.path}/{secrets.token_hex(16)}"


def without_secrets(text: str) -> str:
    """Return an error's text for the log and the admin port. An admission policy's refusal may quote the path."""
    return re.sub(f"/{_DIGITS}", "/...", text)
