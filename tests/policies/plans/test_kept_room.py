"""Where room is kept, and for whom it is closed."""

import pytest

from policies.eviction.kept_room import RoomIndex
from policies.model.plan import KeepRoom
from tests.builders import make_node, make_pod

LARGE = KeepRoom(requests={"cpu": "4"})


@pytest.mark.parametrize(("placeholder_room", "closed"), [(True, []), (False, ["n1"])])
def test_placeholder_may_use_kept_room_unless_the_setting_is_off(placeholder_room, closed):
    kept = RoomIndex([LARGE], [make_node()], [], placeholder_room=placeholder_room).kept()

    assert kept.closed_to(make_pod(node=None)) == ["n1"]
    assert kept.closed_to(make_pod(node=None, priority=-10, pauses=True)) == closed


def test_room_follows_a_node_that_is_added_and_changed():
    index = RoomIndex([LARGE], [], [])

    index.set_node("n1", make_node())
    assert index.kept().places == (("n1",),)

    index.set_node("n1", make_node(cordoned=True))
    assert index.kept().places == ((),)
