"""Keeps a self-made certificate in a Secret, and its CA in the webhook's configuration.

Every replica does the same, and each write names the version that it read, so the first one wins. A new CA joins the
old one in the bundle, its certificate is served once every API server must have heard of it, and the old CA goes last.

Each certificate has a CA of its own, whose key is never stored. If the `caBundle` is wiped, as by `helm upgrade
--force`, the next poll restores it, and calls pass unreviewed until then. If the Secret is deleted, running replicas
keep their certificate, but new ones stay unready until the manifests are applied again.

With cert-manager, none of this runs. Only `bayplan doctor`, and not `/readyz`, can then tell whether the `caBundle` is
right.
"""

import logging
from base64 import b64decode, b64encode
from collections.abc import Callable, Collection, Mapping
from copy import deepcopy
from typing import Any, Final
from urllib.parse import urlsplit

from sources.kube.api import MERGE_PATCH, Conflict, KubeApi
from webhook.certificates import Identity, issue_identity, read_identity, split_bundle
from webhook.routes import Route
from webhook.tls import ServerTls

_LOG: Final = logging.getLogger("webhook.rotation")
LIFETIME: Final = 365 * 86400.0
_KEYS: Final = ("tls.crt", "tls.key", "ca.crt")
_POLL_EVERY: Final = 5.0
_SERVE_AFTER: Final = 6  # polls with the new CA in the bundle
_RETIRE_AFTER: Final = 60  # the same; long enough for a replica that lags
_MOST_FORMER: Final = 8  # CAs, if something empties the Secret again and again
_SOON: Final = 0.2
_Raw = Mapping[str, Any]


class OwnCertificates:
    """One replica's part in the rotation. `now` is the API server's time."""

    def __init__(  # collaborators, by keyword
        self,
        api: KubeApi,
        tls: ServerTls,
        *,
        namespace: str,
        route: Route,
        now: Callable[[], float],
        lifetime: float = LIFETIME,
    ) -> None:
        self.trusted = False  # whether the API server accepts the certificate that is presented
        self._api = api
        self._tls = tls
        self._secret = f"/api/v1/namespaces/{namespace}/secrets/{route.certificates}"
        self._route = route
        self._now = now
        self._lifetime = lifetime
        self._every = min(_POLL_EVERY, lifetime / 60)
        self._newest: Identity | None = None
        self._polls = 0  # in a row that found the newest CA in every bundle

    def refresh(self) -> float:
        """Take the next step of a rotation or repair, and return the seconds until the next call."""
        try:
            self._step()
        except Conflict:  # another replica was first
            return _SOON
        return self._every if self.trusted else _SOON

    def _step(self) -> None:
        # Read before the Secret, so that a bundle cannot have a newer CA than we know, which we would retire.
        raw = self._api.request("GET", self._route.configuration).body
        clients = [hook["clientConfig"] for hook in raw.get("webhooks", ())]
        hosts = {_host_of(client) for client in clients}
        if not hosts:
            raise ValueError(f"expected a webhook in {self._route.configuration}, got none")
        newest = self._renew(hosts)

        def is_known(identity: Identity) -> bool:
            return all(identity.authority in _bundle_of(client) for client in clients)

        self._polls = self._polls + 1 if newest == self._newest and is_known(newest) else 0
        self._newest = newest
        served = self._tls.identity
        retired = served is not None and is_known(newest) and not is_known(served)
        if served is None or retired or not served.is_valid(hosts, self._now()) or self._polls >= _SERVE_AFTER:
            self._tls.present(served := newest)
        was_trusted = self.trusted
        self.trusted = is_known(served)
        self._publish(raw, (served.authority, newest.authority))
        self.trusted |= was_trusted  # a bundle that was repaired at once is no reason to leave the Service

    def _renew(self, hosts: Collection[str]) -> Identity:
        """Return the Secret's certificate, after replacing it if it is unusable or in the last third of its life."""
        raw = self._api.request("GET", self._secret).body
        stored = _decode_secret(raw)
        now = self._now()
        if stored is not None and stored.is_valid(hosts, now) and stored.expires_at - now > self._lifetime / 3:
            return stored
        new = issue_identity(hosts, now=now, lifetime=self._lifetime)
        parts = zip(_KEYS, (new.certificate, new.key, new.authority), strict=True)
        self._patch(self._secret, raw, data={key: b64encode(pem).decode() for key, pem in parts})
        _LOG.info("stored a new certificate in the Secret %s", self._route.certificates)
        return new

    def _publish(self, raw: _Raw, needed: Collection[bytes]) -> None:
        hooks = deepcopy(raw.get("webhooks"))
        for hook in hooks or ():
            present = _bundle_of(hook["clientConfig"])
            unneeded = [authority for authority in present if authority not in needed]
            former = [] if self._polls >= _RETIRE_AFTER else unneeded
            wanted = dict.fromkeys([*former[-_MOST_FORMER:], *needed])
            if wanted.keys() != set(present):
                hook["clientConfig"]["caBundle"] = b64encode(b"".join(wanted)).decode()
        if hooks != raw.get("webhooks"):
            self._patch(self._route.configuration, raw, webhooks=hooks)
            _LOG.info("updated the caBundle of %s", raw["metadata"]["name"])

    def _patch(self, path: str, read: _Raw, **fields: object) -> None:
        body = {"metadata": {"resourceVersion": read["metadata"]["resourceVersion"]}, **fields}
        self._api.request("PATCH", path, body=body, content_type=MERGE_PATCH)


def _decode_secret(raw: _Raw) -> Identity | None:
    try:
        return read_identity(*(b64decode((raw.get("data") or {}).get(key) or "") for key in _KEYS))
    except ValueError:
        return None


def _host_of(client: _Raw) -> str:
    if service := client.get("service"):
        return f"{service['name']}.{service['namespace']}.svc"
    return urlsplit(client["url"]).hostname or ""


def _bundle_of(client: _Raw) -> list[bytes]:
    return split_bundle(b64decode(client.get("caBundle") or ""))
