"""Checks who may call the webhooks, and prints the `allowFrom` that fits the cluster."""

import json
from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from bayplan.cluster.providers import find_provider
from bayplan.doctor.caller_peers import AGENT, AGENT_LABELS, CallPaths, left_out, propose_peers
from bayplan.doctor.findings import CannotCheckError, Finding, note, warning
from bayplan.doctor.installation import STEERING, WEBHOOK, InstallationReader, InstalledContainer, Raw, title_of
from bayplan.helm import VALUES_FILE, write_value
from sources.kube.api import ApiError, Forbidden
from sources.kube.decode.fields import label_selector
from sources.kube.listing import list_raw, raw_pages
from sources.kube.surge.fence import CILIUM_PATH

_SECTIONS: Final = {WEBHOOK: "drains", STEERING: "steering"}  # in the chart's values
_API_SERVERS: Final = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"
_SYSTEM_PODS: Final = "/api/v1/namespaces/kube-system/pods"
_MANUAL: Final = "docs/operate/security.md#restrict-who-may-call-the-webhooks"


def check_callers(installation: InstallationReader, *, service: str) -> Iterator[Finding]:
    """Report a webhook that anyone may call, or that some API servers may not. Run it after the probe, a known call."""
    for container in installation.containers:
        if container.service != service:
            continue
        with suppress(Forbidden):  # advice must not change the exit code for a user with few rights
            yield from _check(installation, container, service)


def _check(installation: InstallationReader, container: InstalledContainer, service: str) -> Iterator[Finding]:
    values = _SECTIONS[service]
    verifies = container.option("--tls-client-ca")
    is_open = f"any pod may call the {title_of(service)}, and so forge a review"
    if container.pod_spec.get("hostNetwork"):
        if not verifies:
            fix = f"`{values}.allowFrom` has no effect on the host's network: use a firewall, or `{values}.clientCA`"
            yield note(is_open, f"{fix} ({_MANUAL})")
        return
    policies = _ingress_policies(installation, container)
    rules = [
        rule
        for network_policy in policies
        for rule in network_policy["spec"].get("ingress", ())
        if _opens_port(rule, container)
    ]
    if policies and all(rule.get("from") for rule in rules):
        if omitted := left_out([peer for rule in rules for peer in rule["from"]], _api_servers(installation)):
            yield warning(
                f"`{values}.allowFrom` leaves out the API server at {', '.join(omitted)}, whose calls then fail",
                _advise(installation, container, service, enabled=True),
            )
    elif not verifies:
        yield note(is_open, _advise(installation, container, service, enabled=bool(policies)))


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


def _advise(installation: InstallationReader, container: InstalledContainer, service: str, *, enabled: bool) -> str:
    value = f"{_SECTIONS[service]}.allowFrom"
    try:
        proposal = propose_peers(_read_paths(installation, container, service))
    except (ApiError, CannotCheckError) as problem:
        return f"set `{value}` in {VALUES_FILE} ({_MANUAL}); what fits could not be worked out: {problem}"
    if not proposal.peers:
        return f"set `{value}` in {VALUES_FILE} by hand ({_MANUAL})\nrun `bayplan doctor` again\n{proposal.remark}"
    steps = write_value(value, json.dumps(proposal.peers))
    if not enabled:
        steps += f"\n{write_value('networkPolicy.enabled', 'true')}"
    evidence = (
        "it admits all recent callers"
        if proposal.confirmed
        else "no call from another node has confirmed it, and a wrong list switches the webhook off"
    )
    return (
        f"{steps}\n"
        f"these are {proposal.remark}\n"
        f"{evidence}; afterwards, `{installation.kubectl} rollout restart {container}` and run `bayplan doctor` again\n"
        f"for client certificates instead, see {_MANUAL}"
    )


def _read_paths(installation: InstallationReader, container: InstalledContainer, service: str) -> CallPaths:
    pages = installation.pages_of(service, "/callers")
    calls: dict[str, list[str]] = {}
    for pod in installation.pods_of(container):
        callers = pages.get(pod["metadata"]["name"], {}).get("callers", ())
        calls.setdefault(pod["spec"].get("nodeName", ""), []).extend(callers)
    return CallPaths(
        api_servers=_api_servers(installation),
        nodes=list_raw(installation.api, "/api/v1/nodes").items,
        system_pods=[
            pod
            for key in AGENT_LABELS
            for page in raw_pages(installation.api, _SYSTEM_PODS, select={"labelSelector": f"{key}={AGENT}"})
            for pod in page.items
        ],
        calls=calls,
        provider=find_provider(installation.cluster(), installation.server_version),
        cilium=installation.find(CILIUM_PATH) is not None,
    )


def _api_servers(installation: InstallationReader) -> list[str]:
    endpoints = (installation.find(_API_SERVERS) or {}).get("endpoints") or ()
    return [address for endpoint in endpoints for address in endpoint["addresses"]]
