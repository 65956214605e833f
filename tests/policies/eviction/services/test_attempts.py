"""Earlier moves for a service hold back later ones."""

import pytest

from policies.eviction.context import preview_context
from policies.eviction.services.attempts import check_attempts, service_keys
from policies.values.evictions import Candidate, Landing, as_evidence
from tests.builders import make_cluster, make_pod
from tests.descheduler.builders import make_policy
from tests.policies.situations import make_record


def moved(ago, slack_after, service="shop/db", **facts):
    evidence = as_evidence(for_services=service_keys(service), sufferers={"uid-db": 1}, slack=-1.0, **facts)
    after = {} if slack_after is None else {"slack": slack_after}
    return make_record(f"old-{ago}", ago=ago, landing=Landing.MOVED, evidence=evidence, after=after)


@pytest.mark.parametrize(
    ("records", "rail"),
    [
        pytest.param([moved(200, None)], "in-flight", id="not measured yet"),
        pytest.param([moved(200, -0.3)], None, id="faster"),
        pytest.param([moved(3000, -1.0)], "moved-in-vain", id="no faster"),
        pytest.param([moved(3000, -1.0, outstanding=0.1)], None, id="the first of a series"),
        pytest.param([moved(4000, -1.0)], None, id="an hour later"),
        pytest.param([moved(9000, -1.0), moved(4000, -1.0)], "moved-in-vain", id="the wait doubles"),
        pytest.param([moved(3000, -1.0), moved(900, 0.2)], None, id="cured since"),
        pytest.param([moved(900 + at, 0.2, f"shop/w{at}") for at in range(6)], "limits", id="six neighbours"),
        pytest.param([moved(900 + at, 0.2, "other/db") for at in range(6)], None, id="for another namespace"),
    ],
)
def test_a_neighbour_moves_unless_earlier_moves_speak_against_it(records, rail):
    context = preview_context(make_cluster([], []), make_policy(), observing=False, records=tuple(records))
    neighbour = Candidate(pod=make_pod("b"), node=records[0].node, rule="", reason="", evidence=moved(0, 0).evidence)

    refusal = check_attempts(neighbour, context, is_trial=False)

    assert (refusal and refusal.rail) == rail
