"""What the HTTP clients share: reading a Date header, and accepting the same certificates as Kubernetes' programs.

Python rejects certificates that lack a key identifier and authorities that lack a key usage. Go accepts
both, and older EKS and GKE clusters have such certificates. Signatures, dates and host names are still checked.
"""

import ssl
from collections.abc import Iterable
from email.utils import parsedate_to_datetime

import urllib3
from urllib3.connection import HTTPConnection, HTTPSConnection
from urllib3.util.ssl_ import create_urllib3_context, resolve_cert_reqs


def verify_like_go(context: ssl.SSLContext) -> ssl.SSLContext:
    """Make a context verify certificate chains as Go does, and return it."""
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # a trusted authority need not be a root
    return context


class _TlsConnection(HTTPSConnection):
    """An HTTPS connection that verifies the server's certificate as Go does."""

    def connect(self) -> None:
        # A new context for each connection, so that rotated certificate files take effect.
        self.ssl_context = verify_like_go(create_urllib3_context(cert_reqs=resolve_cert_reqs(self.cert_reqs)))
        if self.ssl_context.verify_mode != ssl.CERT_NONE and not (self.ca_certs or self.ca_cert_dir):
            self.ssl_context.load_default_certs()
        super().connect()


def accept_like_go(manager: urllib3.PoolManager) -> urllib3.PoolManager:
    """Make all pools of a urllib3 `PoolManager` verify certificates as Go does, and return the manager."""
    return extend_connections(manager, _TlsConnection, schemes=("https",))


def extend_connections(
    manager: urllib3.PoolManager, mixin: type[HTTPConnection], *, schemes: Iterable[str]
) -> urllib3.PoolManager:
    """Add a mixin to a manager's connection classes, which depend on its kind of proxy, and return the manager."""
    pools = manager.pool_classes_by_scheme
    manager.pool_classes_by_scheme = pools | {scheme: _with_mixin(pools[scheme], mixin) for scheme in schemes}
    return manager


def _with_mixin(pool: type[urllib3.HTTPConnectionPool], mixin: type[HTTPConnection]) -> type:
    plain = pool.ConnectionCls
    return type(pool.__name__, (pool,), {"ConnectionCls": type(plain.__name__, (mixin, plain), {})})


def http_date(text: str | None) -> float | None:
    """Return a Date header in Unix seconds, or None if it is missing or malformed."""
    try:
        return parsedate_to_datetime(text).timestamp() if text else None
    except ValueError:
        return None
