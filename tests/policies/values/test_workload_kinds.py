"""The table of workload kinds, and that no other module spells out what it holds."""

import re
from pathlib import Path

import pytest

from policies.values.pods import Owner
from policies.values.workload_kinds import DEPLOYMENT, KINDS, WATCHED, Replicas, namesake_of, traits_of
from sources.kube.listing import CONTROLLERS, DESCHEDULER_KINDS

ROOT = Path(__file__).parents[3]
# The rest of the simulator plays Kubernetes, and must not share Bayplan's beliefs about it.
PACKAGES = ("bayplan", "descheduler", "extender", "policies", "simulator/replay", "sources", "webhook")
MAY_NAME_KINDS = {
    "policies/values/workload_kinds.py",
    "policies/values/surges.py",
    # These read how the other descheduler is installed.
    "bayplan/importing/finding.py",
    "bayplan/importing/schedule.py",
}


def test_only_the_table_names_kinds_and_their_hash_labels() -> None:
    words = {*KINDS, *(kind.hash_label for kind in KINDS.values())} - {"", "Node"}
    literal = re.compile(rf"""(["'])({"|".join(words)})(\.\w+)*\1""")
    files = (path for package in PACKAGES for path in (ROOT / package).rglob("*.py"))

    naming = {str(path.relative_to(ROOT)) for path in files if literal.search(path.read_text())}

    assert not naming - MAY_NAME_KINDS, "ask policies.values.workload_kinds for a trait instead"


def test_every_watched_kind_is_listed_by_the_descheduler() -> None:
    listed = {name: kind.path for name, kind in CONTROLLERS.items() if kind in DESCHEDULER_KINDS}

    assert listed == {kind.name: kind.path() for kind in WATCHED}


@pytest.mark.parametrize("owner", [None, Owner("CloneSet", "web"), Owner("Deployment.example.com", "web")])
def test_nothing_is_assumed_of_an_unknown_owner(owner: Owner | None) -> None:
    traits = traits_of(owner)

    assert traits.replicas is Replicas.INDIRECT
    assert not any((traits.surges, traits.replaces_at_once, traits.watched))


def test_a_kind_of_another_group_has_only_a_namesake() -> None:
    owner = Owner("StatefulSet.apps.kruise.io", "db")

    assert (traits_of(owner).ordered, namesake_of(owner).ordered) == (False, True)


@pytest.mark.parametrize(("digest", "name"), [("abc", "my-web"), ("bc", None), ("", None)])
def test_a_workload_is_named_by_its_replica_set_without_the_hash(digest: str, name: str | None) -> None:
    assert DEPLOYMENT.name_from("my-web-abc", {"pod-template-hash": digest}) == name
