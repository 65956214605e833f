"""Sets up a shipped scenario as a trial, and runs it."""

from contextlib import closing

from bayplan.trials.commands import _default_policy
from simulator.scenarios.model import ScenarioSpec, read_scenario, shipped_scenarios
from simulator.scenarios.trial import ScenarioTrial
from simulator.trials.outcome import OutcomeCollector


def shipped(name, policy=None, *, installed=True, **changes):
    scenario = read_scenario(shipped_scenarios()[name]).model_copy(update=changes)
    return ScenarioTrial(scenario, policy or _default_policy(scenario), installed=installed)


def default_trial(raw, **options):
    """Return a trial of the policy that `bayplan simulate` chooses for a scenario."""
    scenario = ScenarioSpec.model_validate(raw)
    return ScenarioTrial(scenario, _default_policy(scenario), **options)


def run(trial):
    with closing(trial.cluster):
        collector = OutcomeCollector(trial, name="policy", policy=trial.policy)
        for _ in trial.steps():
            pass
        return collector.finish()
