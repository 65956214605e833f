"""What the probes of both webhooks share.

The API server ignores a failed call without a word, so the cause can only be inferred.
"""

from collections.abc import Mapping

from bayplan.doctor.services.workloads import is_ready
from bayplan.helm import VALUES_FILE, write_value
from bayplan.installation.reader import REAPPLY, InstallationReader, InstalledContainer, Raw
from sources.kube.listing import list_raw


def read_namespaces(installation: InstallationReader) -> dict[str, Mapping[str, str]]:
    """Return the labels of each namespace that still admits new objects."""
    listed = (raw["metadata"] for raw in list_raw(installation.api, "/api/v1/namespaces").items)
    return {
        metadata["name"]: metadata.get("labels") or {} for metadata in listed if "deletionTimestamp" not in metadata
    }


def infer_cause(
    installation: InstallationReader, container: InstalledContainer, entry: Raw, *, values: str, timed_out: bool
) -> tuple[str, str]:
    """Return the likely cause of a failed call, and its fix. `values` is the webhook's section in the chart."""
    client = entry["clientConfig"]
    service = client.get("service")
    if not any(map(is_ready, installation.pods_of(container))):
        return "no replica is Ready", f"{installation.kubectl} describe {container}"
    if service and not installation.find("/api/v1/namespaces/{namespace}/services/{name}".format_map(service)):
        return "the Service {namespace}/{name} does not exist".format_map(service), REAPPLY
    if not client.get("caBundle"):
        cause = "its configuration has no caBundle, so the API server rejects its certificate"
        return cause, _ask_issuer(installation, container)
    if service and not service.get("path"):
        return "its configuration has no secret path yet", f"{installation.kubectl} logs {container}"
    return _guess_cause(installation, container, entry, values=values, timed_out=timed_out)


def _guess_cause(
    installation: InstallationReader, container: InstalledContainer, entry: Raw, *, values: str, timed_out: bool
) -> tuple[str, str]:
    """Return the same for a webhook of which no part is missing."""
    port = container.option("--port", "10250")
    issuer = _ask_issuer(installation, container)
    overlay = (
        f"on EKS with an overlay network, write `hostNetwork: true` and a `port` under `{values}` into {VALUES_FILE}"
    )
    if timed_out:
        return (
            "the call timed out, probably at a firewall or NetworkPolicy",
            (
                f"let the control plane reach the webhook's pods on TCP port {port}\n{overlay}\n"
                f"if `allowFrom` is set, {write_value(f'{values}.allowFrom', '[]')}"
            ),
        )
    if container.option("--tls-client-ca"):
        return (
            "the call failed at once, so probably the API server has no client certificate from the webhook's CA",
            (
                "give it one (docs/operate/security.md#restrict-who-may-call-the-webhooks), "
                f"or empty `{values}.clientCA` in {VALUES_FILE}\nif it has one: {issuer}"
            ),
        )
    return (
        "the call failed at once, so probably the certificate has expired or does not match the caBundle",
        (
            f"{issuer}\n{overlay}; on Fargate, only the port\n"
            f"the API server logs the cause after `Failed calling webhook, failing open {entry['name']}`"
        ),
    )


def _ask_issuer(installation: InstallationReader, container: InstalledContainer) -> str:
    return installation.kubectl + (" describe certificates" if container.option("--tls-dir") else f" logs {container}")
