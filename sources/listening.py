"""Opens listening sockets. As in Kubernetes' own programs, `0.0.0.0` and `::` both mean every address of both families.

So one manifest suits IPv4, IPv6 and dual-stack clusters.
"""

import socket
from ipaddress import ip_address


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
    dual_stack = is_wildcard(host) and socket.has_dualstack_ipv6()
    if is_wildcard(host):
        host = "::" if dual_stack else "0.0.0.0"  # noqa: S104  # the caller asked for every address
    # A name with both kinds of address, such as localhost, gets the IPv4 one.
    candidates = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    family, *_, address = min(candidates, key=lambda candidate: candidate[0])
    listener = socket.create_server(address, family=family, backlog=socket.SOMAXCONN, dualstack_ipv6=dual_stack)
    # Connections inherit this. asyncio would set it only on a socket that names its protocol.
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return listener
