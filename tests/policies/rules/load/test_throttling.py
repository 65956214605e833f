"""Pods that their own limits hold back."""

from dataclasses import replace

import pytest

from policies.rules.analysis import analyse_signals, resources_to_query, with_pod_use
from policies.rules.load import saturated_nodes
from policies.rules.load.throttling import limit_troubles, pods_to_check_for_pressure
from policies.rules.objectives import soft_slo
from policies.values.health import ContainerHealth, PodHealth
from policies.values.resources import Resources
from policies.values.signals import ResourceReadings, Traces
from sources.kube.decode.pods import decode_pod
from tests.builders import make_node, make_pod
from tests.policies.buoyancy.histories import make_grid, make_history, make_times
from tests.policies.rules.objectives.breaches import WEB, breached
from tests.policies.rules.worlds import Given, checks, make_policy, make_slo, steady, victims

LIMITS = Resources({"cpu": 1000, "memory": 48 * 2**20})
KILLED = PodHealth(containers=(ContainerHealth(restarts=3, out_of_memory=True),))


def propose(*, use, cores, past=Traces(), ready=True):  # noqa: B008  # frozen
    """Return the proposals for a node with much pressure, on which a pod with a limit of one core uses `cores`."""
    given = Given(pods=[make_pod("limited", limits=LIMITS, ready=ready), make_pod("other")])
    series = steady(use) if isinstance(use, float) else use
    readings = ResourceReadings(node=make_grid({"n1": series}), pressure=make_grid({"n1": steady(0.9)}))
    policy = make_policy("cpu", signal={"pressure": "q"})
    analysis = analyse_signals(given.cluster(), make_history({"cpu": readings}), records=(), policy=policy)
    pods = make_grid({"default/limited": [cores], "default/other": [2.0]})
    return saturated_nodes.propose(with_pod_use(replace(analysis, past_cpu=past), {"cpu": pods}))


def used(*cores):
    return Traces(times=make_times(len(cores)), use=make_grid({"default/limited": list(cores)}))


def test_pressure_beside_a_throttled_pod_moves_nothing():
    (proposal,) = propose(use=0.78, cores=0.97)

    assert str(proposal.refusal) == (
        "own-limit: n1 uses only 78% of its CPU, and default/limited is throttled at its own CPU limit of 1, "
        "which the kernel reports as pressure; raise the limit"
    )


@pytest.mark.parametrize(
    ("given", "words"),
    [
        ({"cores": 0.87}, "has used 87% of its own CPU limit of 1 and may be throttled"),
        ({"cores": 0.3, "past": used(1.0, 1.0, 0.6, 0.3)}, "was recently throttled at its own CPU limit of 1"),
        ({"cores": None}, "but its use is not measured; run bayplan doctor"),
        ({"cores": 0.3, "past": None}, "but its recent use could not be read; run bayplan doctor"),
    ],
    ids=["losing periods to neighbours", "calmed down", "no sample", "past not readable"],
)
def test_the_newest_sample_alone_does_not_clear_a_pod(given, words):
    (proposal,) = propose(use=0.78, **given)

    assert words in str(proposal.refusal)


@pytest.mark.parametrize(
    ("cores", "limit", "uses", "refused"),
    [
        (16, 100, [0.01], False),
        (16, 2000, [0.2], False),
        (16, 100, [0.01] * 4, True),
        (16, 500, [0.25], True),
        (16, 2000, [1.6], True),
        (16, 100, [None], True),
        (64, 1000, [1.0], True),
        (16, 1000, [1.0], True),
        (16, 100, [0.1] * 4, True),
        (2, 100, [0.08], True),
        (2, 10, [0.01], True),
    ],
)
def test_without_its_own_pressure_a_pod_may_be_throttled_for_its_share_of_its_limit(cores, limit, uses, refused):
    assert checks(saturated_nodes.propose(beside_limits(cores, limit, uses))) == ["own-limit"] * refused


@pytest.mark.parametrize(
    ("use", "own", "others", "refused"),
    [
        pytest.param(0.08, steady(0.4), steady(0.02), True, id="bursts of many threads"),
        pytest.param(0.02, steady(0.4), steady(0.02), True, id="bursts far below the limit"),
        pytest.param(0.1, steady(0.99), steady(0.02), True, id="only it waits"),
        pytest.param(0.1, steady(0.9), steady(0.35), False, id="its neighbour waits too"),
        pytest.param(0.1, steady(0.06), steady(0.02), False, id="it hardly waits"),
        pytest.param(0.1, steady(0.0), steady(0.0), True, id="zeros for no PSI"),
        pytest.param(0.1, [*steady(0.06, 39), None], steady(0.02), True, id="its series has ended"),
        pytest.param(0.1, [*steady(0.9, 39), 0.06], steady(0.02), True, id="it has just calmed down"),
        pytest.param(0.1, steady(0.9), [*[None] * 39, 0.9], True, id="one sample of the neighbour"),
        pytest.param(0.1, steady(0.9), [*steady(0.5, 39), 0.02], True, id="the neighbour waits no more"),
    ],
)
def test_the_pods_own_pressure_tells_throttling_from_contention(use, own, others, refused):
    waits = Traces(times=make_times(40), use=make_grid({"default/limited-0": own, "default/other": others}))

    proposals = saturated_nodes.propose(replace(beside_limits(16, 100, [use]), pod_pressure=waits))

    assert checks(proposals) == ["own-limit"] * refused


def test_the_pressure_of_every_pod_on_a_busy_node_is_read():
    assert len(pods_to_check_for_pressure(beside_limits(16, 100, [0.01]))) == 2


def test_no_pressure_is_read_under_a_policy_without_cpu():
    given = Given(pods=[make_pod(limits=LIMITS)], scores={"io": {"n1": steady(1.2)}}, policy=make_policy("io"))

    assert pods_to_check_for_pressure(given.world()) == []


def beside_limits(cores, limit, uses):
    pods = [make_pod(f"limited-{at}", limits=Resources({"cpu": limit})) for at in range(len(uses))]
    given = Given(pods=[*pods, make_pod("other")], nodes=[make_node(allocatable=Resources({"cpu": cores * 1000}))])
    readings = ResourceReadings(node=make_grid({"n1": steady(0.81)}), pressure=make_grid({"n1": steady(0.4)}))
    policy = make_policy("cpu", signal={"pressure": "q"})
    analysis = analyse_signals(given.cluster(), make_history({"cpu": readings}), records=(), policy=policy)
    use = make_grid({"default/other": [0.7 * cores]} | {str(pod): [one] for pod, one in zip(pods, uses, strict=True)})
    return with_pod_use(analysis, {"cpu": use})


def test_one_quiet_sample_does_not_hide_a_full_node():
    assert victims(propose(use=[*steady(0.99, 34), 0.89, *steady(0.99, 5)], cores=1.0)) == [["other", "limited"]]


def test_one_busy_minute_beside_a_throttled_pod_moves_nothing():
    assert checks(propose(use=[*steady(0.78, 38), 0.95, 0.95], cores=0.97)) == ["own-limit"]


def test_throttling_before_the_debounce_does_not_count():
    assert victims(propose(use=0.78, cores=0.3, past=used(1.0, *[0.3] * 40))) == [["other", "limited"]]


def test_a_pod_that_has_not_started_is_not_throttled():
    assert victims(propose(use=0.78, cores=None, ready=False)) == [["other"]]


@pytest.mark.parametrize(("use", "cores"), [(0.92, 1.0), (0.78, 0.6)], ids=["full by use", "below its limit"])
def test_a_limit_does_not_hide_real_contention(use, cores):
    assert victims(propose(use=use, cores=cores)) == [["other", "limited"]]


@pytest.mark.parametrize(("cores", "refused", "moved"), [(1.0, ["own-limit"], []), (0.8, [], [["web-0"]])])
def test_a_pod_that_misses_its_objective_at_its_limit_stays(cores, refused, moved):
    given = breached(pods=(make_pod("web-0", node="n0", limits=LIMITS), *WEB[1:]), use={"cpu": {"web-0": cores}})

    proposals = soft_slo.propose(given.world())

    assert (checks(proposals), victims(proposals)) == (refused, moved)


@pytest.mark.parametrize(
    ("use", "past", "words"),
    [({"web-1": 0.3}, Traces(), "use is not measured"), ({"web-0": 0.3}, None, "recent use could not be read")],
)
def test_missing_samples_keep_only_a_limited_pod_that_misses_its_objective(use, past, words):
    def proposals(limits):
        given = breached(pods=(make_pod("web-0", node="n0", limits=limits), *WEB[1:]), use={"cpu": use})
        return soft_slo.propose(replace(given.world(), past_cpu=past))

    (refused,) = proposals(LIMITS)

    assert f"may be throttled at its own CPU limit of 1, but its {words}" in str(refused.refusal)
    assert victims(proposals(Resources())) == [["web-0"]]


def test_the_use_of_a_limited_pod_is_read_whatever_its_node_lacks():
    scores = {name: {f"n{number}": steady(score) for number in range(3)} for name, score in (("cpu", 0.7), ("io", 0.8))}
    given = replace(
        breached(pods=(make_pod("web-0", node="n0", limits=LIMITS), *WEB[1:]), scores=scores),
        policy=make_policy("cpu", "io", slos=[make_slo()]),
    )

    assert resources_to_query(given.world()) == {"cpu", "io"}


@pytest.mark.parametrize(
    ("main", "sidecar", "whole", "limits"),
    [
        (None, {"cpu": "100m"}, None, {}),
        ({"cpu": "1"}, {"cpu": "100m", "memory": "64Mi"}, None, {"cpu": 1100}),
        (None, {"cpu": "100m"}, {"cpu": "2"}, {"cpu": 2000}),
    ],
)
def test_a_sidecars_limit_is_not_the_pods(main, sidecar, whole, limits):
    spec = {
        "containers": [{"name": "main", "resources": {"limits": main}}],
        "initContainers": [{"name": "proxy", "restartPolicy": "Always", "resources": {"limits": sidecar}}],
        "resources": {"limits": whole},
    }
    metadata = {"namespace": "shop", "name": "web", "uid": "web", "creationTimestamp": "2026-01-01T00:00:00Z"}

    assert decode_pod({"metadata": metadata, "spec": spec}).limits == Resources(limits)


@pytest.mark.parametrize(
    ("changes", "cores", "words"),
    [
        ({"limits": LIMITS}, 0.95, ["is throttled at its own CPU limit of 1"]),
        ({"limits": LIMITS}, None, ["its use is not known"]),
        ({"limits": LIMITS}, 0.8, ["80% of its own CPU limit of 1 and may be throttled"]),
        ({"limits": LIMITS}, 0.2, []),
        ({"limits": LIMITS, "health": KILLED}, 0.2, ["own memory limit of 48Mi"]),
        ({"health": KILLED}, None, []),
    ],
)
def test_troubles_are_named(changes, cores, words):
    found = limit_troubles(make_pod("web", **changes), cores)

    assert len(found) == len(words)
    assert all(part in sentence for part, sentence in zip(words, found, strict=True))
