"""What a rule is given."""

import pytest

from policies.rules.registry import RuleInput
from tests.builders import make_cluster
from tests.policies.situations import make_policy


def test_rule_that_reads_missing_signals_is_told_what_to_declare():
    given = RuleInput(make_cluster(), make_policy(), None)

    with pytest.raises(LookupError, match="needs_signals"):
        _ = given.signals
