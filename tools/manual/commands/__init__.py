"""Renders docs/reference/commands.md from the help of the commands."""

import inspect
from collections.abc import Iterator
from pathlib import Path
from typing import Final

import click

from bayplan.cli import _TASKS, main
from bayplan.exits import Exit
from manual.commands.exit_codes import MEANINGS
from manual.commands.options import SERVICE_OPTIONS, SHARED_OPTIONS, option_row, options_table, visible_options
from manual.heading import heading
from manual.markdown import page, table

_FOLDER: Final = Path(__file__).parent
_UNWRAPPED: Final = "\b\n"  # click's mark for a paragraph whose lines stay as they are


def render() -> str:
    """Return the page."""
    blocks = [
        heading("Commands", "the help of the commands and tools/manual/commands"),
        (_FOLDER / "introduction.md").read_text(encoding="utf-8"),
        "## Shared options and environment variables",
        "Each command says which of these it takes. An option overrides its environment variable.",
        options_table(SHARED_OPTIONS),
    ]
    commands = dict(leaf_commands())
    for task, names in _TASKS.items():
        blocks.append(f"## {task}")
        if "descheduler" in names:
            blocks += ["### Options of every service: log level, log format, policy", options_table(SERVICE_OPTIONS)]
        for path in commands:
            if path.split()[1] in names:
                blocks += _section(path, commands)
    blocks += ["## Exit codes", table(("code", "meaning"), ((str(code.value), MEANINGS[code]) for code in Exit))]
    return page(blocks)


def leaf_commands(command: click.Command = main, path: str = "bayplan") -> Iterator[tuple[str, click.Command]]:
    """Yield every command that is no group, with the words that run it."""
    if not isinstance(command, click.Group):
        yield path, command
        return
    context = click.Context(command)
    for name in command.list_commands(context):
        if subcommand := command.get_command(context, name):
            yield from leaf_commands(subcommand, f"{path} {name}")


def _section(path: str, commands: dict[str, click.Command]) -> Iterator[str]:
    command = commands[path]
    summary, *details = inspect.cleandoc(command.help or "").split("\n\n")
    arguments = [piece for piece in command.collect_usage_pieces(click.Context(command)) if piece != "[OPTIONS]"]
    yield f"### {path}"
    yield summary
    if arguments:
        yield f"Usage: `{path} {' '.join(arguments)}`"
    yield from map(_paragraph, details)

    first_alike = next(other for other in commands if commands[other].params is command.params)
    if first_alike == path:
        yield from _options(command)
    else:
        yield f"It takes the options of `{first_alike}`."


def _paragraph(text: str) -> str:
    if text.startswith(_UNWRAPPED):
        return f"```text\n{text.removeprefix(_UNWRAPPED)}\n```"
    return " ".join(text.split())


def _options(command: click.Command) -> Iterator[str]:
    """Yield the table of a command's own options, and the names of the shared ones that it takes."""
    options = {option_row(option): option for option in visible_options(command)}
    is_service = all(option_row(option) in options for option in SERVICE_OPTIONS)
    shared = {option_row(option) for option in (SERVICE_OPTIONS if is_service else SHARED_OPTIONS)}
    if own := [option for row, option in options.items() if row not in shared]:
        yield options_table(own)
    names = ", ".join(f"`{option.opts[0]}`" for row, option in options.items() if row in shared)
    if names and not is_service:
        yield f"Shared options: {names}."
