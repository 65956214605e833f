"""Who waits for a CPU on a full node of 8 cores, by usage, requests and the pods' own pressure."""

import pytest

from policies.buoyancy.cpu_waits import NodeCpu, PodCpu
from policies.values.pods import Owner
from policies.values.resources import Resources
from tests.builders import make_pod

JOB = {"owner": Owner("Job", "report")}


def using(name, cores, *, requests, pressure=None, **more):
    return PodCpu(make_pod(name, cpu=round(requests * 1000), **more), cores, pressure)


CASES = {
    "a Job without requests": ([using("api", 2, requests=1), using("job", 6, requests=0, **JOB)], ["job"], False),
    "a Job with a request": ([using("api", 2, requests=2), using("job", 6, requests=4, **JOB)], ["job"], False),
    "a Job that outweighs the service": (
        [using("api", 1.6, requests=1), using("job", 6.4, requests=4, **JOB)],
        ["api", "job"],
        True,
    ),
    "a service without requests": ([using("api", 2, requests=1), using("web", 6, requests=0)], ["web"], False),
    "a service that requests too little": ([using("api", 2, requests=2), using("web", 6, requests=0.5)], ["web"], True),
    "equal shares": ([using("api", 4, requests=1), using("web", 4, requests=1)], ["api", "web"], True),
    "at its own limit": (
        [using("api", 4, requests=4), using("web", 4, requests=1, limits=Resources({"cpu": 4000}))],
        [],
        False,
    ),
    "no pressure": ([using("api", 4, requests=1, pressure=0.01), using("web", 4, requests=1)], ["web"], True),
    "much pressure": (
        [using("api", 2, requests=1, pressure=0.6), using("job", 6, requests=0, **JOB)],
        ["api", "job"],
        True,
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_who_waits_and_whether_a_neighbour_may_make_way(case):
    pods, names, neighbours_move = CASES[case]
    node = NodeCpu(cores=8, use=1.0, pods=pods)

    waiting = [own for own in pods if node.waits(own)]

    assert ([own.pod.name for own in waiting], node.gains_from_neighbours(waiting)) == (names, neighbours_move)
