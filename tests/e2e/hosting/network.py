"""The addresses of a hosted cluster. With `IP_FAMILY=IPv6`, no node, pod or Service has one of IPv4."""

import contextlib
import os
import select
import socket
import socketserver

from controlplane.nodes import node
from controlplane.nodes.cluster import bridged_network
from controlplane.nodes.machine import execute
from tests.e2e import isolated

IPV6 = {"IPv4": False, "IPv6": True}[os.environ.get("IP_FAMILY") or "IPv4"]
GATEWAY = "fd00:77::1" if IPV6 else node.GATEWAY
SERVICES = "fd00:96::/112" if IPV6 else "10.96.0.0/16"
API_SERVICE = ("fd00:96::1" if IPV6 else "10.96.0.1", 443)
FREE_SERVICE = "fd00:96::99" if IPV6 else "10.96.0.99"  # in the lower range, from which none is assigned
NO_ADDRESS = "fd00:88::1" if IPV6 else "10.88.0.1"  # no route leads there
ON_BRIDGE = "/64 nodad" if IPV6 else "/24"  # follows an address in `ip address add`


def address_of(host):
    """Return the address on the bridge that ends in a number."""
    return f"{GATEWAY.removesuffix('1')}{host}"


def with_port(address, port):
    """Return `address:port`, as in a URL."""
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def add_address(address):
    """Let the bridge answer at a further address. Its own connections still come from the gateway."""
    execute(f"ip address add {address} dev {node.BRIDGE} {'nodad preferred_lft 0' * IPV6}".split())


@contextlib.contextmanager
def bridged():
    """Enter a network namespace in which the pods' and the Services' addresses lead to a bridge."""
    with bridged_network():
        if IPV6:
            execute(f"ip address add {GATEWAY}{ON_BRIDGE} dev {node.BRIDGE}".split())
            add_address(API_SERVICE[0])
        execute(f"ip route add {SERVICES} dev {node.BRIDGE}".split())
        yield


@contextlib.contextmanager
def forwarded(source, target):
    """Send connections for an address and port to `target` on loopback, as kube-proxy does."""
    if IPV6:  # the kernel does not translate between the families
        with isolated.serving(type("Handler", (_Relay,), {"target": tuple(target.split(":"))}), source[1], source[0]):
            yield
        return
    rule = f"-p tcp -d {source[0]} --dport {source[1]} -j DNAT --to-destination {target}"
    for chain in ("PREROUTING", "OUTPUT"):
        execute(f"iptables -w -t nat -A {chain} {rule}".split())
    try:
        yield
    finally:
        for chain in ("PREROUTING", "OUTPUT"):
            execute(f"iptables -w -t nat -D {chain} {rule}".split())


class _Relay(socketserver.BaseRequestHandler):
    target: tuple[str, str]

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(self.target) as server:
            others = {self.request: server, server: self.request}
            for one in others:
                one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                for one in select.select(others, (), ())[0]:
                    if not (data := one.recv(2**16)):
                        return
                    others[one].sendall(data)
