"""Pods whose owner is read through its scale subresource: in cycles, before the eviction, in plans and snapshots."""

import pytest

from descheduler.cycle.live_snapshot import take_live_snapshot
from evaluation.rbac import rights_of
from policies.model.document import PolicyErrors
from policies.model.eviction import ScalableOwner
from policies.model.loading import load
from policies.values.cluster import WorkloadRef
from policies.values.pods import Owner
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube.listing import list_cluster
from sources.kube.workloads import ScaleReader
from sources.snapshots.masking import mask
from sources.snapshots.reading import parse_snapshot
from sources.snapshots.snapshot import dump_snapshot
from tests.descheduler.cycles import refusals
from tests.descheduler.plans import site as plans
from tests.descheduler.plans.under_way import released, started
from tests.descheduler.site import OWN, Process, Site, policy
from tests.manifests import FILES, documents, rendered, rights
from tests.raw import raw_object, raw_pod
from tests.simulator.kube.faults import After, Delayed, Unconnected

CLONE_SET = {"apiVersion": "apps.kruise.io/v1alpha1", "kind": "CloneSet", "resource": "clonesets"}
WEB = WorkloadRef("CloneSet", "default", "web")


def with_component():
    objects = [*rendered("base"), *documents(FILES / "components/scalable-owners/rbac.yaml")]
    return rights_of(objects, "bayplan-descheduler", namespace=OWN)


def scale(site, name, wanted, existing):
    counts = {"spec": {"replicas": wanted}, "status": {"replicas": existing}}
    site.server.put(raw_object(CLONE_SET["apiVersion"], "CloneSet", name, **counts))


def clone(site, name, number, node, **fields):
    owner = Owner("CloneSet", name, f"uid-{name}")
    site.server.put(raw_pod(f"{name}-{number}", node=node, workload=name, owner=owner, **fields))


def clone_set(site, name, *nodes, **fields):
    scale(site, name, len(nodes), len(nodes))
    for number, node in enumerate(nodes):
        clone(site, name, number, node, **fields)


def saturated_site(owners=(CLONE_SET,), nodes=("n1", "rest", "rest")):
    chosen = policy(scalableOwners=list(owners), minReadyReplicas=0)
    site = Site(policy=chosen, demands={"web": 1.5}, others={"n1": 3.1}, rights=with_component())
    clone_set(site, "web", *nodes)
    return site


def reads(site):
    return len(site.server.calls.of("get", "clonesets/scale"))


def test_a_kind_is_read_and_evicted_only_once_the_policy_names_it():
    site = saturated_site(owners=())
    process = site.process()
    (line,) = process.run().decisions
    assert (line.check, reads(site)) == ("rollout", 0)
    assert "eviction.scalableOwners does not list" in line.message

    site.policy = policy(scalableOwners=[CLONE_SET])
    process.run(after=15)

    assert site.evictions() == ["web-0"]


def test_an_owner_with_more_pods_than_its_scale_counts_keeps_them():
    site = saturated_site()
    scale(site, "web", 1, 1)

    (line,) = site.process().run().decisions

    assert "it owns 3 pods but wants 1 replicas" in line.message


def other_owner(site):
    reference = {"apiVersion": "example.org/v1", "kind": "CloneSet", "name": "web", "uid": "x", "controller": True}
    site.edit("pods", "web-0", {"metadata": {"ownerReferences": [reference]}})


@pytest.mark.parametrize(
    ("prepare", "words"),
    [
        (lambda site: scale(site, "web", 4, 3), "being scaled: 3 of 4"),
        (lambda site: scale(site, "web", 0, 3), "being scaled: 3 of 0"),
        (lambda site: scale(site, "web", "many", 3), "is unknown"),
        (
            lambda site: clone(site, "web", 1, "rest", labels={"app": "web", "controller-revision-hash": "b"}),
            "2 revisions",
        ),
        (lambda site: setattr(site, "rights", rights("descheduler")), 'cannot get resource "clonesets/scale"'),
        (
            lambda site: site.server.faults.add(Fail(Failure(404, "NotFound", "no")), path="*/scale"),
            "no scale subresource",
        ),
        (other_owner, "a different UID"),
    ],
)
@pytest.mark.expects_blind("CloneSet/scale could not be read")
def test_an_owner_that_is_not_known_to_be_at_rest_protects(prepare, words):
    site = saturated_site()
    prepare(site)

    (line,) = site.process().run().decisions

    assert (line.check, site.evictions()) == ("rollout", [])
    assert words in line.message


def test_the_scale_is_read_again_before_the_eviction():
    site = saturated_site()
    site.server.faults.add(After(lambda: scale(site, "web", 2, 3)), path="*/scale")

    assert refusals(site.process()) == {"web-0": "rollout"}
    assert (reads(site), site.evictions()) == (2, [])


def test_a_slow_operator_is_not_taken_for_a_scale_down():
    site = saturated_site(nodes=("n1",))
    process = site.process()
    process.run()

    assert process.run(after=60).landed == ()
    assert (site.evictions(), site.server.all("pods")) == (["web-0"], [])


def test_a_scale_is_cached_until_its_pods_change_or_a_minute_passes():
    site = saturated_site()
    scales = ScaleReader(site.server, site.clock)

    def wanted():
        return scales.add_to(list_cluster(site.server), site.policy).workloads[WEB].wanted

    assert (wanted(), wanted(), reads(site)) == (3, 3, 1)
    clone_set(site, "web", "n1", "rest", "rest", "rest")
    assert wanted() == 4
    scale(site, "web", 5, 4)
    site.clock.advance(60)
    assert wanted() == 5


def test_an_outage_costs_one_request_a_kind():
    site = saturated_site()
    clone_set(site, "api", "n2")
    site.server.faults.add(Unconnected(), path="*/scale")

    cluster = ScaleReader(site.server, site.clock).add_to(list_cluster(site.server), site.policy)

    assert (cluster.workloads, list(cluster.unreadable)) == ({}, ["CloneSet/scale"])
    assert reads(site) <= 1


def test_a_snapshot_carries_the_owners_and_masks_their_kind():
    site = saturated_site()
    clone(site, "orphan", 0, "n2", labels={"app": "web"})

    taken, _ = take_live_snapshot(
        site.server, site.policy, namespace=OWN, open_signals=lambda *_: site.measured(), clock=site.clock
    )

    saved = parse_snapshot(dump_snapshot(taken), file="saved.json").cluster
    assert (saved.workloads[WEB].wanted, list(saved.unreadable)) == (3, ["CloneSet/scale"])
    assert b"CloneSet" not in dump_snapshot(mask(taken, salt="salt"))


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"kind": "StatefulSet"}, "expected a custom kind"),
        ({"kind": "cloneset"}, "invalid kind"),
        ({"apiVersion": "apps.kruise.io"}, "invalid API version"),
        ({"resource": "clonesets/scale"}, "invalid name"),
    ],
)
def test_a_policy_that_cannot_work_is_refused(change, words):
    text = f"apiVersion: bayplan.dev/v1alpha1\nkind: Policy\neviction:\n  scalableOwners: [{CLONE_SET | change}]"

    with pytest.raises(PolicyErrors, match=words):
        load(text, file="policy.yaml")


def planned():
    """Return a cluster in which two pods of `late` fit once the only pods of two other CloneSets have moved."""
    site = plans.Site(rights=with_component())
    eviction = site.policy.eviction.model_copy(update={"scalable_owners": (ScalableOwner.model_validate(CLONE_SET),)})
    site.policy = site.policy.model_copy(update={"eviction": eviction})
    site.node("full-a", "full-b")
    site.node("spare-a", "spare-b", cpu=600)
    for name in "ab":
        clone_set(site, name, f"full-{name}", cpu=400)
    clone_set(site, "late", None, None, cpu=700)
    site.solver.goes = {"a-0": "spare-a", "b-0": "spare-b", "late-0": "full-a", "late-1": "full-b"}
    return site


def operate(site, meanwhile=lambda: None):
    """Replace evicted pods as the CloneSet controller would."""

    def replace_pod(name):
        clone(site, name, 1, None, cpu=400, created_at=site.clock.now())
        meanwhile()

    for name in "ab":
        site.server.faults.add(After(lambda name=name: replace_pod(name)), path=f"*/{name}-0/eviction")


@pytest.mark.slow
def test_a_plan_moves_and_places_their_pods():
    site = planned()
    operate(site)

    assert started(site).attempt().outcome == "Completed"
    assert site.places() == {"a": "spare-a", "b": "spare-b", "late": "full-a,full-b"}


def test_a_plan_reads_the_scale_again_before_each_eviction():
    site = planned()
    operate(site, lambda: scale(site, "b", 2, 1))

    started(site).attempt()

    assert site.evictions() == ["a-0"]
    released(site)


@pytest.mark.slow
def test_no_pod_gives_way_for_an_owner_that_was_deleted_meanwhile():
    site = planned()

    def delete():
        for plural, name in (("pods", "late-0"), ("pods", "late-1"), ("clonesets", "late")):
            site.server.remove(plural, name)

    operate(site, delete)

    assert (started(site).attempt().outcome, site.evictions()) == ("Completed", ["a-0"])


def test_the_signals_reader_learns_how_long_the_owners_took_to_read(monkeypatch):
    site, ages = saturated_site(), []
    site.server.faults.add(Delayed(4.0), path="*/scale", times=2)

    def open_reader(inventory):
        ages.append(inventory.age)
        return site.measured()

    monkeypatch.setattr(Process, "_signals", lambda _self, _loaded, inventory: open_reader(inventory))
    take_live_snapshot(
        site.server, site.policy, namespace=OWN, open_signals=lambda _, known: open_reader(known()), clock=site.clock
    )
    site.process().run()

    assert ages[:2] == [4.0, 4.0]
