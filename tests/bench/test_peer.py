"""The peer's rows are skipped visibly where it cannot be had."""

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
