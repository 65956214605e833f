"""The page for application teams lists all that they can set."""

import re
from pathlib import Path

from policies.values import pods
from policies.values.drains import HOLD
from policies.values.enrolment import ENROLL
from policies.values.steering import ROLLS_BACK, STEERED_TO

PAGE = Path(__file__).parents[2] / "docs/setup/application-teams.md"
SET_BY_OTHERS = {
    *pods.HANDOVER_MARKS,
    pods.REVISION,
    pods.SCALE_DOWN_DISABLED,
    pods.INDEX_FAILURES,
    STEERED_TO,
    ROLLS_BACK,
}


def test_every_annotation_that_decisions_read_is_listed():
    listed = set(re.findall(r"`([-a-z.]+/[-a-z]+)[`:]", PAGE.read_text().partition("## What you can set")[2]))

    assert listed == pods.RELEVANT_ANNOTATIONS - SET_BY_OTHERS | {ENROLL, HOLD}
