"""Recognises loopback hosts, and requests that were port-forwarded rather than sent by another pod."""

import re
from ipaddress import ip_address
from typing import Final

# What `/readyz` returns to other pods instead of its remarks.
REMARKS_WITHHELD: Final = "remarks may name pods and are served only on loopback; run `bayplan doctor`"
# Not all of 127/8: a service mesh's sidecar may pass on remote requests from 127.0.0.6, or from ::6.
# A listener for both families sees 127.0.0.1 in its mapped form.
_PEERS: Final = frozenset({"127.0.0.1", "::1", "::ffff:127.0.0.1"})
_HOST: Final = re.compile(r"(localhost|127\.0\.0\.1|\[::1\])(:\d+)?", re.IGNORECASE)


def is_loopback_host(host: str) -> bool:
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def is_loopback_request(peer: str | None, host: str) -> bool:
    """Return whether both the peer's address and the `Host` header are loopback.

    A port-forwarded request arrives on loopback, after the API server has checked the caller's permissions.
    Checking the header keeps a web site from reading a forwarded port through a DNS name that resolves to 127.0.0.1.
    """
    return peer in _PEERS and _HOST.fullmatch(host) is not None
