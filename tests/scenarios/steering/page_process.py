"""Runs the page's process beside the simulated services."""

from dataclasses import replace

from evaluation.rbac import rights_of
from extender.service import ExtenderService
from simulator.services import OWN, NonBlockingApi, SimulatedExtender, policy_file
from tests.manifests import FILES, documents
from tests.raw import raw_pod
from tests.scenarios.steering.site import policy_text


def service_pod(service):
    labels = {"app.kubernetes.io/name": "bayplan", "app.kubernetes.io/component": service}
    pod = raw_pod(service, namespace=OWN, labels=labels, owner=None, node="calm", scheduler_name="default-scheduler")
    pod["spec"]["containers"][0] |= {"name": service, "ports": [{"name": "admin", "containerPort": 1}]}
    return pod


def start_page(site, **changes):
    """Run the page's process for a minute, with its shipped rights."""
    rights = rights_of(documents(FILES / "components/page-deployment/rbac.yaml"), "bayplan-extender", namespace=OWN)
    usual = SimulatedExtender(site.server, site.cluster.scraper, policy_file(policy_text(**changes)), name="page")
    api = NonBlockingApi(site.server, "page", rights)
    service = ExtenderService(replace(usual.service._deps, api=api, page=True, admin_port=0))
    for _ in range(4):
        site.run(15)
        service.step()
    return service
