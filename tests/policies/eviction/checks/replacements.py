"""Makes replacements that have or have not become Ready."""

from tests.builders import NOW, make_pod


def new(name="new", *, age=590, ready_for=None, **changes):
    since = None if ready_for is None else NOW - ready_for
    return make_pod(name, created_at=NOW - age, ready=since is not None, ready_since=since, **changes)
