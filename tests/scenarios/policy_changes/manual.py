"""Collects the changes of policy that the manual describes, and puts them together into policies.

Every snippet of a policy in README.md and the manual's pages is taken as it stands there, so a new one is tested too.
"""

import random
import re
import textwrap
from functools import cache
from pathlib import Path

import yaml

from bayplan.policy.command import preset_names
from policies.model.document import PolicyErrors
from policies.model.loading import load
from policies.model.policy import Policy
from simulator.kube.objects import merged

INSTALLED = {"preset": "recommended-v2", "enforce": ["shop"]}  # after the README's three commands

_ROOT = Path(__file__).parents[3]
_PAGES = ("README.md", "docs/*.md", "docs/tasks/*.md", "docs/setup/*.md", "docs/operate/*.md", "docs/reference/*.md")
_POLICY_KEYS = {"preset", *(field.alias for field in Policy.model_fields.values())}
_CHART_VALUES = yaml.safe_load((_ROOT / "deploy/chart/values.yaml").read_text())
_CODE_BLOCK = re.compile(r"```(\w*)\n(.*?)```", re.DOTALL)
_INDENTED = re.compile(r"\n\n((?: {4,}.*\n)+)")
_INLINE = re.compile(r"`([a-zA-Z][\w.]*: [^`\n]+)`")
_HELM_SET = re.compile(r"--set '?((?:policy\.|enforce|drains\.)[\w.]*)=([^\s'`]+)")

# The manual describes these in words, or with values that the simulated cluster lacks.
_IN_WORDS = """
- signals: {step: 30s}
- signals: {calmStep: 0}
- signals: {pinned: [staleAfter, descheduleAfter]}
- signals: {prometheus: {selector: 'cluster="production"'}}
- objectives: {latency: {shop/search: sensitive}}
- {enforce: [blog], scope: {namespaces: {exclude: {add: [shop]}}}}
- rules: {expectedOverload: off}
- rules: {objectives: off}
- plan: {keepRoom: [{requests: {cpu: 6}}]}
- plan: {consolidation: {mode: enforce, pack: true}}
- steering: {by: webhook, gates: true}
"""


@cache
def described_changes():
    """Return each change once, as a patch to a policy."""
    changes = [*yaml.safe_load(_IN_WORDS), *({"preset": name} for name in preset_names())]
    for pattern in _PAGES:
        for page in sorted(_ROOT.glob(pattern)):
            changes += filter(None, map(as_change, _snippets(page.read_text())))
    by_text = {yaml.safe_dump(change): change for change in changes if merged(INSTALLED, change) != INSTALLED}
    # A solver of one's own is a program that does not exist here.
    return [change for _, change in sorted(by_text.items()) if "command" not in change.get("plan", {})]


def _snippets(page):
    yield from (text for language, text in _CODE_BLOCK.findall(page) if language == "yaml")
    prose = _CODE_BLOCK.sub("", page)
    yield from map(textwrap.dedent, _INDENTED.findall(prose))
    yield from _INLINE.findall(prose)
    for key, value in _HELM_SET.findall(prose):
        if "NAMESPACE" not in value:
            listed = re.fullmatch(r"\{(.*)\}", value)
            yield f"{key}: {re.findall('[^,]+', listed[1]) if listed else value}"


def as_change(snippet):
    """Return a snippet as a patch, or None if it is no part of a policy. `a.b: 1` stands for `a: {b: 1}`."""
    try:
        written = yaml.safe_load(snippet)
    except yaml.YAMLError:
        return None
    if not isinstance(written, dict):
        return None
    change = {}
    for path, value in written.items():
        nested = value
        for key in reversed(str(path).split(".")):
            nested = {key: nested}
        if not _is_only_for_the_chart(nested):
            change = merged(change, nested.get("policy", nested))  # the chart's value `policy` holds a patch
    if not isinstance(change, dict) or not change.keys() <= _POLICY_KEYS or change.get("kind", "Policy") != "Policy":
        return None
    return {key: value for key, value in change.items() if key not in {"apiVersion", "kind"}}


def _is_only_for_the_chart(values):
    """Return whether this sets a value such as `drains.allowFrom`, whose section the policy has too."""
    for section in ("drains", "steering"):
        in_policy = {field.alias for field in Policy.model_fields[section].annotation.model_fields.values()}
        only_in_chart = _CHART_VALUES[section].keys() - in_policy
        if isinstance(values.get(section), dict) and only_in_chart & values[section].keys():
            return True
    return False


def why_invalid(policy):
    """Return the errors of a policy, or None."""
    try:
        load(yaml.safe_dump(policy), file="policy.yaml")
    except PolicyErrors as errors:
        return str(errors)
    return None


@cache
def mixed_policies(count, *, seed):
    """Return `count` policies that have every described change between them."""
    changes = [*described_changes()]
    random.Random(seed).shuffle(changes)
    # Presets decide what else is valid, so they come first. Some changes need another, so they come last.
    changes.sort(key=lambda change: ("preset" not in change, why_invalid(merged(INSTALLED, change)) is not None))
    patches = [{} for _ in range(count)]
    for number, change in enumerate(changes):
        in_turn = [(number + offset) % count for offset in range(count)]
        chosen = next((index for index in in_turn if _can_join(patches[index], change)), None)
        assert chosen is not None, f"no policy can take {change}: {why_invalid(merged(INSTALLED, change))}"
        patches[chosen] = merged(patches[chosen], change)
    return [merged(INSTALLED, patch) for patch in patches]


def _can_join(patch, change):
    joined = merged(patch, change)
    overwrites = merged(joined, patch) != joined
    return not overwrites and why_invalid(merged(INSTALLED, joined)) is None
