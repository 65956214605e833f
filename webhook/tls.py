"""The certificate that the listener presents, which can be replaced while it listens."""

import logging
import os
import ssl
import tempfile
from pathlib import Path
from typing import Final

from sources.connections import verify_like_go
from webhook.certificates import Identity, read_identity

_LOG: Final = logging.getLogger("webhook.tls")


class ServerTls:
    """`context` is for the listener. With `client_ca`, callers must present a certificate that it has signed."""

    def __init__(self, client_ca: Path | None = None) -> None:
        self.identity: Identity | None = None
        self._client_ca = client_ca
        self.context = self._current = self._new_context()
        self.context.sni_callback = self._choose  # also called for a client that sends no name

    def present(self, identity: Identity) -> None:
        """Use a certificate for new connections. Open ones are not disturbed."""
        if identity == self.identity:
            return
        context = self._new_context()
        _load_chain(context, identity.key + b"\n" + identity.certificate)
        self._current = context
        self.identity = identity
        _LOG.info("serving a new certificate for %s", ", ".join(sorted(identity.hosts)))

    def _new_context(self) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.minimum_version = ssl.TLSVersion.TLSv1_2
        context.num_tickets = 0  # the API server resumes no session
        if self._client_ca is not None:
            verify_like_go(context).verify_mode = ssl.CERT_REQUIRED
            try:
                context.load_verify_locations(self._client_ca)
            except ssl.SSLError as error:
                raise ValueError(f"expected a PEM certificate in {self._client_ca}, got none") from error
        return context

    def _choose(self, connection: ssl.SSLSocket | ssl.SSLObject, _name: str | None, _context: object) -> None:
        connection.context = self._current


def _load_chain(context: ssl.SSLContext, pem: bytes) -> None:
    """Load a key and its certificates. `ssl` reads only files, and the key should reach no disk."""
    in_memory = hasattr(os, "memfd_create")  # conda-forge's Python lacks it
    with os.fdopen(os.memfd_create("tls"), "wb") if in_memory else tempfile.NamedTemporaryFile() as file:
        file.write(pem)
        file.flush()
        context.load_cert_chain(f"/proc/self/fd/{file.fileno()}" if in_memory else file.name)


class CertificateFiles:
    """`tls.crt` and `tls.key` in a directory that somebody else renews, who also sees to the `caBundle`."""

    trusted = True

    def __init__(self, directory: Path, tls: ServerTls) -> None:
        self._paths = directory / "tls.crt", directory / "tls.key"
        self._tls = tls

    def refresh(self) -> float:
        """Present the files if they have changed, and return the seconds until the next call."""
        certificate, key = (path.read_bytes() for path in self._paths)
        served = self._tls.identity
        if served is None or (certificate, key) != (served.certificate, served.key):  # checking an RSA key is slow
            self._tls.present(read_identity(certificate, key))
        return 1.0
