"""Open connections to the API server as kubectl does: with the kubeconfig's certificates, and through its proxy.

The kubernetes client has pools of its own, but what they make of proxies differs from one release to the next.
"""

import os
import socket
from contextlib import suppress
from ipaddress import IPv6Address, IPv6Network
from typing import Any, Final
from urllib.parse import SplitResult, unquote, urlsplit

import urllib3
from kubernetes.client import Configuration
from requests.utils import get_environ_proxies

from policies.model.fields import without_login
from sources.connections import accept_like_go
from sources.kube.api import Misconfigured
from sources.loopback import is_loopback_host

_CONNECTIONS: Final = 32  # kept open; more are made when needed and closed again
# TCP keep-alive finds a dead watch before its idle timeout does. Go's values; macOS lacks the first option.
_KEEP_ALIVE: Final = {"TCP_KEEPIDLE": 30, "TCP_KEEPINTVL": 15, "TCP_KEEPCNT": 9}
_SOCKET_OPTIONS: Final = [
    (socket.IPPROTO_TCP, socket.TCP_NODELAY, 1),
    (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1),
    *(
        (socket.IPPROTO_TCP, getattr(socket, name), value)
        for name, value in _KEEP_ALIVE.items()
        if hasattr(socket, name)
    ),
]


def proxy_from_environment(url: str) -> str | None:
    """Return the proxy that HTTPS_PROXY, HTTP_PROXY and NO_PROXY choose for a URL. Loopback is never proxied."""
    parts = urlsplit(url)
    if is_loopback_host(parts.hostname or "") or _is_exempt_ipv6(parts):
        return None
    return get_environ_proxies(url).get(parts.scheme)


def _is_exempt_ipv6(url: SplitResult) -> bool:
    """Return whether NO_PROXY covers an IPv6 address. Go knows ranges and brackets there, but requests does not."""
    for entry in (os.environ.get("no_proxy") or os.environ.get("NO_PROXY", "")).split(","):
        with suppress(ValueError):
            addresses = entry.strip().removesuffix(f"]:{url.port or 443}").strip("[]")
            if IPv6Address(url.hostname) in IPv6Network(addresses, strict=False):
                return True
    return False


def open_pools(configuration: Configuration, *, proxy: str | None) -> urllib3.PoolManager:
    """Return connection pools for the API server. No connection is made yet.

    Raises:
        Misconfigured: the proxy's URL is invalid.
    """
    options: dict[str, Any] = {
        "maxsize": _CONNECTIONS,
        "socket_options": _SOCKET_OPTIONS,
        "cert_reqs": "CERT_REQUIRED" if configuration.verify_ssl else "CERT_NONE",
        "ca_certs": configuration.ssl_ca_cert,
        "cert_file": configuration.cert_file,
        "key_file": configuration.key_file,
        "server_hostname": configuration.tls_server_name or None,
    }
    try:
        return accept_like_go(_proxied(proxy, options) if proxy else urllib3.PoolManager(**options))
    except ValueError as problem:
        raise Misconfigured(
            f"invalid proxy {without_login(str(proxy))}: expected an http://, https:// or socks5:// URL"
        ) from problem


def _proxied(proxy: str, options: dict[str, Any]) -> urllib3.PoolManager:
    url = urlsplit(proxy if "://" in proxy else f"http://{proxy}")
    address = url.netloc.rpartition("@")[2]
    user, password = (None if part is None else unquote(part) for part in (url.username, url.password))
    if url.scheme in {"socks5", "socks5h"}:
        from urllib3.contrib.socks import SOCKSProxyManager  # noqa: PLC0415  # seldom needed

        # Go always lets the proxy resolve the name, which is what `socks5h` means here.
        return SOCKSProxyManager(f"socks5h://{address}", username=user, password=password, **options)
    login = None if user is None else urllib3.make_headers(proxy_basic_auth=f"{user}:{password or ''}")
    return urllib3.ProxyManager(f"{url.scheme}://{address}", proxy_headers=login, **options)


def open_socket(manager: urllib3.PoolManager, url: str, *, timeout: float) -> socket.socket:
    """Return a socket that is connected to the URL's server, with any proxy tunnel and TLS already set up.

    Raises:
        urllib3.exceptions.HTTPError, OSError: there is no connection.
    """
    pool = manager.connection_from_url(url)
    connection: Any = pool._new_conn()  # noqa: SLF001  # urllib3 has no public way to lend a connection
    connection.timeout = timeout
    if pool.proxy is not None and pool.scheme == "https":
        pool._prepare_proxy(connection)  # noqa: SLF001  # it connects, too
    else:
        connection.connect()
    connected: socket.socket = connection.sock
    return connected
