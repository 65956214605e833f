"""Reads the shipped alerts, and the comment above each that says what to do."""

import re
from typing import Final

import yaml

from manual import comments
from manual.descriptions import ADVICE, Description
from manual.manifests import FILES

_ALWAYS: Final = "Run `bayplan doctor`."  # the page says that once for all alerts


def described_alerts() -> list[Description]:
    """Return the alerts in the file's order. One without advice is an error."""
    text = (FILES / "monitoring/prometheus-rule.yaml").read_text(encoding="utf-8")
    lines = [line.strip() for line in text.splitlines()]
    (group,) = yaml.safe_load(text)["spec"]["groups"]
    alerts = []
    for rule in group["rules"]:
        name = rule["alert"]
        comment = comments.above(text, lines.index(f"- alert: {name}"))
        if not comment.startswith(ADVICE):
            raise ValueError(f"the alert {name} needs a comment that begins {ADVICE!r}")
        summary = re.sub(r"bayplan_\w+", r"`\g<0>`", rule["annotations"]["summary"])
        alerts.append(Description(name, f"{summary}.", comment.removeprefix(ADVICE).removeprefix(_ALWAYS).strip()))
    return alerts
