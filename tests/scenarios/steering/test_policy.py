"""What a policy may say about the webhook, and trying such a policy offline."""

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import load
from simulator.replay.trial import ReplayTrial
from tests import recordings
from tests.recordings import surging
from tests.scenarios.steering.site import policy_text
from tests.simulator.scenarios.trials import run, shipped


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"steering": {"by": "extender", "gates": True}}, "only the webhook sets gates"),
        ({"steering": {"reserveDestination": False}}, "needs steering.reserveDestination: true"),
        ({"plan": {"violations": True}}, "need the extender to reserve room"),
        ({"plan": {"keepRoom": [{"requests": {"cpu": "5"}}]}}, "need the extender to reserve room"),
    ],
)
def test_setting_that_cannot_work_is_an_error(changes, message):
    with pytest.raises(PolicyErrors, match=message):
        load(policy_text(**changes), file="policy.yaml")


def test_scheduler_names_of_the_preset_get_a_warning():
    assert not load(policy_text(), file="policy.yaml").warnings

    (warning,) = load(policy_text(scope=None), file="policy.yaml").warnings

    assert "list your own, such as default-scheduler" in warning.message


@pytest.mark.slow
def test_pod_that_misses_its_objective_moves_in_a_scenario():
    # The preset does not measure the memory bandwidth that is short here.
    eviction = {"onlyIfNodeBelow": "off", "netGain": "off"}
    policy = load(policy_text(enforce=["*"], rules={"objectives": "off"}, eviction=eviction), file="policy.yaml").policy

    (move,) = run(shipped("noisy-neighbour", policy, duration=200)).evictions

    assert (move.rule, move.verification.node) == ("soft-slo", move.destination)
    assert move.reserved_for


@pytest.mark.slow
@pytest.mark.parametrize("surges", [False, True])
def test_replay_steers_as_the_webhook_would(tmp_path, surges):
    recording = recordings.record(tmp_path / "r.jsonl", surging() if surges else recordings.cluster(), past=60)
    steering = {"by": "webhook", "reserveDestination": True}
    policy = recordings.policy(steering=steering, eviction={"surge": {"enabled": surges}})
    trial = ReplayTrial(recording, policy)

    moves = run(trial).evictions

    marks = [
        (pod["metadata"].get("annotations") or {}).get("bayplan.dev/steered-to")
        for pod in trial.cluster.server.all("pods")
    ]
    assert [move.destination for move in moves] == [*filter(None, marks)] == ["n2"]
