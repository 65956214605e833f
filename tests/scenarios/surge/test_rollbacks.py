"""Rollbacks whose patch arrives late, in both layouts. The ReplicaSet must find an unbound pod to delete."""

from contextlib import closing

import pytest

from policies.values.controls import Pause
from policies.values.steering import GATE, ROLLS_BACK
from policies.values.surges import ROLLBACK_LASTS, TEMPLATE_HASH
from simulator.controllers.standard import set_ready
from simulator.drains import SimulatedDrain
from simulator.kube.writes import is_ready
from simulator.services import OWN
from simulator.webhooks import SimulatedWebhook
from sources.kube.api import TimedOut
from sources.kube.leases import encode_pause
from tests.manifests import FILES, documents
from tests.scenarios.steering.site import GATE_ROLES, ROLES, SteeredSite, policy_text

pytestmark = pytest.mark.slow
SETTINGS = {
    "extender": {"steering": {"by": "extender"}},
    "extender without reservations": {"steering": {"by": "extender", "reserveDestination": False}},
    "webhook": {},
    "webhook with gates": {"steering": {"gates": True}},
}
DRAINS = {"drains": {"enabled": True, "fullCapacity": True}}


def name_of(pod):
    return pod["metadata"]["name"]


def is_detached(pod):
    return TEMPLATE_HASH not in pod["metadata"]["labels"]


def landed(site, layout, cause="taint"):
    """Let a surge's replacement become Ready, and then pause Bayplan. Return the names of the earlier pods."""
    site.deploy("web", ["hot", "busy", "busy"])
    settings = SETTINGS[layout] | DRAINS
    site.install(policy_text(**settings), after=900, extender=layout.startswith("extender"))
    if layout.startswith("webhook"):
        gates = GATE_ROLES if "gates" in layout else []
        site.start_webhooks(
            roles=[*ROLES, *gates, *documents(FILES / "components/drains/steering-rbac.yaml")], **settings
        )
    site.cluster.admission = [SimulatedWebhook(site.server, site.policy)]
    site.run(10)
    before = {*map(name_of, site.pods("web"))}
    drain = SimulatedDrain(server=site.server, node="hot") if cause == "drain" else site.taint("hot", "dedicated")
    site.run_until(lambda: sum(map(is_ready, site.pods("web"))) == 4)
    if drain:
        drain.cancel()
    site.server.put(encode_pause(Pause(by="ops"), OWN))
    site.created.clear()
    return before


def attaches(call):
    return call.resource == "pods" and call.method == "PATCH" and not call.query and "labels" in call.body["metadata"]


def delay_patches(site):
    """Hold up each patch for 20 s, then fail a sibling's probe. Return the nodes of the unready pods before that."""
    nodes = []

    def arrive(serve):
        if any(map(is_detached, pods := site.pods("web"))):
            nodes.extend(pod["spec"].get("nodeName") for pod in pods if not is_ready(pod))
            with site.server.writing() as writer:
                set_ready(("shop", name_of(site.pods("web", on="busy")[0])), writer, ready=False)
            serve()

    def meet(call, serve):
        if not attaches(call):
            return serve()
        site.clock.call_after(20, lambda: arrive(serve))
        raise TimedOut("no answer")

    site.on_call = meet
    return nodes


@pytest.fixture
def site():
    with closing(SteeredSite()) as made:
        yield made


@pytest.mark.parametrize("cause", ["taint", "drain"])
@pytest.mark.parametrize("layout", SETTINGS)
def test_sibling_that_fails_its_probe_survives_a_late_patch(site, layout, cause):
    before = landed(site, layout, cause)
    nodes = delay_patches(site)

    site.run_until(lambda: not any(map(is_detached, site.pods("web"))))

    assert ({*map(name_of, site.pods("web"))}, nodes, len(site.created)) == (before, [None], 1)


@pytest.mark.parametrize("layout", ["extender", "webhook with gates"])
def test_next_pod_waits_only_a_minute_if_the_descheduler_dies(site, layout):
    landed(site, layout)

    def lose_patches(call, serve):
        if attaches(call):
            raise TimedOut("no answer")
        return serve()

    site.on_call = lose_patches
    (next_pod,) = site.run_until(lambda: site.created)
    site.kill_descheduler()
    began = site.clock.now()

    site.run_until(lambda: site.server.find("pods", name_of(next_pod), "shop")["spec"].get("nodeName"))

    assert site.clock.now() - began == pytest.approx(ROLLBACK_LASTS, abs=6)


def test_descheduler_lifts_the_gate_of_a_pod_that_its_replica_set_keeps(site):
    landed(site, "webhook")

    def scale_up_first(call, serve):
        if attaches(call):
            site.scale("web", 8)
        return serve()

    site.on_call = scale_up_first

    site.run_until(lambda: site.created)
    site.run(45)

    gated = [pod for pod in site.created if pod["spec"].get("schedulingGates") == [{"name": GATE}]]
    assert [ROLLS_BACK in pod["metadata"]["annotations"] for pod in gated] == [True, True], "one for each replica"
    assert [is_ready(pod) and not is_detached(pod) for pod in site.pods("web")] == [True] * 8
