"""No released preset, named or saved, evicts a pod that its release protected."""

import json
from functools import cache
from pathlib import Path

import pytest

from policies.model.loading import load
from tests.depth import depth
from tests.released import running
from tests.released.promise import clusters, verdicts

RECORDED = verdicts.recorded()
TODAY = verdicts.presets_in(Path(__file__).parents[3])
CLUSTERS = clusters.clusters()
NAMES = [pytest.param(one, marks=pytest.mark.slow) if one == "traits" else one for one in CLUSTERS]
# What d7e32ce corrected and announced, and its own users rely on: these annotations and this toleration permit a move.
CORRECTED = {"d7b6af3": {"permits-false", "permits-expired", "permits-evict", "permits-safe", "compares-taint"}}
# The preset to begin with and the chart's three defaults come first; `make test-deep` runs the others, too.
USUAL = ["recommended-v2", "kubelet-psi", "recommended", "standalone"]
PRESETS = [*dict.fromkeys([*USUAL, *TODAY])][: depth(len(USUAL), len(TODAY))]


def run(command):
    result = running.run(command)
    assert result.exit_code == 0, result.output
    return result.stdout


@pytest.fixture(scope="module")
def evicted(tmp_path_factory):
    """Return what some settings evict in a cluster today. Settings that make the same policy run once."""
    known, hash_of = {}, cache(lambda text: load(text, file="preset").hash)

    def find(cluster, settings):
        if (key := (cluster, hash_of(json.dumps(settings, sort_keys=True)))) not in known:
            (known[key],) = verdicts.evicted(CLUSTERS[cluster], [settings], run, tmp_path_factory.mktemp(cluster))
        return known[key]

    return find


def traits_of(pod):
    return set(pod.partition("/")[0].split("-and-"))


@pytest.mark.parametrize("cluster", NAMES)
@pytest.mark.parametrize("preset", PRESETS)
@pytest.mark.expects_blind("to leave out Fargate and Windows")
def test_no_pod_is_evicted_that_the_release_protected(preset, cluster, evicted):
    releases = {name: one["presets"][preset] for name, one in RECORDED.items() if preset in one["presets"]}
    forms = {(name, "saved"): one["settings"] for name, one in releases.items()}
    forms |= {(name, "named"): TODAY[preset] for name in releases}

    for (release, form), settings in forms.items():
        now = evicted(cluster, settings)
        protected = now - set(releases[release]["evicts"][cluster].split())
        assert {pod for pod in protected if not traits_of(pod) & CORRECTED.get(release, set())} == set(), (
            release,
            form,
        )
        assert now or cluster != "traits", "nothing is evicted, so nothing was compared"


@pytest.mark.parametrize("preset", ["recommended", "recommended-v2"])
def test_recommended_keeps_what_the_other_presets_do_without(preset, evicted):
    small = [evicted(name, TODAY[preset]) for name in ("placeholders", "mixed")]

    assert small == [{"full-of-placeholders/app-0", "full-of-idlers/app-0"}, {"beside-unmeasured-nodes/app-0"}]


@pytest.mark.parametrize("release", RECORDED)
def test_every_case_is_recorded(release):
    assert RECORDED[release]["cases"] == clusters.names(), f"run: python -m tests.released.promise.record {release}"
