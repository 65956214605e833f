"""Rows of the rescheduling benchmark: room for as many 16-core VMs as possible within a limit of migrations."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from statistics import fmean
from typing import Final

from bench.placements import datasets, numa
from bench.placements.lab import Instance, Lab, answer, solver
from bench.placements.numa import LARGE_VM_CORES, NumaCluster
from bench.placements.numa_bound import most_places
from bench.results import BenchResult
from descheduler.solver.problem import Item, Problem, Site
from descheduler.solver.solution import Assignment, Options

_SIDES: Final = (0, 1)
_MEDIUM, _LARGE = "bytedance_vm_snapshots.json", "reset_vm_pm_id_clear_big2.json"
_SECONDS: Final = 5.0  # the benchmark's own limit, so it is not scaled by this machine's factor
_SHORT: Final = 0.1
_SEEDS: Final = (1, 2, 3, 4, 5)
_LIMITS: Final = (10, 20, 30, 50, 100)
# Fragment rates by limit: our target, and those of Gurobi and VMR2L as read off the published figure.
_RATES: Final = {10: (0.480, 0.485, 0.485), 25: (0.385, 0.387, 0.393), 50: (0.290, 0.287, 0.295)}


@dataclass(frozen=True, slots=True, kw_only=True)
class _Rescheduled:
    """The cluster after a plan, or as before if the plan is not `valid`, and the seconds until it was found."""

    after: NumaCluster
    moves: int
    valid: bool
    found_at: float


def measure(lab: Lab) -> Iterator[BenchResult]:
    """Yield the rows of every cluster whose data is here."""
    for name in (_MEDIUM, _LARGE):
        try:
            recorded = numa.load(datasets.file(name))
        except datasets.Missing as missing:
            lab.skipped[name] = str(missing)
            continue
        if name == _MEDIUM:
            yield from _fragment_rates([numa.like_published(recorded, seed) for seed in _SEEDS[: lab.seeds()]])
        yield _recorded(recorded)
        yield _first_answer(recorded)


def _fragment_rates(states: Sequence[NumaCluster]) -> Iterator[BenchResult]:
    bounds = [most_places(state, list(_RATES)) for state in states]
    for at, (limit, (target, gurobi, vmr2l)) in enumerate(_RATES.items()):
        ours = [_reschedule(state, limit) for state in states]
        rate = fmean(one.after.fragment_rate for one in ours)
        optimal = sum(one.after.places == most[at] for one, most in zip(ours, bounds, strict=True))
        yield BenchResult(
            row="limits",
            what=f"fragment rate after {limit} moves, {_SECONDS:g} s, generated states",
            target=f"≤ {target:.3f}",
            seen=f"{rate:.3f}; optimal in {optimal} of {len(ours)}",
            met=rate <= target and all(one.valid for one in ours),
            remarks=f"published, on other states: Gurobi {gurobi}, VMR2L {vmr2l}; "
            f"before {fmean(state.fragment_rate for state in states):.3f}; {_remarks(ours)}",
            cells=(
                f"fragment rate after {limit} moves",
                f"{rate:.3f}, optimal in {optimal} of {len(ours)}",
                f"{max(one.found_at for one in ours):.1f} s",
                f"Gurobi {gurobi}, VMR2L {vmr2l}",
            ),
        )


def _recorded(cluster: NumaCluster) -> BenchResult:
    bounds = most_places(cluster, _LIMITS)
    ours = [_reschedule(cluster, limit) for limit in _LIMITS]
    places = [one.after.places for one in ours]
    return BenchResult(
        row="limits",
        what=f"ByteDance, {len(cluster.hosts):,} hosts, 16-core places after {_listed(_LIMITS)} moves, {_SECONDS:g} s",
        target=f"the upper bound: {_listed(bounds)}",
        seen=_listed(places),
        met=places == bounds,
        remarks=f"before {cluster.places}; {_remarks(ours)}",
        cells=(
            f"places on {len(cluster.hosts):,} hosts after {_listed(_LIMITS)} moves",
            _listed(places),
            f"{max(one.found_at for one in ours):.1f} s",
            f"{cluster.places} before; upper bound {_listed(bounds)}",
        ),
    )


def _first_answer(cluster: NumaCluster) -> BenchResult:
    problem = problem_of(cluster, 50)
    trial = answer(
        Instance(name="numa", seed=0, problem=problem), solver("bayplan"), Options(time_limit=_SHORT, price=None)
    )
    return BenchResult(
        row="limits",
        what=f"ByteDance, {len(cluster.hosts):,} hosts, 50 moves, {_SHORT:g} s",
        target=f"a valid plan with at least the {cluster.places} places that need no move",
        seen=f"+{trial.gained} / {trial.disruptions} in {trial.seconds:.2f} s",
        met=not trial.violations and trial.gained >= cluster.places,
    )


def _reschedule(cluster: NumaCluster, limit: int) -> _Rescheduled:
    instance = Instance(name="numa", seed=0, problem=problem_of(cluster, limit))
    trial = answer(instance, solver("bayplan"), Options(time_limit=_SECONDS, price=None))
    after = migrated(cluster, trial.assignment)
    valid = not trial.violations and not any(numa.faults(cluster, after, limit=limit))
    return _Rescheduled(
        after=after if valid else cluster,
        moves=numa.migrations(cluster, after),
        valid=valid,
        found_at=trial.path[-1].at if trial.path else 0.0,
    )


def _remarks(ours: Sequence[_Rescheduled]) -> str:
    return (
        f"moves used {_listed([one.moves for one in ours])}; found within {max(one.found_at for one in ours):.1f} s; "
        f"{sum(not one.valid for one in ours)} invalid"
    )


def _listed(numbers: Sequence[int]) -> str:
    return ", ".join(map(str, numbers))


def problem_of(cluster: NumaCluster, limit: int) -> Problem:
    """Return the problem in which a host is a node, and each NUMA node's cores and memory are resources of their own.

    A VM on both NUMA nodes is then an ordinary pod that moves in one migration. A VM on one keeps its NUMA index, which
    is stricter than the benchmark. Placeholders of 16 cores are pending, as many as each index has free cores for.
    """
    number = {host: at for at, host in enumerate(cluster.hosts)}
    rooms = {host: (*cluster.capacity[host, 0], *cluster.capacity[host, 1]) for host in number}
    items = []
    for name, machine in cluster.machines.items():
        requests = _requests((machine.cores, machine.memory), [side for _, side in machine.nodes])
        items.append(Item(key=name, requests=requests, tier=0, eligible=0, node=number[machine.nodes[0][0]]))
    for side in _SIDES:
        count = sum(cluster.free[host, side][0] for host in number) // LARGE_VM_CORES
        requests = _requests((LARGE_VM_CORES, 0), [side])
        items += [Item(key=f"place-{side}-{at}", requests=requests, tier=0, eligible=0) for at in range(count)]
    return Problem(
        resources=("cpu-0", "memory-0", "cpu-1", "memory-1"),
        sites=tuple(Site(name=host, room=room, allocatable=room) for host, room in rooms.items()),
        items=tuple(items),
        eligibility=(tuple(number.values()),),
        tiers=1,
        max_disruptions=limit,
    )


def _requests(amounts: tuple[int, int], sides: Collection[int]) -> tuple[int, ...]:
    return tuple(amount * (side in sides) for side in _SIDES for amount in amounts)


def migrated(cluster: NumaCluster, assignment: Assignment) -> NumaCluster:
    """Return the cluster after a plan for `problem_of`, without the placeholders."""
    machines = {
        name: replace(machine, nodes=tuple((cluster.hosts[host], side) for _, side in machine.nodes))
        for (name, machine), host in zip(cluster.machines.items(), assignment, strict=False)
        if host is not None
    }
    return NumaCluster(cluster.capacity, machines)
