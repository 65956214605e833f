"""The settings of `signals.source: kubelet`, and the resources that it measures."""

from collections.abc import Iterator
from typing import Any, Final

from pydantic import Field

from policies.model.fields import FilePath, Flag, Remark, Seconds, Section

MAX_NODES: Final = 500  # every replica asks every kubelet; docs/measurements/speed.md has the cost
IO: Final = "io"  # nothing but a pressure, so a kubelet without PSI cannot measure it

# As in the preset, with the name of a figure in place of each query. A policy may drop queries.
RESOURCES: Final[dict[str, dict[str, Any]]] = {
    "cpu": {
        **dict.fromkeys(("node", "pod", "workload", "history"), "usage"),
        "pressure": "pressure",
        "podPer": "allocatable",
        "additive": True,
    },
    "memory": {
        **dict.fromkeys(("node", "pod"), "workingSet"),
        "cache": "pageCache",
        "nodePer": "allocatable",
        "podPer": "allocatable",
        "full": 0.95,
        "additive": True,
    },
    IO: dict.fromkeys(("node", "pod"), "pressure"),
}


class Kubelet(Section):
    """How the kubelets are reached, with `source: kubelet`."""

    timeout: Seconds = Field(
        default=5.0, gt=0, description="How long Bayplan waits for the kubelets, with `source: kubelet`."
    )
    ca_file: FilePath | None = Field(
        default=None, description="A PEM file with the CA of the kubelets' certificates, instead of the cluster's CA."
    )
    insecure_skip_verify: Flag = Field(
        default=False,
        description="Accepts self-signed certificates. Anyone who can impersonate a kubelet can then falsify its "
        "load, and read the statistics of all nodes.",
    )

    def warnings(self) -> Iterator[Remark]:
        """Warn that load is read from unverified peers."""
        if self.insecure_skip_verify:
            yield Remark(
                at=("insecureSkipVerify",),
                message="certificates are not checked: anyone who can impersonate a kubelet can falsify its load",
                chosen=True,
            )
