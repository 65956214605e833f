"""Which pods the rules for stuck pods propose, from their status as the API server reports it."""

from dataclasses import replace

import pytest

from policies.eviction.context import preview_context
from policies.rules.registry import RuleInput, rules_for
from policies.rules.repair.stuck import why_stuck
from policies.values.evictions import Action
from simulator.kube.encoding import encode_pod
from simulator.kube.objects import timestamp
from sources.kube.decode.pods import decode_pod
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.policies.rules.repair.repairs import policy_with


def container(restarts=0, *, waiting=None, ended=None, code=1):
    state = {"waiting": {"reason": waiting}} if waiting else {"running": {}}
    state = {"terminated": {"reason": ended, "exitCode": code}} if ended else state
    return {"name": "c", "restartCount": restarts, "state": state}


def pod(phase="Running", *main, ready=False, init=(), ephemeral=(), reason="", name="web-0"):
    """Return a pod that is an hour old. Its condition Ready last changed ten minutes ago."""
    condition = {"type": "Ready", "status": str(ready), "reason": "Why", "lastTransitionTime": timestamp(NOW - 600)}
    status = {"phase": phase, "reason": reason, "conditions": [condition], "containerStatuses": [*main]}
    status |= {"initContainerStatuses": [*init], "ephemeralContainerStatuses": [*ephemeral]}
    return decode_pod(encode_pod(make_pod(name), now=NOW) | {"status": status})


def proposed(rule, *pods):
    policy = policy_with(f"{{{rule}}}")
    cluster = make_cluster(nodes=[make_node()], pods=pods)
    given = RuleInput(cluster, policy, None, preview_context(cluster, policy, observing=True))
    return [one for each in rules_for(policy) for found in each.proposals(given) for one in found.candidates]


LOOPING = container(3, waiting="CrashLoopBackOff")
KILLED = container(ended="OOMKilled", code=137)
INIT = "includeInitContainers: true"
CASES = [
    ("tooManyRestarts: {threshold: 5}", pod("Running", container(2), container(3), ready=True), True),
    ("tooManyRestarts: {threshold: 6}", pod("Running", container(2), container(3)), False),
    ("tooManyRestarts: {threshold: 3}", pod("Pending", init=[LOOPING]), False),
    (f"tooManyRestarts: {{threshold: 3, {INIT}}}", pod("Pending", init=[LOOPING]), True),
    (f"tooManyRestarts: {{threshold: 3, states: [Running], {INIT}}}", pod("Pending", init=[LOOPING]), False),
    ("tooManyRestarts: {threshold: 3, states: [CrashLoopBackOff]}", pod("Running", LOOPING), True),
    ("tooManyRestarts: {threshold: 3, states: [CrashLoopBackOff]}", pod("Running", container(9), ready=True), False),
    ("failedPods: {}", pod("Failed"), True),
    ("failedPods: {}", pod("Succeeded"), False),
    ("failedPods: {olderThan: 2h}", pod("Failed"), False),
    ("failedPods: {reasons: [Evicted]}", pod("Failed", reason="Evicted"), True),
    ("failedPods: {reasons: [Evicted]}", pod("Failed", reason="Evicted", ready=True), True),
    ("failedPods: {reasons: [Evicted]}", pod("Failed", KILLED), False),
    ("failedPods: {reasons: [OOMKilled], exitCodes: [137]}", pod("Failed", KILLED), True),
    ("failedPods: {reasons: [OOMKilled], exitCodes: [1]}", pod("Failed", KILLED), False),
    ("failedPods: {exitCodes: [137]}", pod("Failed", init=[KILLED]), False),
    (f"failedPods: {{exitCodes: [137], {INIT}}}", pod("Failed", init=[KILLED]), True),
    ("failedPods: {scope: {ownerKinds: {exclude: [ReplicaSet]}}}", pod("Failed"), False),
    ("podLifetime: {olderThan: 59m}", pod(ready=True), True),
    ("podLifetime: {olderThan: 1h}", pod(ready=True), False),
    ("podLifetime: {states: [Pending, Failed]}", pod("Pending"), True),
    ("podLifetime: {states: [Pending], olderThan: 2h}", pod("Pending"), False),
    ("podLifetime: {states: [NodeAffinity]}", pod("Failed", reason="NodeAffinity"), True),
    ("podLifetime: {states: [ErrImagePull]}", pod("Pending", container(waiting="ErrImagePull")), True),
    ("podLifetime: {states: [OOMKilled]}", pod(ephemeral=[KILLED]), False),
    ("podLifetime: {states: [OOMKilled], includeEphemeralContainers: true}", pod(ephemeral=[KILLED]), True),
    ("podLifetime: {exitCodes: [137]}", pod("Running", KILLED), True),
    ("podLifetime: {conditions: [{type: Ready, status: 'False', reason: Why, lasting: 10m}]}", pod(), True),
    ("podLifetime: {conditions: [{type: Ready, status: 'False', lasting: 11m}]}", pod(), False),
    ("podLifetime: {conditions: [{type: Ready, status: 'False'}]}", pod(ready=True), False),
    ("podLifetime: {conditions: [{type: Other}, {status: 'True', lasting: 5m}]}", pod(ready=True), True),
    ("podLifetime: {states: [Pending]}", make_pod(node=None), False),
    ("podLifetime: {olderThan: 1m}", make_pod(terminating=True), False),
]


@pytest.mark.parametrize(("rule", "subject", "expected"), CASES, ids=[f"{at} {one[0]}" for at, one in enumerate(CASES)])
def test_a_pod_is_proposed_if_it_matches_every_filter(rule, subject, expected):
    assert bool(proposed(rule, subject)) is expected


def test_the_pod_with_most_restarts_goes_first_and_one_that_has_ended_is_cleaned_up():
    pods = pod("Running", container(5), name="a"), pod("Running", container(9), name="b")

    found = proposed("tooManyRestarts: {threshold: 5}", *pods, pod("Failed", container(5), name="c"))

    assert [(one.pod.name, one.action) for one in found] == [
        ("b", Action.RESTART),
        ("a", Action.RESTART),
        ("c", Action.CLEAN_UP),
    ]


def test_a_healthy_pod_keeps_nothing_and_pods_that_restarted_alike_share_what_they_keep():
    finished = container(ended="Completed", code=0)

    assert pod("Running", container(), ready=True, init=[finished]).health is None
    assert pod("Running", container(1), ready=True).health is pod("Running", container(1), ready=True).health


def test_masked_snapshots_and_the_simulator_keep_what_the_rules_read():
    subject = pod("Failed", KILLED, init=[LOOPING], ephemeral=[container(1)], reason="Evicted")
    snapshot = Snapshot(cluster=replace(make_cluster(), pods={subject.uid: subject}))

    (masked,) = mask(snapshot, salt="s").cluster.pods.values()

    assert masked.health == decode_pod(encode_pod(subject, now=NOW)).health == subject.health


@pytest.mark.parametrize(
    ("rule", "settings", "reason"),
    [
        ("podLifetime", "olderThan: 59m", "1 h old"),
        ("podLifetime", "olderThan: 2h", ""),
        ("tooManyRestarts", "threshold: 1", ""),
        ("nodeTaints", "", ""),
    ],
)
def test_only_its_age_can_be_held_against_a_pod_without_a_status_of_containers(rule, settings, reason):
    policy = policy_with(f"{{{rule}: {{{settings}}}}}")

    assert why_stuck(policy.rules[rule], make_pod(), NOW) == reason
