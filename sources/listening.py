"""Opens listening sockets. As in Kubernetes' own programs, `0.0.0.0` and `::` both mean every address of both families.

So one manifest suits IPv4, IPv6 and dual-stack clusters.
"""

import errno
import os
import socket
from ipaddress import ip_address
from typing import Final

_WITHOUT_IPV6: Final = frozenset({errno.EAFNOSUPPORT, errno.EPROTONOSUPPORT, errno.EADDRNOTAVAIL, errno.ENOPROTOOPT})


def is_wildcard(host: str) -> bool:
    """Return whether a host stands for all addresses."""
    try:
        return ip_address(host).is_unspecified
    except ValueError:
        return not host


def listen(host: str, port: int) -> socket.socket:
    """Return a listening socket. On a wildcard, an IPv4 peer appears as `::ffff:a.b.c.d` if the kernel has IPv6.

    Raises:
        OSError: the address cannot be bound.
    """
    if not is_wildcard(host):
        # A name with both kinds of address, such as localhost, gets the IPv4 one.
        candidates = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        family, *_, address = min(candidates, key=lambda candidate: candidate[0])
        return _open(family, address)
    try:
        return _open(socket.AF_INET6, ("::", port))
    except OSError as error:
        if error.errno not in _WITHOUT_IPV6:
            raise
    return _open(socket.AF_INET, ("", port))


def _open(family: socket.AddressFamily, address: tuple[object, ...]) -> socket.socket:
    # Not `socket.create_server`: asyncio switches off Nagle's delay only if the socket names its protocol.
    listener = socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP)
    try:
        if os.name == "posix":  # on Windows it would take a port that is in use
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        if family == socket.AF_INET6:
            listener.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)  # whatever net.ipv6.bindv6only says
        listener.bind(address)
        listener.listen(socket.SOMAXCONN)
    except OSError:
        listener.close()
        raise
    return listener
