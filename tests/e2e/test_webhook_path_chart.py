"""The secret paths through installations, upgrades and rollbacks, under the chart's own rights and admission policies.

No pod runs. The tests poll in the replicas' place, with the tokens of their accounts.
"""

import re
from contextlib import closing, suppress

import pytest
import yaml

from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.waiting import wait_until
from sources.kube.api import Forbidden
from sources.kube.client import connect
from tests import upgrade_page
from tests.e2e.charts import CHART, RELEASE, UNVALIDATED, chart_of, helm, render, without_hooks
from tests.e2e.refusals import refusal
from tests.manifests import NAMESPACE
from webhook.routes import DRAINS, STEERING
from webhook.secret_path import SecretPath

pytestmark = pytest.mark.together

ACCOUNTS = {DRAINS: "bayplan-webhook", STEERING: "bayplan-steering"}
VALUES = {"preset": "recommended-v2", "layout": "webhook", "enforce": ["shop"]}
ISSUED = {"drains": {"certManager": True}, "steering": {"certManager": True}}
FORBIDDEN = "may change only the caBundle"


class Installed:
    """Both webhooks' configurations."""

    def __init__(self, plane):
        self.plane = plane

    def helm(self, *words, **values):
        """Run a command of Helm without its hooks."""
        helm(*words, "--no-hooks", values=values, kubeconfig=self.plane.admin_kubeconfig)

    def upgrade(self, chart, *flags):
        """Install or upgrade with Helm."""
        self.helm("upgrade", "bayplan", chart, "--install", UNVALIDATED, *flags, **VALUES)

    def sync(self, verb, *flags, **values):
        """Write the rendered chart as Argo CD does. No cert-manager is here to take its objects."""
        found = without_hooks(render(**VALUES | values)).values()
        if verb == "replace":
            found = [raw for raw in found if "webhooks" in raw]
        known = [raw for raw in found if "cert-manager" not in raw["apiVersion"]]
        self.plane.kubectl(verb, *flags, "-f", "-", given=yaml.safe_dump_all(known))

    def entry(self, route):
        """Return the one webhook of a configuration."""
        return self.plane.admin.get(route.configuration)["webhooks"][0]

    def paths(self):
        """Return the path of each."""
        return [self.entry(route)["clientConfig"]["service"].get("path") for route in ACCOUNTS]

    def versions(self):
        """Return the generation of each."""
        return [self.plane.admin.get(route.configuration)["metadata"]["generation"] for route in ACCOUNTS]

    def poll(self):
        """Let a new replica of each webhook poll once, as soon as it has its rights, and return the paths."""
        for route, account in ACCOUNTS.items():
            kubeconfig = self.plane.kubeconfig(account, self.plane.service_account_token(NAMESPACE, account))
            with closing(connect(kubeconfig)) as api:
                replica = SecretPath(api, route)

                def is_known(replica=replica):
                    with suppress(Forbidden):
                        replica.refresh()
                    return replica.is_known

                wait_until(is_known, "a secret path", interval=1)
        paths = self.paths()
        assert all(re.fullmatch("/(evictions|pods)/[0-9a-f]{32}", path) for path in paths)
        return paths


@pytest.fixture
def installed(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=0, controllers=False, kwok=False)) as plane:
        plane.kubectl("delete", "crd", "--all")
        for namespace in (NAMESPACE, "shop"):
            plane.kubectl("create", "namespace", namespace)
        yield Installed(plane)


@pytest.mark.parametrize("server_side", ["true", "false"])
def test_helm_drops_the_fixed_path_keeps_the_secret_one_and_rolls_back(installed, tmp_path, server_side):
    how = f"--server-side={server_side}"
    installed.upgrade(chart_of(RELEASE, tmp_path), how)
    assert installed.paths() == ["/evictions", "/pods"]

    installed.upgrade(CHART, how)
    assert installed.paths() == [None, None]
    secret = installed.poll()

    installed.upgrade(CHART, how, "--set=enforce={*}")
    installed.helm("rollback", "bayplan")
    assert installed.paths() == installed.poll() == secret

    installed.plane.kubectl(*upgrade_page.command(upgrade_page.BACK_TO_0_3, "webhookconfiguration").split()[1:])
    installed.helm("rollback", "bayplan", "1")
    assert installed.paths() == ["/evictions", "/pods"]


@pytest.mark.parametrize("flags", [(), ("--server-side", "--field-manager=argocd")], ids=["client", "server"])
def test_sync_keeps_the_path_and_one_poll_repairs_a_replaced_configuration(installed, flags):
    installed.sync("apply", *flags)
    secret, versions = installed.poll(), installed.versions()

    installed.sync("apply", *flags)
    assert (installed.paths(), installed.versions()) == (secret, versions)

    installed.sync("replace")
    assert installed.paths() == [None, None]
    assert not {*installed.poll()} & {*secret}


def test_with_cert_manager_a_webhook_may_change_its_path_and_nothing_else(installed):
    installed.sync("apply", **ISSUED)
    installed.poll()

    for route, account in ACCOUNTS.items():
        entry = installed.entry(route)
        service = entry["clientConfig"]["service"]
        others = {"name": "other"}, {"namespace": "other"}, {"port": 8443}
        clients = (
            {"service": service, "caBundle": "Y2E="},
            {"url": "https://127.0.0.1"},
            *({"service": service | other} for other in others),
            *({"service": service | other | {"path": "/other"}} for other in others),
        )
        with installed.plane.connect(installed.plane.service_account_token(NAMESPACE, account)) as api:

            def change(client, api=api, route=route, entry=entry):
                return refusal(api, route.configuration, {"webhooks": [entry | {"clientConfig": client}]})

            wait_until(lambda first=clients[0]: change(first), "the admission policy")
            assert [client for client in clients if FORBIDDEN not in change(client)] == []
            assert change({"service": service | {"path": "/other"}}) == ""
