"""The `bayplan policy import` command: the policy goes to standard output, and the report to standard error."""

from pathlib import Path
from typing import Final

import click

from bayplan.exits import Exit
from bayplan.helm import VALUES_FILE, helm_command
from bayplan.importing.finding import FoundPolicy, find_policies
from bayplan.importing.settings import CannotImportError, Outcome
from bayplan.importing.translation import Translation, translate
from bayplan.terminal import echo, echo_document
from policies.model.document import PolicyErrors
from policies.model.loading import load, yaml_text
from policies.model.policy import Policy
from sources.input_files import LARGEST_SETTINGS, InputError, read_input

_HEAD: Final = "# Imported from kubernetes-sigs/descheduler. While it has `mode: observe`, Bayplan evicts nothing.\n"
# With --set-file, an upgrade that forgets the flag would replace the policy by the preset, while `enforce` stays.
_ADD_TO_VALUES: Final = f"(echo 'policyText: |'; sed 's/^/  /' FILE) >> {VALUES_FILE}"
_FOR_CONSOLIDATION: Final = (
    f"Add the policy to the chart's values: {_ADD_TO_VALUES}",
    "In those values, set descheduler.kind: Deployment and surge.enabled: true.",
    "Consolidation must choose the new pods' nodes, so set layout: control-plane-host, service or webhook.",
    "To empty nodes, set plan.consolidation.mode: enforce in the policy and consolidation.enabled: true in the values.",
)
_WIDEST: Final = max(map(len, Outcome))


def import_policy(file: Path, *, interval: float | None, pick: int | None) -> None:
    """Print the translation of the policy in a file, and the report."""
    try:
        found = _picked(find_policies(_read(file)), pick)
        translation = translate(found, interval=interval)
        result = _HEAD + yaml_text(translation.policy)
        policy = _validated(result)
    except (CannotImportError, InputError) as error:
        echo(f"{file}: {error}", err=True)
        raise click.exceptions.Exit(Exit.BAD_POLICY) from None
    echo_document(result)
    echo(*_report(found, translation, policy), err=True)


def _read(file: Path) -> str:
    """Return the text of a file. Valid settings are ASCII, so a comment in an old code page does no harm."""
    content = read_input(Path("/dev/stdin") if str(file) == "-" else file, limit=LARGEST_SETTINGS)
    return content.decode(errors="replace")


def _picked(found: list[FoundPolicy], pick: int | None) -> FoundPolicy:
    if (pick is None and len(found) > 1) or (pick or 1) > len(found):
        listed = "; ".join(f"{number} is {candidate.origin}" for number, candidate in enumerate(found, start=1))
        raise CannotImportError(f"choose one of the file's policies with --pick NUMBER: {listed}")
    return found[(pick or 1) - 1]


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
    lines += [
        "Install it, and let it observe:",
        f"  bayplan assess --layout descheduler --write-values {VALUES_FILE} --registry REGISTRY",
        f"  {_ADD_TO_VALUES}",
        f"  {helm_command('install', flags)}",
        f"To let it act, edit {VALUES_FILE}: list namespaces under `enforce`, and remove `mode: observe`. Then run:",
        f"  {helm_command('upgrade', flags)}",
    ]
    if policy.needs_extender:
        settings = "descheduler.kind=Deployment and surge.enabled=true"
        lines.append(f"The rule buoyancy needs more: a layout with the extender or the webhook, {settings}.")
    return lines
