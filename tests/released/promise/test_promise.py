"""No released preset, named or saved, evicts a pod that its release protected."""

import json
from pathlib import Path

import pytest

from policies.model.loading import load
from tests.depth import depth
from tests.released import running
from tests.released.promise import clusters, verdicts

RECORDED = verdicts.recorded()
TODAY = verdicts.presets_in(Path(__file__).parents[3])
CLUSTERS = clusters.clusters()
# What d7e32ce corrected and announced, and its own users rely on: these annotations and this toleration permit a move.
CORRECTED = {"d7b6af3": {"permits-false", "permits-expired", "permits-evict", "permits-safe", "compares-taint"}}
# The chart's three defaults come first; `make test-deep` runs the others, too.
PRESETS = [*dict.fromkeys(["kubelet-psi", "recommended", "standalone", *TODAY])][: depth(3, len(TODAY))]


def run(command):
    result = running.run(command)
    assert result.exit_code == 0, result.output
    return result.stdout


def traits_of(pod):
    return set(pod.partition("/")[0].split("-and-"))


@pytest.mark.parametrize("cluster", CLUSTERS)
@pytest.mark.parametrize("preset", PRESETS)
def test_no_pod_is_evicted_that_the_release_protected(preset, cluster, tmp_path):
    releases = {name: one["presets"][preset] for name, one in RECORDED.items() if preset in one["presets"]}
    forms = {(name, "saved"): one["settings"] for name, one in releases.items()}
    forms |= {(name, "named"): TODAY[preset] for name in releases}
    hashes = {form: load(json.dumps(settings), file=preset).hash for form, settings in forms.items()}
    distinct = {hashes[form]: settings for form, settings in forms.items()}

    now = dict(zip(distinct, verdicts.evicted(CLUSTERS[cluster], distinct.values(), run, tmp_path), strict=True))

    for (release, form), digest in hashes.items():
        protected = now[digest] - set(releases[release]["evicts"][cluster].split())
        assert {pod for pod in protected if not traits_of(pod) & CORRECTED.get(release, set())} == set(), (
            release,
            form,
        )
        assert now[digest] or cluster != "traits", "nothing is evicted, so nothing was compared"


def test_recommended_keeps_what_the_other_presets_do_without(tmp_path):
    small = [
        verdicts.evicted(CLUSTERS[name], [TODAY["recommended"]], run, tmp_path) for name in ("placeholders", "mixed")
    ]

    assert small == [[{"full-of-placeholders/app-0", "full-of-idlers/app-0"}], [{"beside-unmeasured-nodes/app-0"}]]


@pytest.mark.parametrize("release", RECORDED)
def test_every_case_is_recorded(release):
    assert RECORDED[release]["cases"] == clusters.names(), f"run: python -m tests.released.promise.record {release}"
