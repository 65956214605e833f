"""Recognises accelerators, and estimates from a node's size what it costs beside other nodes."""

import re
from functools import lru_cache
from typing import Final

from policies.values.cluster import Node
from policies.values.resources import COUNTED, CPU, MEMORY, Resources, is_extended

# Other extended resources, such as network interfaces or /dev/fuse, are on ordinary nodes too.
_ACCELERATOR: Final = re.compile(
    r"gpu|fpga|^(nvidia\.com|habana\.ai|cambricon\.com|tenstorrent\.com)/|/(tpu|npu|neuron|ascend)", re.IGNORECASE
)
# For devices that DRA serves, or whose plugin has not started.
ACCELERATOR_LABELS: Final = (
    "nvidia.com/gpu.present",
    "cloud.google.com/gke-accelerator",
    "cloud.google.com/gke-tpu-accelerator",
    "k8s.amazonaws.com/accelerator",
    "karpenter.k8s.aws/instance-gpu-name",
    "kubernetes.azure.com/accelerator",
)
_MOST_DEVICES: Final = 16  # a larger amount counts slices or megabytes
# Rough ratios of clouds' list prices. An accelerator costs between 10 and 300 cores.
_BYTES_PER_CORE: Final = 8 * 2**30
_CORES_PER_ACCELERATOR: Final = 50


@lru_cache(maxsize=1024)
def is_accelerator(resource: str) -> bool:
    return is_extended(resource) and not resource.startswith(COUNTED) and _ACCELERATOR.search(resource) is not None


def accelerators_in(resources: Resources) -> dict[str, int]:
    """Return the accelerators among a pod's requests or a node's resources."""
    return {name: amount for name, amount in resources.amounts.items() if amount and is_accelerator(name)}


def count_accelerators(node: Node) -> int:
    """Estimate the number of a node's accelerators. Several resources may describe the same devices."""
    labelled = any(node.labels.get(key, "false") not in {"false", "none"} for key in ACCELERATOR_LABELS)
    return min(_MOST_DEVICES, *accelerators_in(node.allocatable).values() or [int(labelled)])


def weight_in_cores(node: Node) -> int:
    """Return how many cores would cost as much as a node. Rounding makes the nodes of one type equal."""
    cores = node.allocatable[CPU] / 1000 + node.allocatable[MEMORY] / _BYTES_PER_CORE
    return max(1, round(cores)) + _CORES_PER_ACCELERATOR * count_accelerators(node)
