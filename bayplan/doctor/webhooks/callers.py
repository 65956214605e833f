"""Checks that a webhook's `allowFrom` admits every API server, which a single probe cannot show."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from ipaddress import ip_address, ip_network
from typing import Final

from bayplan.findings import Finding, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.reader import STEERING, WEBHOOK, InstallationReader, InstalledContainer, Raw
from sources.kube.api import Forbidden
from sources.kube.decode.fields import label_selector

_SECTIONS: Final = {WEBHOOK: "drains", STEERING: "steering"}  # in the chart's values
_API_SERVERS: Final = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"


def check_callers(installation: InstallationReader, *, service: str) -> Iterator[Finding]:
    """Report a webhook that some API servers may not call."""
    value = f"{_SECTIONS[service]}.allowFrom"
    for container in installation.containers_of(service):
        with suppress(Forbidden):  # advice must not change the exit code for a user with few rights
            if (peers := _peers(installation, container)) and (omitted := _left_out(peers, _api_servers(installation))):
                yield warning(
                    f"`{value}` leaves out the API server at {', '.join(omitted)}, whose calls then fail",
                    f"add each address to `{value}` in {VALUES_FILE}, or delete that value",
                )


def _peers(installation: InstallationReader, container: InstalledContainer) -> list[Raw]:
    """Return those to whom NetworkPolicies limit the webhook's port, or none if anybody may connect."""
    if container.pod_spec.get("hostNetwork"):
        return []
    rules = [
        rule
        for network_policy in _ingress_policies(installation, container)
        for rule in network_policy["spec"].get("ingress", ())
        if _opens_port(rule, container)
    ]
    return [peer for rule in rules for peer in rule["from"]] if all(rule.get("from") for rule in rules) else []


def _left_out(peers: Sequence[Raw], api_servers: Sequence[str]) -> list[str]:
    """Return the API servers that the peers omit. If they name none, the calls may come through a tunnel."""
    networks = [ip_network(peer["ipBlock"]["cidr"], strict=False) for peer in peers if "ipBlock" in peer]
    omitted = [address for address in api_servers if not any(ip_address(address) in network for network in networks)]
    return omitted if len(omitted) < len(api_servers) else []


def _ingress_policies(installation: InstallationReader, container: InstalledContainer) -> list[Raw]:
    labels = container.workload["spec"]["template"]["metadata"]["labels"]
    return [
        network_policy
        for network_policy in installation.items("networking.k8s.io/v1", "networkpolicies")
        if "Ingress" in network_policy["spec"]["policyTypes"]
        and (selector := label_selector(network_policy["spec"].get("podSelector") or {})) is not None
        and selector.matches(labels)
    ]


def _opens_port(rule: Raw, container: InstalledContainer) -> bool:
    names = {"webhook", container.option("--port", "10250")}
    return any("port" not in port or str(port["port"]) in names for port in rule.get("ports") or [{}])


def _api_servers(installation: InstallationReader) -> list[str]:
    endpoints = (installation.find(_API_SERVERS) or {}).get("endpoints") or ()
    return [address for endpoint in endpoints for address in endpoint["addresses"]]
