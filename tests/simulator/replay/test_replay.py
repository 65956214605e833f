"""A replay rebuilds the recorded cluster, follows its changes, and corrects signals for its own moves."""

from contextlib import closing
from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

from policies.values.cluster import Pdb, WorkloadRef
from policies.values.evictions import RecordState
from policies.values.pods import POD_GROUP, POD_GROUP_KINDS, Constraints, Group, NodeVolume, Owner
from policies.values.resources import LabelSelector
from policies.values.templates import PodTemplate
from policies.values.volumes import Attachment
from simulator.controllers.workloads import active
from simulator.kube.encoding import encode_pod
from simulator.kube.objects import merged
from simulator.kube.server import ApiServer
from simulator.replay.objects import recorded_states, supporting_objects
from simulator.replay.trial import ReplayTrial
from simulator.trials.outcome import OutcomeCollector
from sources.kube.decode.pods import decode_pod
from sources.kube.listing import list_cluster
from sources.recordings.reading import read_recording
from tests.builders import NOW, make_pod, make_workload
from tests.descheduler.builders import make_record
from tests.recordings import PODS, SLO, VALUES, cluster, policy, record, recorder, surging
from tests.sources.snapshots.secretive import secretive

NO_EVICTIONS = {"eviction": {"paused": True}}


@pytest.fixture
def file(tmp_path):
    return tmp_path / "r.jsonl"


def replay(recording, **changes):
    trial = ReplayTrial(recording, policy(**changes))
    with closing(trial.cluster):
        collector = OutcomeCollector(trial, name="policy", policy=trial.policy)
        for _ in trial.steps():
            pass
        outcome = collector.finish()

    def signal(name, at=recording.end):
        series = trial.cluster.scraper.replayed.evaluate(name, np.array([at]))
        return {[*one.labels.values()][-1]: round(one.values[0], 3) for one in series}

    pods = map(decode_pod, trial.cluster.server.all("pods", "default"))
    return SimpleNamespace(
        outcome=outcome,
        signal=signal,
        nodes={pod.name: pod.node for pod in pods if not pod.terminating},
        checks={check for _, check in outcome.refusals},
    )


@pytest.mark.slow
def test_a_moved_pod_takes_its_load_along_and_gets_the_latency_of_its_replicas(file):
    found = replay(record(file, cluster(), past=45, policies=[policy(slos=[SLO])]), slos=[SLO])

    assert found.nodes == {"web-0-r1": "n2", "web-1": "n2", "web-2": "n3"}
    assert [found.signal("cpu.node", NOW - ago)["n1"] for ago in (45, 30, 15)] == [1.2, 0.95, 0.7]
    assert found.signal("cpu.node") == {"n1": 0.7, "n2": 0.6, "n3": 0.8}
    assert found.signal("cpu.pod") == {"web-0-r1": 2.0, "web-1": 0.2, "web-2": 0.6}
    assert found.signal("slo/p99")["web-0-r1"] == 0.2


def test_a_masked_recording_gives_the_same_eviction_and_steers_its_replacement(file):
    pods = [replace(pod, labels={"pod-template-hash": "rs"}) for pod in PODS]
    recording = record(file, cluster(pods), past=15, masked=True)
    (eviction,) = replay(recording).outcome.evictions

    assert eviction.pod.endswith("-0")
    assert eviction.controller.name.startswith(f"{eviction.workload.name}-")
    assert eviction.verification.node == [*recording.snapshot.cluster.nodes][1]


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "name"), [("StatefulSet", "web-0"), ("Widget", "web-0-r1")])
def test_other_owners_replace_their_pods(file, kind, name):
    labels = {"controller-revision-hash": "a"}
    pods = [replace(pod, labels=labels, owner=Owner(kind, "web", "uid-web"), grace_seconds=5) for pod in PODS]
    owners = {pod.uid: WorkloadRef(kind, "default", "web") for pod in pods}
    state = replace(cluster(pods, [make_workload(kind=kind, update_revision="a")]), workload_of=owners)
    scalable = [{"apiVersion": "example.org/v1", "kind": "Widget", "resource": "widgets"}]
    eviction = {"scalableOwners": scalable, "statefulSetsForLoad": "always"}

    assert replay(record(file, state, past=15), eviction=eviction).nodes[name] == "n2"


@pytest.mark.parametrize("masked", [False, True])
def test_a_recorded_template_protects_its_pods(file, masked):
    template = PodTemplate(controller_uid=PODS[0].owner.uid, node="n1")
    state = replace(cluster(), templates={template.controller_uid: template})
    found = replay(record(file, state, masked=masked))

    assert (found.checks, found.outcome.evictions) == ({"template"}, [])


@pytest.mark.slow
@pytest.mark.parametrize("masked", [False, True])
def test_a_single_replica_surges(file, masked):
    found = replay(record(file, surging(), past=60, masked=masked), eviction={"surge": {"enabled": True}})

    (move,) = found.outcome.evictions
    assert (move.surge.phase, move.verification.replacement) == ("Done", f"{move.pod}-r1")
    assert found.signal("cpu.pod")[move.verification.replacement] == 2.0


@pytest.mark.slow
def test_a_surge_that_is_given_back_leaves_the_recorded_pod(file):
    trial = ReplayTrial(record(file, surging(), past=60), policy(eviction={"surge": {"enabled": True}}))
    server = trial.cluster.server
    with closing(trial.cluster):
        for _ in trial.steps():
            if len(server.all("pods", "default")) == 2:
                veto = {"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}}
                server.put(merged(server.find("pods", "web-0"), veto))

    (pod,) = active(server.all("pods", "default"))
    assert (pod["metadata"]["name"], pod["metadata"]["ownerReferences"][0]["controller"]) == ("web-0", True)
    assert [one["status"]["surge"]["cause"] for one in server.all("evictionrecords")] == ["halted"]


def test_a_recorded_strategy_forbids_the_surge(file):
    found = replay(record(file, surging(recreate=True)), eviction={"surge": {"enabled": True}})

    assert (found.checks, found.outcome.evictions) == ({"ready-floor"}, [])


def budget(allowed):
    return (Pdb(namespace="default", name="web", selector=LabelSelector(), disruptions_allowed=allowed, healthy=3),)


@pytest.mark.parametrize(
    ("state", "checks"),
    [
        (cluster(pdbs=budget(1)), set()),
        (cluster(pdbs=budget(0)), {"pdb"}),
        (cluster(pdbs=budget(None)), {"pdb"}),
        (cluster(workloads=[make_workload(rollout="rolling")]), {"rollout"}),
        (cluster(unreadable={"poddisruptionbudgets": "403"}), {"unreadable"}),
    ],
)
@pytest.mark.expects_blind("could not be read during the recording")
def test_what_protected_a_pod_protects_it_in_the_replay(file, state, checks):
    found = replay(record(file, state))

    assert (found.checks, len(found.outcome.evictions)) == (checks, 0 if checks else 1)


def test_earlier_evictions_use_up_budgets(file):
    recording = record(file, cluster())
    earlier = replace(make_record(), pod_uid="gone", node="n3", workload=None, at=NOW - 400, state=RecordState.ACCEPTED)
    recording = replace(recording, snapshot=replace(recording.snapshot, records=(earlier,)))
    found = replay(recording, eviction={"limits": [{"scope": "cluster", "max": 1, "window": "10m"}]})

    assert (found.checks, found.outcome.evictions) == ({"limits"}, [])


def test_a_node_without_samples_is_not_taken_for_idle(file):
    recording = record(file, cluster(), values=VALUES | {"node_cpu": {"n1": 1.2, "n3": 0.8}})
    found = replay(recording, signals={"minCoverage": "50%"})

    assert (found.checks, found.outcome.evictions) == ({"no-useful-move"}, [])


@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_rare_scrapes_lengthen_the_policy_as_in_the_cluster(file):
    signals = {"resources": {"cpu": {"node": "rate(node_cpu[$rateWindow])", "rateWindow": "1m"}}}
    values = VALUES | {"node_age": dict.fromkeys(VALUES["node_age"], 100)}
    recording = record(file, cluster(), policies=[policy(signals=signals)], values=values)
    header = recording.header.model_copy(update={"rate_windows": dict.fromkeys(recording.series, 240.0)})

    assert not replay(recording, signals=signals).outcome.evictions
    assert replay(replace(recording, header=header), signals=signals).outcome.evictions


def test_new_pods_go_where_they_went_unless_the_extender_objects(file):
    others = make_pod("other", node="n1", scheduler_name="volcano")
    later = cluster([*PODS[:2], make_pod("web-3", node="n1"), others])
    found = replay(record(file, cluster(), later, later), **NO_EVICTIONS)

    assert found.nodes == {"web-0": "n1", "web-1": "n2", "web-3": "n2", "other": "n1"}
    assert "scope.schedulerNames leaves out volcano" in found.outcome.warnings[0]


def test_a_replacement_ends_with_the_recorded_pod(file):
    ending = cluster([replace(PODS[0], terminating=True), *PODS[1:]])
    found = replay(record(file, cluster(), ending, cluster(PODS[1:])))

    assert (len(found.outcome.evictions), set(found.nodes)) == (1, {"web-1", "web-2"})


def test_a_replacement_on_a_removed_node_is_replaced_again(file):
    found = replay(record(file, cluster(), cluster([PODS[0], PODS[2]], nodes=("n1", "n3"))))

    assert found.nodes == {"web-0-r2": "n3", "web-2": "n3"}


@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_a_load_that_cannot_be_estimated_makes_its_node_missing(file):
    found = replay(record(file, cluster([make_pod("new", node=None, cpu=0)]), past=15))

    assert set(found.signal("cpu.node")) == {"n1", "n2", "n3"} - {found.nodes["new"]}


@pytest.mark.expects_blind("cpu.pod: gave no series")  # neither pod has been measured yet
def test_the_room_of_a_young_pod_was_not_free_before(file):
    young = make_pod("young", cpu=3000, created_at=NOW - 20, bound_at=NOW - 20, ready_since=NOW - 10)
    recording = record(file, cluster([young, make_pod("large", node=None, cpu=3000)], nodes=["n1"]), past=30)

    assert [(pod := one.pods.get(young.uid)) and pod.ready for one in recorded_states(recording)] == [None, False, True]
    assert replay(recording).nodes == {"young": "n1", "large": None}


def test_storage_and_groups_decode_to_what_was_recorded():
    recorded, server = secretive().cluster, ApiServer()
    recorded = replace(recorded, volumes={name: replace(one, local=True) for name, one in recorded.volumes.items()})
    server.put(*supporting_objects(recorded))
    rebuilt = list_cluster(server)

    for kind in ("claims", "volumes", "storage_classes", "csi_drivers", "volume_attachments"):
        assert getattr(rebuilt, kind) == getattr(recorded, kind) != {}
    assert (rebuilt.groups.keys(), rebuilt.csi_nodes.keys()) == (recorded.groups.keys(), recorded.csi_nodes.keys())


@pytest.mark.parametrize("kind", sorted(POD_GROUP_KINDS))
def test_a_pod_decodes_to_what_was_recorded(kind):
    singly = None if kind == POD_GROUP else False
    pod = make_pod(
        groups=(Group(kind=kind, namespace="default", name="train-0", singly=singly, whole=kind == "JobSet"),),
        local_storage=("cache", "logs", "inline"),
        node_volumes=(
            NodeVolume(name="cache", memory=True, size_limit=5, mounts=("/cache", "/srv")),
            NodeVolume(name="logs", host_path=True),
        ),
        disks=(Attachment("ebs.csi.aws.com", "vol-1"),),
        host_network=True,
        constraints=Constraints(node_features=("UserNamespacesHostNetworkSupport", "VolumeBindMountOptions")),
        preempts=False,
    )

    assert decode_pod(encode_pod(pod, now=NOW)) == pod


def test_a_change_within_the_first_step_leaves_running_pods_where_they_are(file):
    made = recorder(file)
    made.begin(cluster(), past=0)
    later, times = cluster([*PODS, make_pod("web-3", node="n2")]), iter([NOW + 0.5])
    made.watch(lambda: replace(later, now=next(times, made.clock.now())), seconds=15)
    recording = read_recording(file)
    assert recording.changes[0].at < recording.start + recording.header.step

    assert replay(recording, **NO_EVICTIONS).nodes == {"web-0": "n1", "web-1": "n2", "web-2": "n3", "web-3": "n2"}


@pytest.mark.slow
@pytest.mark.parametrize("masked", [False, True])
def test_a_listed_namespace_is_enrolled_if_the_policy_says_so(file, masked):
    pods = [replace(pod, scheduler_name="default-scheduler") for pod in PODS]
    recording = record(file, replace(cluster(pods), namespace_labels={"default": {}}), past=15, masked=masked)
    scope = {"schedulerNames": ["bayplan-scheduler"]}

    assert replay(recording, scope=scope).checks == {"scope"}
    (eviction,) = replay(recording, scope=scope | {"enrolment": True}).outcome.evictions
    assert eviction.verification.node == [*recording.snapshot.cluster.nodes][1]
