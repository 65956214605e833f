"""`make record-behaviour` plays the shipped preset through the files that decide, the same way in every process."""

import os
import subprocess
import sys

import pytest

from tests.evaluation.tracing import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.timeout(300)]

# For each file: a function that decides, a seed that must call it, and words by which the recording shows the decision.
# When a file moves or a function is renamed, change it here; nothing else in the recording names them.
DECISIONS = {
    "policies/rules/objectives/missed_objectives.py": ("_proposal", 200, "surging [objectives]"),
    "policies/rules/objectives/backoff.py": ("check_attempts", 200, "surging [objectives]"),
    "policies/rules/objectives/gain.py": ("CureGain.check_worth", 200, "surging [objectives]"),
    "policies/eviction/observed_namespaces.py": ("unlisted_proposals", 213, "observed [expectedOverload] blog/"),
    "policies/rules/balance/even_out.py": ("_proposal_for", 202, "surging [evenOut]"),
    "policies/rules/balance/skew.py": ("ReplicaSkew.surplus_on", 202, "an even share is"),
    "descheduler/cycle/stuck_nodes.py": ("_still_refused", 203, "cycle as before"),
    "descheduler/plans/pacing.py": ("SearchPace.note_no_move", 203, " solve {"),
    "policies/placement/steering.py": ("preference_for", 205, " steered left-"),
    "policies/plans/purposes/unreserved.py": ("PlaceUnreservedPods.check_room", 205, '"trigger": "unheld"'),
    "policies/plans/competing_pods.py": ("Contest.refusal", 205, "would take the room on n1 first"),
    "policies/buoyancy/risk_scores.py": ("_scores_by_cost", 208, " prioritize web-"),
    "extender/trackers/siblings.py": ("SiblingTracker.siblings_of", 208, " prioritize web-"),
    "extender/waiting/requeue_after_veto.py": ("VetoWaker._nominate", 209, '"nominatedNodeName": "n2"'),
    "extender/http/packed_calls.py": ("score_packed", 210, " prioritize web-"),
    "policies/placement/sampling.py": ("missed_node", 211, '"nominatedNodeName": "gke-'),
}
SEEDS = sorted({seed for _, seed, _ in DECISIONS.values()})


def record_in_new_process(module, folder, *, hash_seed):
    command = [sys.executable, "-m", module, folder, "--seeds", *map(str, SEEDS)]
    subprocess.run(command, cwd=ROOT, env=os.environ | {"PYTHONHASHSEED": hash_seed}, check=True)


def recording_of(seed, folder):
    (file,) = folder.glob(f"{seed}-*.txt")
    return file.read_text()


def test_shipped_scenes_show_each_files_decision_whatever_the_hash_seed(tmp_path_factory):
    """One test, so that workers that share out the tests do not each record anew."""
    first, second = tmp_path_factory.mktemp("first"), tmp_path_factory.mktemp("second")

    record_in_new_process("tests.evaluation.tracing", first, hash_seed="1")
    record_in_new_process("evaluation.behaviour", second, hash_seed="2")

    not_entered, not_shown = [], []
    for file, (function, seed, words) in DECISIONS.items():
        if f"{file} {function}" not in (first / f"{seed}.calls").read_text().splitlines():
            not_entered.append(file)
        if words not in recording_of(seed, first):
            not_shown.append(file)
    assert not_entered == []
    assert not_shown == []
    for seed in SEEDS:
        assert recording_of(seed, first).splitlines() == recording_of(seed, second).splitlines(), f"seed {seed}"
