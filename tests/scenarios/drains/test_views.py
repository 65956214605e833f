"""What the commands and the page say about drains, before, during and after one."""

import threading
from contextlib import nullcontext

import pytest

from bayplan.cluster.live_sources import LiveSources
from bayplan.explain.inputs import LiveInputs
from evaluation.rbac import rights_of
from extender.caches import CompiledPolicy
from extender.page.drains import HoldWatch
from extender.replica_state import ReplicaState
from policies.drains.holds import is_detached_for_drain
from policies.drains.summary import describe_holds
from policies.model.loading import dump, load
from policies.values.drains import HoldPhase
from simulator.kube.server import NonBlockingApi
from simulator.prometheus import SimulatedPrometheus
from simulator.services import OWN
from sources.kube.api import Forbidden, NotFound
from sources.kube.listing import list_cluster
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.builders import NOW
from tests.manifests import FILES, documents
from tests.policies.drains.cases import make_hold
from tests.scenarios.drains.views import Desk

RECREATE = {"spec": {"strategy": {"type": "Recreate"}}}
PINNED = {"nodeSelector": {"kubernetes.io/hostname": "n1"}}


@pytest.fixture
def desk_at(monkeypatch):
    def connect(site):
        desk = Desk(site)
        readers = ("status.command", "explain.command", "assess.command", "trials.record")
        for module in (*readers, "controls.pause", "controls.give_back"):
            monkeypatch.setattr(f"bayplan.{module}.cluster_connection", lambda _: nullcontext(desk))
        return desk

    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    return connect


def add_services(site, *names):
    for name in names:
        template = {"metadata": {"labels": {"app.kubernetes.io/component": name}}, "spec": {"nodeName": "n2"}}
        site.add(name, namespace=OWN, patch={"spec": {"template": template}})
    site.run(12)


def test_explain_node_promises_nothing_without_a_webhook(new_site, desk_at):
    site = new_site().add().start()
    add_services(site, "descheduler")

    assert "now 1 with downtime (no webhook is Ready; run `bayplan doctor`)" in desk_at(site)("explain node n1")


def test_explain_node_checks_for_room_or_says_that_it_has_not(new_site, desk_at, monkeypatch):
    run = desk_at(new_site().add(pod=PINNED, pdb={"minAvailable": 1}).start())

    assert "hangs hangs its PDB blocks it; its replacement fits on no other node" in run("explain node n1")
    monkeypatch.setattr("bayplan.explain.live_inputs._MOST_NODES_LISTED", 1)
    assert "1 replaced first, if the replacements find room" in run("explain node n1")


@pytest.mark.slow
def test_the_pod_whose_replacement_is_stuck_is_shown_first(new_site, desk_at):
    site = new_site().add("a").add("z", pod=PINNED).start()
    run, (_, stuck) = desk_at(site), site.names()
    site.drain()
    site.run(3)

    assert f"{stuck} and 1 more" in run("status")
    assert f"{stuck} downtime downtime" in run("explain node n1")
    text = run(f"explain pod default/{stuck}")
    assert ("the caller's next try evicts it" in text, "Safety checks" in text) == (True, False)


@pytest.mark.slow
def test_explain_node_previews_a_drain_with_what_only_the_api_shows(new_site, desk_at):
    site = new_site(drains={"namespaceSelector": {"matchLabels": {"team": "a"}}})
    site.add(pdb={"minAvailable": 1}).add("canary", pod={"volumes": [{"name": "tmp", "emptyDir": {}}]}).start()
    add_services(site, "webhook", "descheduler")
    site.edit("namespaces", "default", {"metadata": {"labels": {"team": "a"}}})
    labels = next(pod["metadata"]["labels"] for pod in site.pods() if pod["metadata"]["labels"]["app"] == "canary")
    head = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "canary", "namespace": "default"}}
    site.server.put(head | {"spec": {"selector": labels}})
    run = desk_at(site)

    text = run("explain node n1")

    assert "now, with drains 1 with downtime, 1 replaced first\nwithout drains 1 would hang, 1 with downtime" in text
    assert "its replacement cannot start first: Service canary selects on pod-template-hash" in text
    assert "kubectl refuses without --delete-emptydir-data: default/canary-" in text
    run.failures["services"] = Forbidden(403)
    assert "drain's surges: not checked: Services" in run("explain node n1 -o wide")


@pytest.mark.slow
def test_a_snapshot_is_previewed_and_assessed_with_the_next_step(new_site, desk_at, tmp_path):
    site = new_site().add().add("pay", pdb={"minAvailable": 1}).add("db", patch=RECREATE).start(leader=False)
    write_snapshot(Snapshot(cluster=list_cluster(site.server)), file := tmp_path / "saved.json")
    run = desk_at(site)

    node, text = (
        run(f"explain node n1 --snapshot {file} -ojson")["drain"],
        run(f"assess {file} --html {tmp_path}/a.html"),
    )
    found = run(f"assess {file} -ojson")

    assert (node["whyOff"], node["withDrains"]["surges"]) == ("enforce is empty", 2)
    assert all(found["drains"][key] == node[key] for key in ("withDrains", "withoutDrains"))
    headline = (
        "Draining each node: 2 pods with downtime, 1 hanging; with drain protection, 1 pod with downtime, none hanging"
    )
    for shown in (text, (tmp_path / "a.html").read_text()):
        assert all(words in shown for words in (headline, "lists their namespaces", "strategy Recreate"))
    assert load(found["policy"], file="policy.yaml").policy.drains.enabled


@pytest.mark.slow
@pytest.mark.parametrize(
    ("policy", "patch", "words"),
    [
        ({"drains": {"enabled": False}}, {}, "with `drains: {enabled: true}` in the values"),
        ({"drains": {"enabled": False}}, RECREATE, "Draining each node: 1 pod with downtime, none hanging\n"),
        ({"enforce": []}, {}, ", but enforce is empty"),
        ({}, {}, "no pod with downtime, none hanging; without Bayplan, 1 pod with downtime"),
    ],
)
def test_an_installation_is_advised_the_value_only_where_it_gains(new_site, desk_at, policy, patch, words):
    text = desk_at(new_site(**policy).add(patch=patch).start())("assess")

    assert words in text
    assert ("drains.enabled" in text) == ("drains.enabled" in words)


@pytest.mark.slow
def test_a_held_eviction_is_shown_until_it_has_ended(new_site, desk_at):
    site = new_site().add().start()
    run, (pod,) = desk_at(site), site.names()
    assert "Delayed evictions" not in run("status")
    site.drain()
    site.run(4)
    waits = f"held, 4.9 min left: its replacement {site.hold().replacement} is not Ready"

    assert f"Delayed evictions: 1\nn1 by admin default/{pod}\n{waits}" in run("status")
    for subject in (f"pod default/{pod}", "node n1", "workload default/web"):
        assert f"Delayed evictions\ndefault/{pod} n1 by admin {waits}" in run(f"explain {subject}")
    assert run(f"explain pod default/{pod}").startswith(f"pod default/{pod} on n1: admin is evicting it (held")
    assert run("explain node n2 -ojson")["heldEvictions"]["open"] == []
    site.run(50)
    assert "Delayed evictions: none\nEnded: 1 replaced first in the past 54 s; none of these had downtime" in run(
        "status"
    )
    assert "by admin: its replacement was Ready first" in run("explain workload default/web")


def test_without_a_leader_a_hold_is_not_shown_as_held_past_its_deadline(new_site, desk_at):
    site = new_site(drains={"deadline": "5s"}).add(pdb={"minAvailable": 1}).start(leader=False)
    site.drain()
    site.run(8)

    assert "may go: the descheduler has not taken it up yet" in desk_at(site)("status")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("deadline", "words"),
    [("60s", "s; enforcing would have saved 1 period of downtime ("), ("5s", "s; 1 period of downtime (")],
)
def test_observing_shows_the_gaps_that_a_hold_would_have_saved(new_site, desk_at, deadline, words):
    site = new_site(enforce=[], drains={"deadline": deadline, "longDeadline": deadline}).add().start()
    site.drain()
    site.run(15)

    assert words in desk_at(site)("status")


@pytest.mark.slow
@pytest.mark.parametrize("failure", [Forbidden(403), NotFound(404)])
@pytest.mark.parametrize("enabled", [False, True])
def test_unreadable_holds_are_unknown_and_harmless(new_site, desk_at, failure, enabled):
    run = desk_at(new_site(drains={"enabled": enabled}).add().start())
    run.failures["evictionholds"] = failure

    assert [line for line in run("status").splitlines() if "Delayed" in line] == [
        "Delayed evictions: unknown"
    ] * enabled
    for found in (run("status -ojson"), run("explain node n1 -ojson")):
        assert (found["heldEvictions"], "held evictions" in found["missing"]) == (None, enabled)
    assert "drain" not in run("pause --wait 0")


@pytest.mark.slow
def test_pause_says_what_becomes_of_the_held_pods(new_site, desk_at):
    site = new_site(drains={"waitForNodes": True}).add().add("pay", pdb={"minAvailable": 1}).start(spare=())
    run, drain = desk_at(site), site.drain()
    site.run(3)

    text = run("pause --wait 0")

    assert "2 pods on n1 may now be evicted without a Ready replacement" in text
    assert "given back after about 45 s" in text
    assert "Delayed evictions: none, 2 let through" in run("status")
    site.run(40)
    assert (len(drain.left), len(site.detached()), [*site.gaps]) == (1, 1, ["web"])
    site.run(12)
    assert not site.detached()


@pytest.mark.slow
def test_give_back_says_that_the_drain_goes_on(new_site, desk_at):
    site = new_site().add().start()
    (pod,), drain = site.names(), site.drain()
    site.run(3)

    text = desk_at(site)("give-back")

    assert f"default/{pod} was given back\nwarning: this does not stop the drain of n1" in text
    assert site.names() == [pod]
    site.run(3)
    assert site.detached()
    site.run(55)
    assert (drain.left, site.gaps) == ([], {})


def test_a_masked_snapshot_keeps_the_mark_of_a_hold_and_no_name(new_site):
    site = new_site().add().start()
    site.drain(user="alice", taint="karpenter.sh/disrupted")
    site.run(3)

    masked = mask(Snapshot(cluster=list_cluster(site.server)), salt="s")

    assert sum(is_detached_for_drain(pod, OWN) for pod in masked.cluster.pods.values()) == 1
    assert not any(name in repr(masked) for name in ("alice", "web", site.hold().pod_uid))


@pytest.mark.slow
def test_a_drain_is_recorded_masked_and_replayed(new_site, desk_at, tmp_path, monkeypatch):
    selector = {"matchExpressions": [{"key": "team", "operator": "NotIn", "values": ["secret"]}]}
    site = new_site(drains={"namespaceSelector": selector, "patientCallers": ["alice"]}).add().start()
    site.drain(user="alice")
    site.run(3)
    run, file = desk_at(site), tmp_path / "r.jsonl"
    source = SimulatedPrometheus(site.policy.current.policy, site.cluster.scraper)
    monkeypatch.setattr(LiveSources, "prometheus", lambda *_, **__: source)
    (tmp_path / "p.yaml").write_text(dump(site.policy.current.policy))

    assert run(f"record {file} --mask --past 30s -ojson")["maskedNames"].keys() >= {"team", "secret"}
    (replayed,) = run(f"replay {file} --policy {tmp_path}/p.yaml -ojson")["runs"]

    assert ("/hold-" in file.read_text(), "alice" in file.read_text()) == (True, False)
    assert any(one.startswith("drains happen as recorded") for one in replayed["warnings"])


def page_of(site, roles):
    memory = ReplicaState(CompiledPolicy.of(site.policy.current.policy, digest="", own_namespace=OWN))
    api = NonBlockingApi(site.server, "page", rights_of(roles, namespace=OWN, account="bayplan-extender"))
    watch = HoldWatch(api, memory, namespace=OWN, clock=site.server.clock)
    watch.step(threading.Event())
    return watch.describe(now=site.server.now())


def test_the_page_reads_holds_only_with_drains_and_their_right(new_site):
    site = new_site().add().start()
    site.drain()
    site.run(3)

    (shown,) = page_of(site, documents(FILES / "components/drains/page-rbac.yaml"))["open"]

    assert (shown["node"], shown["held"]) == ("n1", True)
    assert "403" in page_of(site, [])["unreadable"]
    site.set_policy(drains={"enabled": False})
    site.server.calls.clear()
    assert (page_of(site, []), site.server.calls.of("list", "evictionholds")) == (None, [])


def test_a_preview_tells_listed_namespaces_from_observed_ones(new_site, desk_at, monkeypatch):
    monkeypatch.setattr(LiveInputs, "why_nothing_holds", lambda _: None)
    site = new_site(enforce=[], drains={"enforce": ["kube-system"]}).add().add("dns", namespace="kube-system")
    desk = desk_at(site.add("graphs", namespace="monitoring").start())

    drain, text = desk("explain node n1 -ojson")["drain"], desk("explain node n1")

    assert [drain[key]["gap"] for key in ("withoutDrains", "now", "withDrains")] == [3, 2, 1]
    assert "(in neither enforce nor drains.enforce: default)" in text
    assert "and not named in drains.enforce" in text


def test_a_pod_that_is_being_given_back_is_shown_as_still_held():
    (shown,) = describe_holds([make_hold(phase=HoldPhase.GIVING_BACK)], None, now=NOW)["open"]

    assert (shown["state"], shown["held"]) == ("being undone", True)


@pytest.mark.parametrize(("gap", "words"), [(0.0, "none of these had downtime"), (None, "1 not seen Ready again")])
def test_an_unmeasured_gap_is_not_reported_as_none(gap, words):
    ended = describe_holds([make_hold(phase=HoldPhase.DONE, gap=gap)], None, now=NOW)["ended"]

    assert ended["message"].split("; ")[1:] == [words]
