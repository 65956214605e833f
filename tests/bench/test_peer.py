"""The peer's rows say whether both programs did the same work, and are skipped visibly where it cannot be had."""

import pytest

from bench.rows import cycle


@pytest.mark.parametrize(
    ("download", "why"),
    [
        ("""echo '{"Error": "no proxy"}'; exit 1""", "cannot fetch sigs.k8s.io/descheduler"),
        ("""echo '{"Sum": "h1:other"}'""", "got h1:other"),
    ],
)
def test_the_row_says_why_the_peer_is_skipped(download, why, tmp_path, monkeypatch):
    go = tmp_path / "go"
    go.write_text(f'#!/bin/sh\nif [ "$1" = version ]; then echo go1.99.0; else {download}; fi\n')
    go.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))

    first = next(cycle.measure(None, frozenset()))

    assert first.seen == "**skipped**"
    assert why in first.remarks


@pytest.mark.parametrize(
    ("theirs", "seen"),
    [
        ([{"web-1", "db-1"}, {"web-2", "db-1"}], "Bayplan 2; peer 2, of the same workloads"),
        ([{"web-1", "db-1"}, {"web-1", "web-2"}], "Bayplan 2; peer 2"),
        ([{"web-1", "db-1"}, set()], "Bayplan 2; peer 0 to 2"),
    ],
)
def test_the_work_is_the_same_only_if_every_run_chose_from_the_same_workloads(theirs, seen):
    ours = cycle.Costs(chosen=[{"web-1", "db-1"}] * 2)

    assert cycle.compare_work("pods", ours, cycle.Costs(chosen=theirs, runs=[1.0, 1.0]), row="cycle").seen == seen
