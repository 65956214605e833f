"""What a rule is given."""

import pytest

from policies.eviction.context import preview_context
from policies.rules.registry import RuleInput
from tests.builders import make_cluster
from tests.policies.situations import make_policy


def test_rule_that_reads_missing_signals_is_told_what_to_declare():
    context = preview_context(make_cluster(), make_policy(), observing=True)
    given = RuleInput(context.cluster, context.policy, None, context)

    with pytest.raises(LookupError, match="needs_signals"):
        _ = given.signals
