"""Reports a Karpenter that is too old for one of Bayplan's webhooks, by the version that its chart labels it with."""

import re
from collections.abc import Iterator
from typing import Final

from bayplan.findings import Finding, error, warning
from bayplan.helm import write_value
from bayplan.installation.reader import InstallationReader

_KARPENTER: Final = {"labelSelector": "app.kubernetes.io/name=karpenter"}
_PREFERRED_FIELDS_SINCE: Final = (1, 5)
_EXPIRING_VETOES_SINCE: Final = (1, 12)


def check_for_steering(installation: InstallationReader) -> Iterator[Finding]:
    """Report a Karpenter that ignores every pod with `matchFields` in a preferred term."""
    for version in _older_than(_PREFERRED_FIELDS_SINCE, installation):
        yield error(
            f"Karpenter {version} adds no node for a pod that Bayplan sends to a chosen node, "
            "which stays Pending if no node fits",
            "upgrade Karpenter to 1.5 or newer before you enforce",
        )


def check_for_drains(installation: InstallationReader) -> Iterator[Finding]:
    """Report a Karpenter that buys room for held pods."""
    if not installation.serves_drains:
        return
    for version in _older_than(_EXPIRING_VETOES_SINCE, installation):
        yield warning(
            f"Karpenter {version} counts both a pod and its replacement, so its drains can add needless nodes",
            f"upgrade Karpenter to 1.12 or newer, or {write_value('drains.enabled', 'false')}",
        )


def _older_than(wanted: tuple[int, int], installation: InstallationReader) -> Iterator[str]:
    for raw in installation.api.request("GET", "/apis/apps/v1/deployments", query=_KARPENTER).body["items"]:
        version = (raw["metadata"].get("labels") or {}).get("app.kubernetes.io/version", "")
        if (found := re.match(r"v?(\d+)\.(\d+)", version)) and tuple(map(int, found.groups())) < wanted:
            yield version
