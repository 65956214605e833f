"""What `doctor` says of the cluster's version."""

import pytest
import yaml

from bayplan.cluster.providers import SUPPORTED
from bayplan.doctor.scheduling.enrolment import can_be_enrolled
from bayplan.doctor.setup.versions import check_cluster_version
from bayplan.installation.reader import InstallationReader
from controlplane.versions import VERSIONS
from policies.values.pods import Owner
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import make_pod
from tests.manifests import DEPLOY, NAMESPACE

UNTESTED, NO_ENROLMENT = "Bayplan is tested on Kubernetes 1.32 to 1.37", "enrolment needs Kubernetes 1.36"


@pytest.mark.parametrize(
    ("version", "expected"),
    [
        ("v1.31.4", [("warning", UNTESTED), ("note", NO_ENROLMENT)]),
        ("v1.32.3-eks-1", [("note", NO_ENROLMENT)]),
        ("v1.36.0", []),
        ("v1.38.0-rc.0", [("note", UNTESTED)]),
        ("custom", []),
    ],
)
def test_doctor_says_what_a_version_lacks(version, expected):
    installation = InstallationReader(FakeInstallation(preset="recommended-v2"), NAMESPACE, get_page=None)
    installation.server_version = version

    assert [(one.severity, one.seen.partition(",")[0]) for one in check_cluster_version(installation)] == expected


@pytest.mark.parametrize(("version", "advised"), [("v1.35.12", False), ("v1.36.8", True)])
def test_enrolment_is_advised_only_where_it_works(version, advised):
    installation = InstallationReader(FakeInstallation(), NAMESPACE, get_page=None)
    installation.server_version = version
    pod = make_pod("web-0", scheduler_name="default-scheduler", owner=Owner(kind="ReplicaSet", name="web", uid="web"))

    assert can_be_enrolled(installation, pod) == advised


def test_doctor_and_the_chart_accept_the_versions_that_are_tested():
    assert tuple(f"1.{minor}" for minor in SUPPORTED) == VERSIONS
    assert yaml.safe_load((DEPLOY / "chart/Chart.yaml").read_text())["kubeVersion"] == f">={VERSIONS[0]}.0-0"
