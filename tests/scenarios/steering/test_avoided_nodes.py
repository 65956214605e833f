"""A rollout of a service that has been cured of its noisy neighbour, under the shipped preset."""

from collections import Counter
from contextlib import closing

import pytest

from evaluation.stage import ZONE, make_node
from policies.values.controls import Pause
from policies.values.pods import LATENCY
from simulator.cluster import spread_over_nodes
from simulator.kube.objects import Failure, merged
from simulator.services import OWN
from sources.kube.decode.pods import decode_pod
from sources.kube.leases import encode_pause
from tests.scenarios.steering.admission_requests import request_for
from tests.scenarios.steering.site import SteeredSite

pytestmark = pytest.mark.slow
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
NODES = ("noisy", "a", "b")


def crowd(site, nodes=NODES, **web):
    """Put a replica beside a hog that may not move. It requests little, so kube-scheduler likes its node best."""
    site.deploy("hog", ["noisy"], cores=0.1, uses=5.5, pinned=True)
    site.deploy("sleeper", [name for name in site.nodes() if name != "noisy"], cores=2, uses=0.2, pinned=True)
    site.deploy("web", nodes, cores=0.5, **web)
    site.set_load("web", 0.7, latency=0.03)
    site.patch("deployments", "web", {"metadata": {"annotations": {LATENCY: "p99 <= 150ms"}}}, "shop")
    return site


def cure(site, **changes):
    site.start(**changes).run_until(lambda: site.finished() and "noisy" not in site.nodes_of("web"), within=900)
    site.run(300)
    return site


def roll_out(site):
    """Return the new pods that the webhook has changed."""
    site.created.clear()
    site.roll_out("web")
    site.run(90)
    return [pod for pod in site.created if "added-by.bayplan.dev" in str(pod["spec"])]


@pytest.fixture
def site():
    with closing(SteeredSite(NODES)) as made:
        yield made


@pytest.mark.parametrize("nodes", [NODES, ["noisy"]])
def test_without_bayplan_a_rollout_goes_beside_the_hog(site, nodes):
    crowd(site, nodes).run(60)

    roll_out(site)

    assert "noisy" in site.nodes_of("web")


@pytest.mark.parametrize(("nodes", "spread"), [(NODES, 2), (["noisy"], 1)])
def test_cure_outlasts_rollouts(site, nodes, spread):
    cure(crowd(site, nodes))

    for _ in range(3):
        assert len(roll_out(site)) == len(nodes)
        assert "noisy" not in site.nodes_of("web")
        assert len(set(site.nodes_of("web"))) == spread

    assert len(site.records()) == 1
    assert not any(decode_pod(pod).constraints.preferences for pod in site.pods("web"))


def test_only_the_services_own_pods_are_changed(site):
    replica, _ = cure(crowd(site)).cluster.steering
    site.created.clear()

    site.scale("sleeper", 3)

    assert ["affinity" in pod["spec"] for pod in site.created] == [False]
    assert "patch" in replica.review(request_for(site))
    assert "patch" not in replica.review(request_for(site, namespace="other"))
    assert "patch" not in replica.review(request_for(site, dryRun=True))


def test_replicas_do_not_pile_up_on_the_only_quiet_node():
    with closing(SteeredSite(NODES[:2])) as site:
        cure(crowd(site, NODES[:2]))

        assert not roll_out(site)
        assert site.nodes_of("web") == ["a", "noisy"]


def test_replicas_keep_their_second_zone(site):
    site.server.put(*(make_node(name, {ZONE: str(name == "noisy")}) for name in NODES))
    cure(crowd(site))

    assert not roll_out(site)


def test_spread_that_the_owner_asks_for_is_kept(site):
    crowd(site, pinned=True, spec=spread_over_nodes("web", strictly=False)).start().run(600)

    assert not roll_out(site)


def test_nodes_that_the_owner_prefers_still_win():
    pool = {"weight": 40, "preference": {"matchExpressions": [{"key": "pool", "operator": "Exists"}]}}
    with closing(SteeredSite(("other", *NODES))) as site:
        site.server.put(*(make_node(name, {"pool": "web"}) for name in NODES))
        crowd(site, pinned=True, spec={"affinity": {"nodeAffinity": {PREFERRED: [pool]}}}).start().run(600)

        pod, *_ = roll_out(site)

        assert set(site.nodes_of("web")) == {"a", "b"}
        assert [weight for weight, _ in decode_pod(pod).constraints.preferences.nodes] == [40]


def test_replicas_are_not_sent_to_nodes_that_cannot_hold_them(site):
    crowd(site, pinned=True).set_load("sleeper", 3)
    site.start().run(600)
    assert roll_out(site)

    site.scale("web", 12)
    site.run(70)

    assert not roll_out(site)


@pytest.mark.parametrize(("enforce", "avoiding", "above_even_share"), [("other", 0, 0), ("shop", 6, 1)])
def test_rollout_and_scale_up_keep_the_spread(enforce, avoiding, above_even_share):
    with closing(SteeredSite(tuple("abcdef"))) as site:
        site.deploy("hog", list("cdef"), cores=1, uses=5.0, pinned=True)
        site.deploy("sleeper", list("ab"), cores=1, uses=1, pinned=True)
        site.deploy("web", list("abcdef"), cores=0.2, pinned=True)
        site.set_load("web", 0.7, latency=0.03)
        site.patch("deployments", "web", {"metadata": {"annotations": {LATENCY: "p99 <= 120ms"}}}, "shop")
        site.start(enforce=[enforce]).run(500)

        assert len(roll_out(site)) == avoiding
        assert max(Counter(site.nodes_of("web")).values()) <= 1 + above_even_share

        site.run(120)
        site.scale("web", 24)
        site.run(30)

        assert len(site.nodes_of("web")) == 24
        assert max(Counter(site.nodes_of("web")).values()) <= 4 + above_even_share


def test_webhooks_share_the_places_of_each_revision(site):
    def avoiding(**labels):
        request = merged(request_for(site), {"object": {"metadata": {"labels": labels}}})
        return sum("patch" in replica.review(request) for replica in site.cluster.steering * 5)

    cure(crowd(site))

    # Two nodes have two places each, and three replicas run there.
    assert avoiding() == 1
    assert avoiding(**{"controller-revision-hash": "next"}) == 4


@pytest.mark.parametrize(("hog_uses", "is_avoided"), [(4.22, False), (4.6, True)])
def test_node_just_above_the_limit_costs_no_spread(site, hog_uses, is_avoided):
    # The limit is 63%. A replica would take the node to 64% or to 68%.
    cure(crowd(site)).set_load("hog", hog_uses)
    site.run(240)

    assert bool(roll_out(site)) == is_avoided


def test_guessed_limit_changes_no_pod(site):
    crowd(site, ["a", "b"]).start().run(600)

    assert not roll_out(site)


def test_service_that_may_not_be_evicted_is_cured_by_its_rollout(site):
    crowd(site, pinned=True).start().run(600)

    roll_out(site)

    assert (set(site.nodes_of("web")), site.records()) == ({"a", "b"}, [])


def test_observed_namespace_is_left_alone(site):
    crowd(site).start(enforce=["other"]).run(600)

    assert not roll_out(site)


@pytest.mark.parametrize(
    ("change", "seconds"),
    [
        pytest.param(lambda site: site.scale("hog", 0), 240, id="the hog ends"),
        pytest.param(lambda site: site.server.put(encode_pause(Pause(), OWN)), 70, id="pause"),
        pytest.param(lambda site: site.kill_descheduler(), 600, id="the descheduler is down"),
    ],
)
def test_no_pod_is_changed_once_the_reason_has_ended(site, change, seconds):
    change(cure(crowd(site)))
    site.run(seconds)

    assert not roll_out(site)


def test_rollout_ends_although_admission_refuses_the_affinity(site):
    def refuse(request):
        if "patch" in (answer := replica.review(request)):
            raise Failure(403, "Forbidden", "no node affinity here")
        return answer

    replica, _ = cure(crowd(site)).cluster.steering
    site.server.pod_webhooks[:] = [refuse]
    old = {pod["metadata"]["name"] for pod in site.pods("web")}

    site.roll_out("web")

    site.run_until(lambda: old.isdisjoint(pod["metadata"]["name"] for pod in site.pods("web")), within=600)
