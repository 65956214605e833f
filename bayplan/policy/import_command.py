"""The `bayplan policy import` command: the policy goes to standard output, and the report to standard error."""

from pathlib import Path
from typing import Final

import click
import yaml

from bayplan.exits import Exit
from bayplan.helm import VALUES_FILE, helm_command
from bayplan.importing.finding import FoundPolicy, find_policies
from bayplan.importing.settings import CannotImportError, Outcome, Raw
from bayplan.importing.translation import Translation, translate
from bayplan.terminal import echo, echo_document
from policies.model.document import PolicyErrors
from policies.model.loading import load, yaml_text
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from sources.input_files import LARGEST_SETTINGS, InputError, read_input
from sources.text_files import decode_text

_HEAD: Final = "# Imported from kubernetes-sigs/descheduler. It evicts nothing until `enforce` lists a namespace.\n"
_ABOVE_QUERIES: Final = f"# How load is measured. The queries are those of the preset {DEFAULT_PRESET}.\n"
_QUERY_WIDTH: Final = 100
# In this layout `assess` writes no source of load, which would contradict the imported policy's.
_WRITE_VALUES: Final = f"bayplan assess --layout descheduler --write-values {VALUES_FILE} --registry REGISTRY"
_ADD_TO_VALUES: Final = f"(echo 'policyText: |'; sed 's/^/  /' FILE) >> {VALUES_FILE}"
_FOR_CONSOLIDATION: Final = (
    f"Write the chart's values: {_WRITE_VALUES}",
    f"Add the policy to the chart's values: {_ADD_TO_VALUES}",
    "Consolidation must choose the new pods' nodes, so use the layout webhook, control-plane-host or service.",
    "In the layout webhook, it also needs eviction.surge.enabled and eviction.onlySafeMoves in the policy.",
    "To empty nodes, set plan.consolidation.mode: enforce in the policy.",
    "In the values, set consolidation.enabled: true, and list namespaces under `enforce`.",
)
_WIDEST: Final = max(map(len, Outcome))


def import_policy(file: Path, *, interval: float | None, pick: int | None) -> None:
    """Print the translation of the policy in a file, and the report."""
    try:
        found = _picked(find_policies(_read(file)), pick)
        translation = translate(found, interval=interval)
        result = _as_text(translation.policy)
        policy = _validated(result)
    except (CannotImportError, InputError) as error:
        echo(f"{file}: {error}", err=True)
        raise click.exceptions.Exit(Exit.BAD_POLICY) from None
    echo_document(result)
    echo(*_report(found, translation, policy), err=True)


def _read(file: Path) -> str:
    """Return the text of a file. Valid settings are ASCII, so a comment in an old code page does no harm."""
    content = read_input(Path("/dev/stdin") if str(file) == "-" else file, limit=LARGEST_SETTINGS)
    return decode_text(content, errors="replace")


def _picked(found: list[FoundPolicy], pick: int | None) -> FoundPolicy:
    if (pick is None and len(found) > 1) or (pick or 1) > len(found):
        listed = "; ".join(f"{number} is {candidate.origin}" for number, candidate in enumerate(found, start=1))
        raise CannotImportError(f"choose one of the file's policies with --pick NUMBER: {listed}")
    return found[(pick or 1) - 1]


def _as_text(policy: Raw) -> str:
    """Write a policy compactly. Queries are long, so they come last, and each starts a line."""
    signals = policy["signals"]
    if signals["source"] != "prometheus":
        return _HEAD + yaml_text(policy)
    settings = yaml_text({key: value for key, value in policy.items() if key != "signals"})
    queries = yaml.safe_dump({"signals": signals}, sort_keys=False, width=_QUERY_WIDTH)
    return _HEAD + settings + _ABOVE_QUERIES + queries


def _validated(text: str) -> Policy:
    try:
        return load(text, file="").policy
    except PolicyErrors as errors:
        first = errors.problems[0]
        raise CannotImportError(f"a value is invalid: as {first.path}, {first.message}") from None


def _report(found: FoundPolicy, translation: Translation, policy: Policy) -> list[str]:
    lines = [f"Read {found.origin}.", *(f"warning: {caveat}" for caveat in found.caveats), ""]
    notes = sorted(translation.notes, key=lambda note: [*Outcome].index(note.outcome))
    lines += [*(f"{note.outcome:<{_WIDEST}}  {note.setting}: {note.text}" for note in notes), ""]
    if policy.plan.consolidation.enabled:
        return [*lines, *_FOR_CONSOLIDATION]
    if not policy.rules:
        return [*lines, "warning: no plugin became a rule, so this policy does nothing"]
    flags = f"-f {VALUES_FILE}"
    steering = [f"  # in {VALUES_FILE}, set layout: webhook, because the rule buoyancy must steer the new pods"]
    return [
        *lines,
        "Install it, and let it observe:",
        f"  {_WRITE_VALUES}",
        *(steering if policy.needs_extender else ()),
        f"  {_ADD_TO_VALUES}",
        f"  {helm_command('install', flags)}",
        f"To let it act, list namespaces under `enforce` in {VALUES_FILE}. Then run:",
        f"  {helm_command('upgrade', flags)}",
    ]
