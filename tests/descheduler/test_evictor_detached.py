"""The last checks before a surge evicts its detached pod."""

import pytest

from descheduler.evictor import AnswerKind, ApiEvictor, last_check_for
from policies.values.evictions import Refusal
from policies.values.surges import DETACHED
from tests.builders import NOW
from tests.descheduler.builders import NEW, OLD
from tests.raw import raw_pod


@pytest.fixture
def evict(server):
    """Return the answer's kind and the number of evictions. `old` and `new` are what has changed about the pods."""

    def run(*, old=(), new=(), replacement=NEW, **checks):
        server.put(raw_pod(**{"labels": {DETACHED: "abc"}} | dict(old)), raw_pod(**{"name": "new"} | dict(new)))
        answer = ApiEvictor(server, **{"barred": lambda: None} | checks).evict_detached(OLD, replacement=replacement)
        return answer.kind, len(server.calls.of("create", "pods/eviction"))

    return run


@pytest.mark.parametrize("replacement", [NEW, None])
def test_unchanged_pod_is_evicted(evict, replacement):
    assert evict(replacement=replacement) == (AnswerKind.ACCEPTED, 1)


@pytest.mark.parametrize("change", ["leads", "stopping", "outdated"])
def test_process_is_checked_after_both_pods_were_read(server, evict, change):
    def changed(name):
        return name == change and len(server.calls.of("get", "pods")) == 2

    barred = last_check_for(
        leads=lambda: not changed("leads"), stopping=lambda: changed("stopping"), outdated=lambda: changed("outdated")
    )

    assert evict(barred=barred) == (AnswerKind.NOT_CALLED, 0)


def test_pause_keeps_the_pod(evict):
    assert evict(halted=lambda _: Refusal("paused", "by ops")) == (AnswerKind.NOT_CALLED, 0)


@pytest.mark.parametrize(
    "new", [{"name": "other"}, {"uid": "other"}, {"ready": False}, {"terminating": True}, {"ready_since": NOW}], ids=str
)
def test_replacement_must_have_stayed_ready(evict, new):
    assert evict(new=new) == (AnswerKind.BARRED, 0)


@pytest.mark.parametrize(
    ("old", "kind"),
    [
        ({"name": "other"}, AnswerKind.GONE),
        ({"uid": "other"}, AnswerKind.REPLACED),
        ({"labels": {}}, AnswerKind.VETOED),
        ({"annotations": {"bayplan.dev/no-evict": "true"}}, AnswerKind.VETOED),
    ],
)
def test_changed_pod_is_not_evicted(evict, old, kind):
    assert evict(old=old) == (kind, 0)
