"""The API server of the tested version accepts every layout and component, and the chart says what it leaves out."""

import json

import pytest

from controlplane import versions
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from policies.model.loading import load
from tests.e2e.charts import CHART, by_identity, helm
from tests.e2e.versions import ENROLMENT, PRESSURE
from tests.manifests import NAMESPACE, pod_spec

pytestmark = pytest.mark.together

ON = {"enabled": True}
EVERYTHING = {"kubelets": "verified", "consolidation": ON, "drains": ON, "page": ON}
LAYOUTS = {
    "descheduler": {"drains": ON},
    "webhook": EVERYTHING | {"steering": {"gates": True}},
    **dict.fromkeys(("base", "control-plane-host", "service"), EVERYTHING),
}


@pytest.fixture(scope="module")
def server(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(controllers=False, kwok=False)) as started:
        assert started.admin.get("/version")["gitVersion"].startswith(f"v{versions.chosen()}.")
        started.kubectl("create", "namespace", NAMESPACE)
        yield started


def planned(server, **values):
    arguments = ("install", "bayplan", CHART, "--dry-run=server", "--output=json")
    return json.loads(helm(*arguments, values=values, kubeconfig=server.admin_kubeconfig))


def check_accepted(server, manifests):
    """A dry run refuses unknown kinds and fields, and compiles the admission policies' expressions."""
    accepted = server.kubectl("create", "--dry-run=server", "--validate=strict", "-f", "-", given=manifests)
    assert "bayplan-descheduler created" in accepted


@pytest.mark.parametrize("layout", LAYOUTS)
def test_chart_is_accepted_with_everything_on(server, layout):
    release = planned(server, layout=layout, **LAYOUTS[layout])

    check_accepted(server, "\n---\n".join(one["manifest"] for one in (release, *release["hooks"])))


@pytest.mark.parametrize("enrolment", [{}, ON], ids=["by the preset", "asked for"])
def test_chart_leaves_out_what_the_version_lacks_and_says_so(server, enrolment):
    release = planned(server, layout="base", kubelets="verified", enrolment=enrolment)

    objects, notes = by_identity(release["manifest"]), release["info"]["notes"]
    policy = load(objects["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]["policy.yaml"], file="policy.yaml").policy
    assert any("enrolment" in name for *_, name in objects) == policy.scope.enrolment == ENROLMENT.present
    assert ("Enrolment is left out" in notes) != ENROLMENT.present
    assert ("Bayplan goes by use" in notes) != PRESSURE.present
    image = pod_spec(objects["Deployment", NAMESPACE, "bayplan-scheduler"])["containers"][0]["image"]
    assert server.admin.get("/version")["gitVersion"].startswith(image.rpartition(":")[2])
