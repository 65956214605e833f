"""A large request, whose names stay bytes, gets the answer of the same names as strings."""

import numpy as np
import orjson
import pytest
from hypothesis import given
from hypothesis import strategies as st

from extender.http import codec
from extender.http.app import VERBS, VerbCall
from extender.http.packed_calls import filter_packed, score_packed
from extender.http.packed_names import BETWEEN, IndexedNames
from extender.metrics import RequestMetrics
from policies.placement.filter import decide_filter
from policies.placement.prioritize import decide_prioritize
from tests.extender.fakes import make_judge
from tests.extender.http.packed_requests import QUIET, packed, table_of
from tests.policies.placement.cases import fleets, make_standing, make_view, requests
from tests.policies.placement.planned import BIG, NODES, TIGHT
from tests.policies.plans.making import look_at, pending
from tests.raw import raw_pod

MANY = [f"ip-10-0-{at // 250}-{at % 250}.region.compute.invalid" for at in range(1500)]


def body(names, **more):
    return orjson.dumps({"Pod": raw_pod(namespace="shop", node=None), "Nodes": None, "NodeNames": names, **more})


@given(fleet=fleets(), asked=requests(), steered=requests(), kept=requests(), data=st.data())
def test_the_filter_refuses_and_claims_the_same(fleet, asked, steered, kept, data):
    quiet = data.draw(st.sampled_from([1, 8, 30]))
    names = data.draw(st.permutations([*asked, *(one.node for one in QUIET[:quiet])]))
    pod = pending("new", "api", cpu=400, nominated_node=data.draw(st.sampled_from([None, "n1", "n5"])))
    plan = data.draw(st.sampled_from([None, look_at(pod, TIGHT, nodes=NODES)]))
    share = data.draw(st.sampled_from(["10%", "50%", "100%"]))
    view = make_view(
        *fleet, *QUIET, steered=dict.fromkeys(steered[:3], 1.0), kept_room=kept[:3], plan=plan, max_refused_nodes=share
    )

    found = filter_packed(pod, packed(names), view, table_of([*fleet, *QUIET], view))

    expected = decide_filter(pod, names, view)
    assert found is not None or quiet < 30 or share == "10%"
    if found is not None:
        decision, part = found
        assert [*decision.passed] == expected.passed
        assert {why: sorted(some) for why, some in decision.refused.items()} == {
            why: sorted(some) for why, some in expected.refused.items()
        }
        assert plan is None or plan.claim(part.passed, now=0) == plan.claim(expected.passed, now=0)


@pytest.mark.parametrize(("pod", "held"), [(pending("web", requests=BIG), False), (pending("api", "api"), True)])
def test_a_planned_or_held_pod_has_every_name_looked_at(pod, held):
    view = make_view(*QUIET, plan=look_at(pod, TIGHT, nodes=NODES, held=held))

    assert filter_packed(pod, packed(one.node for one in QUIET), view, table_of(QUIET, view)) is None


@given(fleet=fleets(), names=requests(min_size=1))
def test_the_scores_are_the_same(fleet, names):
    view = make_view(*fleet, QUIET[0])

    scores = score_packed(packed(names), table_of([*fleet, QUIET[0]], view), view.ratings)

    assert scores.tolist() == decide_prioritize(pending("new"), names, view)


@pytest.mark.parametrize("verb", ["filter", "prioritize"])
@pytest.mark.parametrize("known", [0, 1400], ids=["no signals", "some new nodes"])
def test_a_large_call_gets_the_same_reply(verb, known):
    judge = make_judge(*(make_standing(name, at % 10 / 10) for at, name in enumerate(MANY[:known])))
    quick, plain = body(MANY[::-1]), body(MANY[::-1], Other=None)

    replies = [orjson.loads(VERBS[verb].answer(VerbCall(one, judge, RequestMetrics()))) for one in (quick, plain)]

    assert [type(codec.read_nodes_request(one).names) for one in (quick, plain)] == [IndexedNames, dict]
    assert replies[0] == replies[1]


@pytest.mark.parametrize("odd", [MANY[0], 'a"b', "a,b", '","', "a\\", "Ä", "a" * 256, 7, None, ["a"]])
def test_names_that_no_node_has_or_that_repeat_are_read_as_strings(odd):
    request = codec.read_nodes_request(body([*MANY, odd, "last"]))

    assert [*request.names] == [*dict.fromkeys([*MANY, *[odd] * isinstance(odd, str), "last"])]
    assert not isinstance(request.names, IndexedNames)


@pytest.mark.parametrize("text", [b'a"b,"c', b'a",b"c', b'a"","b', b'a",","b', b'a",","b"c', b"a\nb", b"\xff"])
def test_what_is_no_json_is_not_packed(text):
    assert IndexedNames.read(text) is None


@given(st.lists(st.sampled_from([BETWEEN, BETWEEN, b'"', b",", b"\\", b" ", b"\0", b"a", b"B"]), max_size=8))
def test_packed_names_are_those_that_a_parser_reads(parts):
    text = b"".join(parts)

    names = IndexedNames.read(text)

    if names is not None:
        assert [*names] == names.at(np.arange(len(names))) == orjson.loads(b'["%b"]' % text)
