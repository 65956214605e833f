"""The webhook and the descheduler on a real control plane, under their shipped accounts and rights."""

from contextlib import contextmanager
from dataclasses import dataclass

import yaml

from controlplane.waiting import wait_until
from launching.services import ServiceProcess
from launching.webhook import HOLDS, Webhook, drains_installed, serving
from policies.model.loading import load
from tests.e2e.components import component
from tests.e2e.placing import granted
from tests.e2e.services import installed, without_load


def drain_policy(ready_for="1s", **drains):
    """Return the text of a policy that holds drains everywhere, and moves nothing for load."""
    return yaml.safe_dump(without_load(eviction={"readyFor": ready_for}, drains=drains))


@dataclass(frozen=True)
class Draining:
    """The running services."""

    webhook: Webhook
    descheduler: ServiceProcess

    def holds(self):
        """Return every EvictionHold."""
        return self.webhook.plane.admin.items(HOLDS)

    def use(self, policy):
        """Replace the policy, and wait until every process has read it."""
        services, news = [*self.webhook.replicas, self.descheduler], f"replaced by {load(policy, file='policy').hash}"
        for service in services:
            service.use(policy)
        wait_until(lambda: all(news in one.program.log.read_text() for one in services), "the policy to be read")

    def drain(self, node, *options):
        """Run `kubectl drain` to its end."""
        return self.webhook.plane.kubectl("drain", node, "--ignore-daemonsets", "--timeout=60s", *options)


@contextmanager
def drain_rights(plane):
    """Yield `Services` on a cluster that has the CRDs, and the rights of surge and drains."""
    with installed(plane) as services, component(plane, "surge"), drains_installed(plane):
        yield services


@contextmanager
def draining(plane, policy=None, *, replicas=1):
    """Install what drains need, and run the descheduler and so many replicas of the webhook."""
    policy = policy or drain_policy()
    with (
        drain_rights(plane) as services,
        services.descheduler(policy, kubeconfig=granted(plane, "descheduler")) as descheduler,
        serving(plane, policy, replicas=replicas, options=["--log-level=debug"]) as webhook,
    ):
        yield Draining(webhook, descheduler)
