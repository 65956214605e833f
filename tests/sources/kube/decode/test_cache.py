"""What is decoded leaves little behind: memory follows the pods that exist, and no cache holds a pod's arguments."""

import gc
import sys
from types import FunctionType, ModuleType

import pytest

from sources.kube.decode import pods
from tests.raw import raw_pod

DECODERS = [
    pods.decode_pod,
    pods.decode_lean_pod,
    pods.decode_lean_pod_with_constraints,
    pods.decode_lean_pod_with_protections,
]


def job_pod(number, arguments):
    name = f"export-{number}"
    owner = {"apiVersion": "batch/v1", "kind": "Job", "name": name, "uid": f"uid-{number}", "controller": True}
    metadata = {"labels": {"job-name": name, "controller-uid": owner["uid"]}, "ownerReferences": [owner]}
    container = {"name": "main", "image": "export:1", "args": arguments}
    return raw_pod(f"{name}-x7k2p", patch={"metadata": metadata, "spec": {"containers": [container]}})


def held_by_modules():
    """Return all that the variables of Bayplan's modules lead to, without following modules, classes or functions."""
    own = [module for name, module in sys.modules.items() if name.startswith(("sources.", "policies."))]
    waiting = [value for module in own for name, value in vars(module).items() if not name.startswith("__")]
    seen = {}
    while waiting:
        value = waiting.pop()
        if id(value) not in seen and not isinstance(value, ModuleType | FunctionType | type):
            seen[id(value)] = value
            waiting += [*gc.get_referents(value), *(value if type(value) is dict else ())]
    return seen.values()


@pytest.mark.parametrize("decode", DECODERS)
def test_no_argument_outlasts_its_pod(decode):
    secret = f"hunter{id(decode)}"

    decode(job_pod(0, [f"--password={secret}x", f"{secret}y"]))

    assert [text for text in held_by_modules() if type(text) is str and secret in text] == []


def test_finished_jobs_leave_a_bounded_rest():
    def labels_held():
        return sum(type(value) is dict and "job-name" in value for value in held_by_modules())

    for number in range(5000):
        pods.decode_lean_pod(job_pod(number, []))

    assert 0 < labels_held() <= 4096
