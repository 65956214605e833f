"""The chart does with the README's policy and CronJob what the README says."""

import pytest
import yaml

from tests.e2e.charts import render, take_policy
from tests.manifests import NAMESPACE
from tests.nodes.guide import readme_yaml

VALUES = {"preset": "recommended-v2", "enforce": ["shop"]}

pytestmark = pytest.mark.parametrize(
    "values", [{"layout": "webhook", "kubelets": "verified"}, {"layout": "control-plane-host"}]
)


def test_policy_is_installed_beside_the_values(values):
    shown = yaml.safe_load(readme_yaml("policy:"))

    policy = take_policy(render(**VALUES, **values, **shown)).policy

    assert (policy.acts_in("shop"), policy.holds_drains_in("shop"), policy.acts_in("blog")) == (True, True, False)
    assert {"payments", "kube-system"} <= {*policy.eviction.protected_namespaces}
    assert policy.buoyancy.deschedule_after == 600
    assert not policy.rules["tooManyRestarts"].enabled


def test_cron_job_replaces_the_deployment_and_holds_no_drains(values):
    shown = yaml.safe_load(readme_yaml("CronJob"))

    objects = render(**VALUES, **values, **shown)

    assert objects["CronJob", NAMESPACE, "bayplan-descheduler"]["spec"]["schedule"] == shown["descheduler"]["schedule"]
    assert ("Deployment", NAMESPACE, "bayplan-descheduler") not in objects
    assert not take_policy(objects).policy.holds_drains_in("shop")
