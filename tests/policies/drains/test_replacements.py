"""Which of a workload's new pods each hold takes for its replacement."""

from itertools import permutations

import pytest

from policies.drains.replacements import with_replacement
from policies.values.drains import HoldPhase
from tests.builders import NOW, make_pod
from tests.policies.drains.cases import MARKS, make_context, make_hold, replacement


@pytest.mark.parametrize("names", [*permutations("abc")])
@pytest.mark.parametrize("turns", [(0, 1, 2), (1, 2, 0)])
def test_holds_of_one_second_each_find_their_own_replacement_whatever_its_name(names, turns):
    old = [make_pod(f"web-{at}", **MARKS) for at in range(3)]
    new = [replacement(name=name, created_at=NOW - 1) for name in names]
    context = make_context({"pod": None, "others": old + new, "workload": {"wanted": 3}})
    uids, surging = tuple(pod.uid for pod in new), {"phase": HoldPhase.SURGING, "replicas": 3}
    holds = [
        make_hold(pod_uid=pod.uid, started_at=NOW - 1 + at / 10, earlier=uids[:at], **surging)
        for at, pod in enumerate(old)
    ]

    for at in turns:
        holds[at] = with_replacement(holds[at], holds[:at] + holds[at + 1 :], context)

    assert tuple(one.replacement for one in holds) == names
