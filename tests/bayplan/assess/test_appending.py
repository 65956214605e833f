"""Any one block of the guide can be appended to the values of `bayplan assess`.

Helm, like PyYAML, silently takes the last of two equal top-level keys.
"""

import pytest
import yaml

from tests.bayplan.assess.commands import REGISTRY
from tests.bayplan.assess.guide_blocks import BLOCKS
from tests.bayplan.assess.objects import STATIC, URL, deployment, nodes, prometheus, workload
from tests.bayplan.assess.platforms import FARGATE, OPENSHIFT, aks_automatic

OLD_KARPENTER = {"app.kubernetes.io/name": "karpenter", "app.kubernetes.io/version": "1.11.0"}
CLUSTERS = {
    "Prometheus on a mapped port": ([*nodes(), *prometheus("web")], f"--prometheus-url={URL}"),
    "GKE with another scheduler": ([*nodes("v1.35.1-gke.1"), *workload(scheduler="packer")],),
    "an old Karpenter": ([*nodes("v1.35.1-eks-1"), deployment("karpenter", labels=OLD_KARPENTER)],),
    "AKS Automatic": (aks_automatic("v1.36.0"),),
    "Fargate": (FARGATE, "--layout=webhook"),
    "OpenShift": (OPENSHIFT,),
    "RKE2": (
        [*nodes("v1.34.1+rke2r1", {"node-role.kubernetes.io/control-plane": "true"}), STATIC],
        "--layout=control-plane-host",
    ),
}


def settings(values, path=()):
    """Return the path of each value that is no mapping."""
    if not isinstance(values, dict):
        return {path}
    return {found for key, value in values.items() for found in settings(value, (*path, key))}


def kept(values):
    """A webhook that is turned off needs no port."""
    is_off = values.get("drains", {}).get("enabled") is False
    return settings(values) | ({("drains", "port")} if is_off else set())


def test_the_guides_blocks_are_found():
    assert {"README.md", "docs/install.md"} < {page for page, _ in BLOCKS}


@pytest.mark.parametrize("name", CLUSTERS)
def test_an_appended_block_loses_no_setting(assess, name):
    text = assess(*CLUSTERS[name], REGISTRY)["values"]
    written = settings(yaml.safe_load(text))

    lost = [(page, path) for page, block in BLOCKS for path in written - kept(yaml.safe_load(text + block))]

    assert lost == []
    assert "policy" not in yaml.safe_load(text)
