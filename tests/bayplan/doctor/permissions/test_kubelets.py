"""What `doctor` says about the account whose tokens the kubelets get."""

import copy

import pytest

from tests.bayplan.fake_installation import FakeInstallation
from tests.manifests import FILES, documents

STATS, TOKENS = "bayplan-kubelet-stats", "bayplan-kubelet-tokens"


@pytest.fixture
def fake():
    made = FakeInstallation("service", preset="recommended-v2", signals={"source": "kubelet"})
    made.objects += copy.deepcopy(documents(FILES / "components/kubelet-stats/rbac.yaml"))
    return made


def test_shipped_component_passes(fake):
    assert "[rights]" not in fake.report("rights")


@pytest.mark.parametrize(
    ("missing", "level", "said"),
    [
        ({"ServiceAccount": STATS}, "error", "does not exist"),
        ({"ClusterRoleBinding": STATS}, "error", "may not get nodes/stats"),
        ({"RoleBinding": TOKENS}, "error", "may not create serviceaccounts/token"),
        ({"RoleBinding": TOKENS, "ClusterRoleBinding": STATS}, "error", "may not create serviceaccounts/token"),
    ],
)
def test_missing_object_is_explained(fake, missing, level, said):
    for kind, name in missing.items():
        fake.objects.remove(fake.named(kind, name))

    report = " ".join(fake.report("rights").split())

    assert report.startswith(f"1. {level}")
    assert said in report


def test_further_right_is_a_warning(fake):
    fake.named("ClusterRole", STATS)["rules"][0]["resources"].append("nodes/proxy")

    assert "may also get nodes/proxy" in " ".join(fake.report("rights").split())
