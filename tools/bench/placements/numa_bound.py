"""An upper bound on the 16-core places that any plan reaches in the rescheduling benchmark; uses no solver code.

It is a linear program in which each host is a unit of flow. A host first decides VM by VM whether it leaves, then takes
arriving VMs on either NUMA node or both, and ends with the places that its free cores give. Memory and integrality are
relaxed, so a valid plan that meets the bound is optimal.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence

from ortools.linear_solver import pywraplp

from bench.placements.numa import LARGE_VM_CORES, NumaCluster

_Cores = tuple[int, int]  # on each NUMA node of a host
_HostState = tuple[_Cores, tuple[_Cores, ...]]  # free cores, and the VMs that are still to be decided


def most_places(cluster: NumaCluster, limits: Sequence[int]) -> list[int]:
    """Return the bound for each limit of migrations."""
    hosts = _hosts(cluster)
    sizes = sorted({turned for _, machines in hosts for cores in machines for turned in (cores, cores[::-1])})
    lp = pywraplp.Solver.CreateSolver("CLP")
    migrations = lp.Constraint(0, 0)
    balance: dict[_Cores, pywraplp.Constraint] = defaultdict(lambda: lp.Constraint(0, 0))
    flow = {state: lp.Constraint(count, count) for state, count in hosts.items()}
    states = list(hosts)
    while states:
        state = states.pop()
        for following, cores, leaves in _steps(state, sizes):
            if following not in flow:
                flow[following] = lp.Constraint(0, 0)
                states.append(following)
            arc = lp.NumVar(0, lp.infinity(), "")
            flow[state].SetCoefficient(arc, 1)
            flow[following].SetCoefficient(arc, -1)
            balance[min(cores), max(cores)].SetCoefficient(arc, leaves)
            migrations.SetCoefficient(arc, max(leaves, 0))
        if not state[1]:
            end = lp.NumVar(0, lp.infinity(), "")
            flow[state].SetCoefficient(end, 1)
            lp.Objective().SetCoefficient(end, sum(free // LARGE_VM_CORES for free in state[0]))
    lp.Objective().SetMaximization()
    bounds = []
    for limit in limits:
        migrations.SetUb(limit)
        if lp.Solve() != pywraplp.Solver.OPTIMAL:
            raise RuntimeError(f"the bound for {limit} migrations could not be computed")
        bounds.append(math.floor(lp.Objective().Value() + 1e-4))
    return bounds


def _hosts(cluster: NumaCluster) -> Counter[_HostState]:
    held: dict[str, list[_Cores]] = {host: [] for host in cluster.hosts}
    for one in cluster.machines.values():
        host = one.nodes[0][0]
        held[host].append((one.cores * ((host, 0) in one.nodes), one.cores * ((host, 1) in one.nodes)))
    return Counter(
        ((cluster.free[host, 0][0], cluster.free[host, 1][0]), tuple(sorted(machines, reverse=True)))
        for host, machines in held.items()
    )


def _steps(state: _HostState, sizes: Sequence[_Cores]) -> Iterator[tuple[_HostState, _Cores, int]]:
    """Yield each following state with a size of VM and how many of them leave; -1 is an arrival."""
    (first, second), undecided = state
    if undecided:
        cores, alike = undecided[0], undecided.count(undecided[0])
        for count in range(alike + 1):
            yield ((first + count * cores[0], second + count * cores[1]), undecided[alike:]), cores, count
        return
    for cores in sizes:
        if cores[0] <= first and cores[1] <= second:
            yield ((first - cores[0], second - cores[1]), ()), cores, -1
