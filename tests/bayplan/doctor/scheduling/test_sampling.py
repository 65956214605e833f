"""`doctor` tells when the cluster's own kube-scheduler samples nodes, and the extender cannot make up for it."""

import copy

import pytest

from bayplan.assess.own_scheduler import CONFIGURATION
from bayplan.doctor.scheduling.sampling import check_admission_policy, check_sampling
from bayplan.installation.reader import InstallationReader
from tests.bayplan.fake_installation import FakeInstallation
from tests.manifests import NAMESPACE, component
from tests.raw import raw_node, raw_object

pytestmark = pytest.mark.slow
SCOPE = {"schedulerNames": ["default-scheduler"], "enrolment": False}


def installation(*, nodes=300, has_right=False, enforce=("shop",)):
    fake = FakeInstallation("control-plane-host", preset="recommended-v2", scope=SCOPE, enforce=[*enforce])
    fake.objects += [raw_node(f"more-{number}") for number in range(nodes - 1)]
    fake.objects.append(raw_object("v1", "Namespace", "shop"))
    if has_right:
        fake.objects += copy.deepcopy(component("extender-nominate"))
    return fake


@pytest.fixture
def findings(tmp_path):
    def run(fake, *, more_lines=""):
        file = tmp_path / "scheduler.yaml"
        file.write_text(CONFIGURATION + more_lines)
        reader = InstallationReader(fake, NAMESPACE, get_page=None, scheduler_config=file)
        return [*check_sampling(reader), *check_admission_policy(reader)]

    return run


@pytest.mark.parametrize(("enforce", "where"), [(["shop", "not-yet"], "in shop, so"), (["*"], "in every namespace")])
def test_missing_right_is_named_with_the_value_that_grants_it(findings, enforce, where):
    (finding,) = findings(installation(enforce=enforce))

    assert (
        "default-scheduler stops at 144 of 300 nodes, and the extender lacks the permission to nominate" in finding.seen
    )
    assert where in finding.seen
    assert "`nominate: true` under `extender`" in finding.fix


@pytest.mark.parametrize("difference", [{"has_right": True}, {"nodes": 100}, {"enforce": []}], ids=str)
def test_default_sample_is_fine_with_the_right_in_a_small_cluster_and_while_observing(findings, difference):
    assert findings(installation(**difference)) == []


def test_scheduler_that_weighs_every_node_needs_no_right(findings):
    assert findings(installation(), more_lines="percentageOfNodesToScore: 100") == []


def test_right_does_not_help_with_a_sample_of_another_size(findings):
    (finding,) = findings(installation(has_right=True), more_lines="percentageOfNodesToScore: 70")

    assert "set `percentageOfNodesToScore: 100`" in finding.fix


def test_right_without_its_admission_policy_is_reported(findings):
    fake = installation(has_right=True)
    fake.named("ValidatingAdmissionPolicyBinding", "bayplan-extender-nominate")["spec"]["validationActions"] = ["Warn"]

    (finding,) = findings(fake)

    assert "bayplan-extender may rewrite a pod's status and labels" in finding.seen
