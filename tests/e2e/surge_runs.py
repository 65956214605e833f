"""Plays surges side by side against the real controllers, with a policy and a descheduler for them."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

from click.testing import CliRunner

from bayplan.cli import main
from controlplane.objects import UNREADY
from tests.e2e.components import component
from tests.e2e.placing import granted
from tests.e2e.services import Services, without_load
from tests.e2e.surging import name_of

STARTING = {"template": {"metadata": {"annotations": dict.fromkeys(UNREADY)}}}  # its pods become Ready by themselves
VETO = "karpenter.sh/do-not-disrupt"


def policy(**eviction):
    usual = {"minPodAge": "0s", "maxUnusableNodes": "100%"}
    return without_load(eviction=usual | eviction, drains={"enabled": False})


@contextmanager
def playing(stage, plays, **eviction):
    """Play each function on a case of its own, side by side, and yield the cases with the results."""
    plane = stage.plane
    with ExitStack() as stack:
        cases = [stack.enter_context(stage.case(plane)) for _ in plays]
        for case in cases:
            case.scene.expose(case.app)
        stack.enter_context(component(plane, "surge"))
        rights = granted(plane, "descheduler")
        stack.enter_context(Services(plane).descheduler(policy(**eviction), kubeconfig=rights, interval="2s"))
        with ThreadPoolExecutor(len(plays)) as pool:
            results = list(pool.map(lambda play, case: play(case), plays, cases))
        yield list(zip(cases, results, strict=True))


def annotate(case, pod, key, value):
    case.api.patch(case.path(pod), {"metadata": {"annotations": {key: str(value)}}})


def taint(case):
    """Let the old pod, and no sibling, leave the source. Return the siblings."""
    siblings = [pod for pod in case.pods() if name_of(pod) != name_of(case.old)]
    for pod in siblings:
        annotate(case, pod, VETO, "true")
    case.node()
    case.api.patch(f"/api/v1/nodes/{case.source}", {"spec": {"taints": [{"key": "reserved", "effect": "NoSchedule"}]}})
    return siblings


def bayplan(stage, *words):
    result = CliRunner().invoke(main, [*words, f"--kubeconfig={stage.plane.admin_kubeconfig}"])
    assert result.exit_code == 0, result.output
