"""A reader who pastes a block of the guide into an installed policy gets no warning from `policy check`."""

import re
from pathlib import Path

import pytest
import yaml

from policies.model.loading import load
from simulator.kube.objects import merged
from tests.scenarios.policy_changes.manual import INSTALLED, as_change

ROOT = Path(__file__).parents[2]
PATTERNS = ("README.md", "docs/*.md", "docs/tasks/*.md", "docs/setup/*.md", "docs/operate/*.md")
PAGES = sorted(page for pattern in PATTERNS for page in ROOT.glob(pattern))

FROM_THE_CHART = INSTALLED | {"scope": {"schedulerNames": ["default-scheduler"]}}
WEBHOOK = {"steering": {"by": "webhook"}}
DRY_RUN = "so plans are only shown"  # the purpose of the block that causes this warning


def warnings_of(policy):
    loaded = load(yaml.safe_dump(policy), file="policy.yaml")
    messages = (warning.message for warning in loaded.warnings)
    return [message for message in messages if DRY_RUN not in message]


def policies_of(page):
    """Yield the policy after each block. The edits of values.yaml on a page build on each other."""
    installed = FROM_THE_CHART
    for block in re.findall(r"(?s)```yaml\n(.*?)```", page.read_text()):
        written = yaml.safe_load(block)
        change = as_change(block) or written.get("policy", {})
        if "\nkind: Policy\n" in block:
            yield written
        elif block.startswith("# values.yaml"):
            installed = merged(installed, change)
            yield installed
        elif change:
            yield merged(installed | WEBHOOK if "steering" in change else installed, change)


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_no_block_causes_a_warning(page):
    found = [warning for policy in policies_of(page) for warning in warnings_of(policy)]

    assert found == []
