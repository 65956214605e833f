"""Plays a scene without Bayplan, enforcing and observing. The truth comes from the load model, not from signals."""

from collections import Counter
from contextlib import closing
from typing import Any, Final, NamedTuple

from evaluation.gains.scenes import generate
from policies.model.loading import load, yaml_text
from policies.values.gains import HOT
from policies.values.totals import Figure
from simulator.prometheus import contentions
from simulator.samples import running
from simulator.scenarios.model import ScenarioSpec
from simulator.scenarios.trial import ScenarioTrial
from sources.kube.report.totals import decode_daily_totals

_OWN_SCHEDULER: Final = {"scope": {"enrolment": False, "schedulerNames": ["default-scheduler"]}}
_LAYOUTS: Final[dict[str, dict[str, Any]]] = {
    "base": {},
    "own scheduler": _OWN_SCHEDULER,
    "webhook": {**_OWN_SCHEDULER, "steering": {"by": "webhook"}},
}
_MOST_CLAIMED: Final = 1.2


class Claim(NamedTuple):
    """The seconds that Bayplan's totals show in one mode, and those that enforcing truly saved."""

    mode: str
    figure: Figure
    claimed: float
    true: float

    @property
    def is_too_high(self) -> bool:
        """Whether it is over a fifth more than the true gain, or a gain where there was none."""
        return self.claimed > _MOST_CLAIMED * max(0.0, self.true)


def layout_of(seed: int) -> str:
    """Return a seed's layout. The layouts take turns."""
    return [*_LAYOUTS][seed % len(_LAYOUTS)]


def judge_seed(seed: int, *, minutes: int) -> list[Claim]:
    """Return the claims for a seed's scene."""
    scene = generate(seed, minutes=minutes)
    without, _ = _play(scene, seed, mode=None)
    left, done = _play(scene, seed, mode="enforce")
    _, observed = _play(scene, seed, mode="observe")
    return [
        Claim(mode, figure, totals[figure], without[figure] - left[figure])
        for mode, totals in (("enforce", done), ("observe", observed))
        for figure in without
    ]


def _play(scene: ScenarioSpec, seed: int, *, mode: str | None) -> tuple[dict[Figure, float], Counter[Figure]]:
    """Return how long the troubles truly lasted, and the stored totals."""
    settings = {"preset": "recommended-v2", "enforce": ["*"] if mode == "enforce" else [], **_LAYOUTS[layout_of(seed)]}
    trial = ScenarioTrial(scene, load(yaml_text(settings), file="policy").policy, seed=seed, installed=bool(mode))
    with closing(trial.cluster) as cluster:
        overload, last = 0.0, cluster.clock.now()
        for _ in trial.steps():
            pods, now = [pod for pod in running(cluster.server.peek("pods")) if pod.app], cluster.clock.now()
            nodes = contentions(pods, [cluster.loads.of(pod.name, pod.app, now) for pod in pods], cluster.machine)
            overload, last = overload + (now - last) * sum(one.cpu > HOT for one in nodes.values()), now
        totals = next(map(decode_daily_totals, cluster.server.all("deschedulerreports")), None)
    true = {Figure.OVERLOAD_SECONDS: overload, Figure.OBJECTIVE_SECONDS: trial.measures["missedObjectivePodSeconds"]}
    return true, Counter() if totals is None else totals.in_all(observed=mode == "observe")
