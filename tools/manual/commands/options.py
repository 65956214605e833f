"""The tables of options, and the options that stand on the page only once."""

from collections.abc import Callable, Iterable
from typing import Any, Final

import click

from bayplan import options
from manual.markdown import format_alternatives, table


def visible_options(command: click.Command) -> list[click.Option]:
    """Return the options that a command's help shows."""
    return [option for option in command.params if isinstance(option, click.Option) and not option.hidden]


def _added_by(*decorators: Callable[[Any], Any]) -> list[click.Option]:
    def run() -> None:
        """Carry the options."""

    decorated = run
    for decorator in reversed(decorators):
        decorated = decorator(decorated)
    return visible_options(click.command()(decorated))


SHARED_OPTIONS: Final = _added_by(
    options.kubeconfig_option,
    options.namespace_option,
    options.policy_option,
    options.output_option,
    options.html_option,
    options.whole_option,
)
SERVICE_OPTIONS: Final = _added_by(options.common_options)


def options_table(listed: Iterable[click.Option]) -> str:
    """Return the table of some options."""
    return table(("option", "meaning"), map(option_row, listed))


def option_row(option: click.Option) -> tuple[str, str]:
    """Return an option's spellings, and its help with its default and its environment variables."""
    context = click.Context(click.Command(None), show_default=True)
    spellings = ", ".join([*sorted(option.opts, key=len), *option.secondary_opts])
    value = "" if option.is_flag else f" {option.make_metavar(context)}"
    extra = option.get_help_extra(context)
    sentences = [option.help or ""]
    if isinstance(option.type, click.Choice) and not option.metavar:
        choices = option.make_metavar(context).strip("[]").split("|")
        sentences.append(f"Takes {format_alternatives([f'`{choice}`' for choice in choices])}.")
        value = ""
    if option.required:
        sentences.append("Required.")
    if "default" in extra and "Default" not in sentences[0]:
        sentences.append(f"Default: `{extra['default']}`.")
    if variables := extra.get("envvars"):
        sentences.append(f"Variable: {' or '.join(f'`{name}`' for name in variables)}.")
    return f"`{spellings}{value.replace('INTEGER RANGE', 'NUMBER')}`", " ".join(sentences)
