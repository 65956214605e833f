"""After any change of policy that the manual describes, the services soon behave like ones that started with it.

Each case runs the same cluster twice. In one, the services start under the old policy and reload the new one.
In the other, they start with the new policy at the moment of that reload. Both must give the same answers:

* the extender and the webhooks after two minutes, which is the time that the README gives for a change;
* all services once a node that becomes overloaded then has had the time to be relieved.
"""

import os

import pytest

from policies.values.status import State
from simulator.kube.objects import merged
from tests.scenarios.policy_changes.installation import Installation
from tests.scenarios.policy_changes.manual import INSTALLED, mixed_policies

pytestmark = pytest.mark.slow

SEED = int(os.environ.get("POLICY_CHANGES_SEED", "1"))
POLICIES = 10
SCRAPE_INTERVALS = (15, 30, 60)
BEFORE_THE_START = 900  # Prometheus must have the past that the longest `descheduleAfter` asks for
UNDER_THE_OLD_POLICY = 120
SETTLING_TIME = 120
ROUNDING = 0.001
RELIEF_TIME = {15: 330, 30: 420, 60: 600}  # by scrape interval


def behaviour(folder, monkeypatch, *, old, new, scrape_interval):
    """Return all answers. With `old` as None, the services start with the new policy."""
    with Installation(folder / "policy.yaml", monkeypatch, scrape_interval=scrape_interval) as installation:
        installation.wait(BEFORE_THE_START)
        if old is None:
            installation.wait(UNDER_THE_OLD_POLICY)
            installation.start(new)
        else:
            installation.start(old)
            # The change comes just before a cycle, so that both runs have their cycles and polls at the same moments.
            installation.cluster.clock.call_after(UNDER_THE_OLD_POLICY - 0.5, lambda: installation.change(new))
            installation.wait(UNDER_THE_OLD_POLICY)

        installation.wait(SETTLING_TIME)
        answers = {"extender, soon": installation.extender_answers(), "webhooks, soon": installation.webhook_answers()}

        installation.overload_a_node()
        installation.wait(RELIEF_TIME[scrape_interval])
        answers["extender"] = installation.extender_answers()
        answers["webhooks"] = installation.webhook_answers()
        answers["descheduler"] = installation.descheduler_answers()
        answers["drain"] = installation.drain_answers()
    return {f"{service}: {name}": answer for service in answers for name, answer in answers[service].items()}


def check_change(folder, monkeypatch, *, old, new, scrape_interval):
    changed = behaviour(folder, monkeypatch, old=old, new=new, scrape_interval=scrape_interval)
    started = behaviour(folder, monkeypatch, old=None, new=new, scrape_interval=scrape_interval)

    lines = [*differences(changed, started)]
    assert not lines, "\n".join([f"from {old}", f"to {new}", *lines])
    return changed


def differences(changed, started, where=""):
    """Yield a line for each answer that differs."""
    if isinstance(changed, dict) and isinstance(started, dict):
        for key in sorted(changed.keys() | started.keys()):
            yield from differences(changed.get(key), started.get(key), f"{where} {key}")
    elif isinstance(changed, list) and isinstance(started, list):
        yield from differences(dict(enumerate(changed)), dict(enumerate(started)), where)
    elif isinstance(changed, float) and isinstance(started, float):
        if abs(changed - started) > ROUNDING:
            yield f"{where}: after the change {changed}, after a start {started}"
    elif isinstance(changed, set) and changed != started:
        yield f"{where}: only after the change {changed - started}, only after a start {started - changed}"
    elif changed != started:
        yield f"{where}: after the change {changed}, after a start {started}"


@pytest.mark.parametrize("number", range(POLICIES))
def test_every_change_is_made_and_undone(tmp_path, monkeypatch, number):
    policies = mixed_policies(POLICIES, seed=SEED)
    scrape_interval = SCRAPE_INTERVALS[(number + SEED) % len(SCRAPE_INTERVALS)]

    check_change(tmp_path, monkeypatch, old=policies[number - 1], new=policies[number], scrape_interval=scrape_interval)


PROMETHEUS = {}
METRICS_SERVER = {"source": "metrics-server"}
KUBELETS = {"source": "kubelet"}
WITHOUT_PRESSURE = {"resources": {"cpu": {"pressure": False, "full": 0.85}, "io": False}}


@pytest.mark.parametrize(
    ("old", "new", "scrape_interval"),
    [
        pytest.param(PROMETHEUS, METRICS_SERVER, 60, id="to metrics-server"),
        pytest.param(PROMETHEUS, KUBELETS, 30, id="to the kubelets"),
        pytest.param(PROMETHEUS, WITHOUT_PRESSURE, 30, id="without pressure"),
        pytest.param(METRICS_SERVER, PROMETHEUS, 60, id="back to Prometheus"),
    ],
)
def test_a_node_is_relieved_after_load_is_read_differently(tmp_path, monkeypatch, old, new, scrape_interval):
    old_policy, new_policy = (merged(INSTALLED, {"signals": signals}) for signals in (old, new))

    answers = check_change(tmp_path, monkeypatch, old=old_policy, new=new_policy, scrape_interval=scrape_interval)

    assert "n1" not in answers["extender, soon: filter"]["NodeNames"]
    assert answers["descheduler: state"][0] is State.ACTING
    assert "n3" not in answers["descheduler: places"]["web"]
    assert answers["drain: allowed"][0] is False
