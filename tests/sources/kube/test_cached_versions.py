"""A reflector that lists again: it decodes only what changed, and ends with what a new reflector would have."""

import copy
import random
import threading
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

import pytest

from simulator.clock import ManualClock
from sources.kube.api import ApiResponse, status_error
from sources.kube.listing import WatchedKind, by_name, by_uid
from sources.kube.reflector import Reflector

Raw = dict[str, Any]
MALFORMED = "many"
HIDDEN = -1  # a size that the list's selector leaves out


class Server:
    """Things with a size. It keeps no history, so each step of a reflector ends with 410 and the next one lists."""

    def __init__(self, *, seconds_per_page: float = 0.0) -> None:
        self.clock = ManualClock()
        self.things: dict[str, Raw] = {}
        self.version = 0
        self.events: list[Raw] = []
        self.fails_at_page: int | None = None
        self.path = "/things"
        self._seconds_per_page = seconds_per_page
        self._created = 0

    def write(self, name: str, size: object) -> Raw:
        """Create or change a thing, and return the event."""
        self.version += 1
        self._created += 1
        uid = self.things[name]["metadata"]["uid"] if name in self.things else f"uid-{self._created}"
        self.things[name] = {"metadata": {"name": name, "uid": uid, "resourceVersion": str(self.version)}, "size": size}
        return {"type": "DELETED" if size == HIDDEN else "MODIFIED", "object": self.things[name]}

    def delete(self, name: str) -> Raw:
        """Delete a thing, and return the event."""
        event = self.write(name, HIDDEN)
        del self.things[name]
        return event

    def request(self, _method: str, path: str, *, query: Mapping[str, str], **_options: object) -> ApiResponse:
        """Return one page of the list."""
        if path != self.path:
            raise status_error(404, {"reason": "NotFound"})
        self.clock.advance(self._seconds_per_page)
        start = int(query.get("continue", 0))
        end = start + int(query["limit"])
        if start // int(query["limit"]) == self.fails_at_page:
            raise status_error(410, {"reason": "Expired"})
        things = [thing for _, thing in sorted(self.things.items()) if thing["size"] != HIDDEN]
        metadata = {"resourceVersion": str(self.version), "continue": str(end) if end < len(things) else ""}
        return ApiResponse(200, {"metadata": metadata, "items": things[start:end]}, None)

    def stream(self, _path: str, **_options: object) -> Iterator[Raw]:
        """Send `events`, and end the watch."""
        yield from self.events
        raise status_error(410, {"reason": "Expired"})


class Stop(threading.Event):
    """Lets the server's time pass instead of waiting."""

    def __init__(self, server: Server) -> None:
        super().__init__()
        self.paused_for = 0.0
        self._clock = server.clock

    def wait(self, timeout: float | None = None) -> bool:
        """Count the pause."""
        self.paused_for += timeout or 0.0
        self._clock.advance(timeout or 0.0)
        return False


def size_of(raw: Mapping[str, Any]) -> tuple[str, int]:
    return raw["metadata"]["uid"], int(raw["size"])


THINGS = WatchedKind(name="things", path="/things", decode=size_of, key=by_name, page=2)


def reflector_of(server: Server, kind: WatchedKind[Any] = THINGS) -> Reflector[Any]:
    api: Any = server
    return Reflector(api, kind, lambda *_: None, clock=server.clock)


def listed(server: Server, kind: WatchedKind[Any] = THINGS) -> Reflector[Any]:
    reflector = reflector_of(server, kind)
    reflector.step(Stop(server))
    return reflector


def server_with(count: int, *, seconds_per_page: float = 0.0) -> Server:
    server = Server(seconds_per_page=seconds_per_page)
    for number in range(count):
        server.write(f"thing-{number}", 1)
    return server


def test_only_objects_that_changed_unseen_are_decoded_again() -> None:
    decoded: list[str] = []
    server = server_with(5)
    reflector = listed(server, replace(THINGS, decode=lambda raw: decoded.append(by_name(raw)) or size_of(raw)))
    server.write("thing-0", 2)
    server.write("thing-3", 2)
    decoded.clear()

    reflector.step(Stop(server))

    assert decoded == ["thing-0", "thing-3"]


def test_object_that_the_watch_brought_is_not_decoded_again() -> None:
    server = server_with(1)
    reflector = reflector_of(server)
    event = {"type": "ADDED", "object": {"metadata": {"name": "new", "uid": "u", "resourceVersion": "2"}, "size": 1}}
    server.events = [event]
    reflector.step(Stop(server))
    watched = reflector.get("new")
    server.events = []
    server.things["new"] = event["object"]
    server.version = 2

    reflector.step(Stop(server))

    assert watched == ("u", 1)
    assert reflector.get("new") is watched


def test_version_that_is_used_again_after_a_restore_is_decoded() -> None:
    server = server_with(2)
    server.write("thing-0", 2)
    server.write("thing-1", 2)
    reflector = listed(server)
    server.version = 2
    server.write("thing-0", 3)

    reflector.step(Stop(server))

    assert reflector.get("thing-0") == ("uid-1", 3)


def test_new_object_with_the_name_and_version_of_an_old_one_is_decoded() -> None:
    server = server_with(1)
    reflector = listed(server)
    server.things.clear()
    server.version = 0
    server.write("thing-0", 1)

    reflector.step(Stop(server))

    assert reflector.get("thing-0") == ("uid-2", 1)


def test_object_without_a_version_is_always_decoded() -> None:
    server = server_with(1)
    del server.things["thing-0"]["metadata"]["resourceVersion"]
    reflector = listed(server)
    server.things["thing-0"]["size"] = 2

    reflector.step(Stop(server))

    assert reflector.get("thing-0") == ("uid-1", 2)


def test_objects_are_decoded_again_under_another_api_version() -> None:
    server = server_with(1)
    server.path = "/old/things"
    reflector = listed(server, replace(THINGS, optional=True, older=(server.path,)))
    server.path = THINGS.path
    server.things["thing-0"]["size"] = 2

    reflector.step(Stop(server))

    assert reflector.get("thing-0") == ("uid-1", 2)


class RandomHistory:
    """Random changes of a server, of which a reflector's watch sees only some."""

    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)
        self.server = server_with(4)
        self.reflector = reflector_of(self.server, replace(THINGS, key=self._random.choice([by_name, by_uid])))
        self._backup = copy.deepcopy(self.server.things), self.server.version

    def play_round(self) -> None:
        """List, watch a few changes, miss a few, and perhaps have one kind of trouble."""
        self.server.stream = self._watch  # type: ignore[method-assign]
        self.reflector.step(Stop(self.server))
        del self.server.stream
        for _ in range(self._random.randrange(3)):
            self._change()
        self._random.choice([self._back_up, self._restore, self._restore_and_bump, self._fail, self._redecode])()

    def _watch(self, _path: str, **_options: object) -> Iterator[Raw]:
        for _ in range(self._random.randrange(4)):
            yield self._change()
        yield {"type": "BOOKMARK", "object": {"metadata": {"resourceVersion": str(self.server.version)}}}
        self._watched_until = self.server.version
        raise status_error(410, {"reason": "Expired"})

    def _change(self) -> Raw:
        name = f"thing-{self._random.randrange(6)}"
        if self._random.random() < 0.25:
            return self.server.delete(name)
        return self.server.write(name, self._random.choice([1, 2, 3, 4, MALFORMED, HIDDEN]))

    def _back_up(self) -> None:
        self._backup = copy.deepcopy(self.server.things), self.server.version

    def _restore(self) -> None:
        """The server uses its versions again, but has not yet reached the last one that the reflector saw."""
        self.server.things, self.server.version = copy.deepcopy(self._backup)
        while self.server.version < self._watched_until - 1:
            self._change()

    def _restore_and_bump(self) -> None:
        """As with `etcdutl snapshot restore --bump-revision`, old objects come back in a list with a new version."""
        self.server.things = copy.deepcopy(self._backup[0])
        self.server.version += 10

    def _fail(self) -> None:
        self.server.fails_at_page = self._random.randrange(2)
        self.reflector.step(Stop(self.server))
        self.server.fails_at_page = None

    def _redecode(self) -> None:
        mark = self._random.random()
        self.reflector.kind = replace(self.reflector.kind, decode=lambda raw: (size_of(raw), mark))


def test_after_any_changes_a_list_gives_what_a_new_reflector_has(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level("ERROR")
    for seed in range(60):
        history = RandomHistory(seed)
        for _ in range(20):
            history.play_round()

            history.reflector.step(Stop(history.server))

            fresh = listed(history.server, history.reflector.kind)
            assert history.reflector.values() == fresh.values(), f"seed {seed}"
            assert history.reflector.skipped == fresh.skipped, f"seed {seed}"
            if seed % 2:  # a reflector works in another way once it has given a snapshot
                assert dict(history.reflector.snapshot()) == fresh.values(), f"seed {seed}"


def test_first_list_does_not_pause() -> None:
    server = server_with(10, seconds_per_page=1.0)
    stop = Stop(server)

    reflector_of(server).step(stop)

    assert stop.paused_for == 0


def test_later_list_pauses_for_as_long_as_its_pages_take() -> None:
    server = server_with(10, seconds_per_page=1.0)
    reflector = listed(server)
    stop = Stop(server)

    reflector.step(stop)

    assert stop.paused_for == 5


@pytest.mark.parametrize(("silent_for", "paused_for"), [(0, 14), (30, 0)])
def test_pauses_end_long_before_the_cache_is_stale(silent_for: float, paused_for: float) -> None:
    server = server_with(200, seconds_per_page=1.0)
    reflector = listed(server)
    server.clock.advance(silent_for)
    stop = Stop(server)

    reflector.step(stop)

    assert stop.paused_for == paused_for
