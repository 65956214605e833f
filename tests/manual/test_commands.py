"""docs/reference/commands.md has every command, option, variable and exit code. The help's examples are valid."""

import re
import shlex

import click
import pytest

from bayplan.cli import COMMANDS
from bayplan.exits import Exit
from manual import commands as commands_page

PAGE = commands_page.render()
LEAVES = dict(commands_page.leaf_commands())
EXAMPLES = "\n".join(command.epilog or "" for command in LEAVES.values())


def section(title):
    return re.search(rf"\n#+ {title}\n(.*?)(?=\n#|\Z)", PAGE, re.DOTALL)[1]


def rows_for(path):
    """Return the rows of options to which a command's section leads."""
    own = section(path)
    if alike := re.search(r"It takes the options of `(.*?)`", own):
        return rows_for(alike[1])
    rows = own.splitlines()
    named = re.findall(r"`(--[\w-]+)`", own.partition("Shared options:")[2])
    rows += [row for row in section("Shared options.*?").splitlines() if any(has_option(row, name) for name in named)]
    if path.split()[1] in {"descheduler", "extender", "webhook"}:
        rows += section("Options of every service.*?").splitlines()
    return rows


def has_option(row, name):
    return row.startswith("| `") and name in re.split(r"[`, ]", row.split(" | ")[0])


def test_every_command_has_a_section():
    assert {path.split()[1] for path in LEAVES} == set(COMMANDS)
    assert re.findall(r"^### (bayplan .*)", PAGE, re.MULTILINE) == list(LEAVES)
    assert {"bayplan plan solve", "bayplan webhook steer", "bayplan policy import"} <= set(LEAVES)


@pytest.mark.parametrize("path", LEAVES)
def test_every_option_has_one_row_with_its_help_variables_and_default(path):
    for option in LEAVES[path].params:
        if not isinstance(option, click.Option) or option.hidden:
            continue
        [row] = [row for row in rows_for(path) if has_option(row, option.opts[0])]
        variables = [option.envvar] if isinstance(option.envvar, str) else option.envvar or []

        assert all(has_option(row, name) for name in [*option.opts, *option.secondary_opts])
        assert option.help in row
        assert all(f"`{variable}`" in row for variable in variables)
        if type(option.default) in {str, int, float} and option.default:
            assert f"`{option.default}`" in row


@pytest.mark.parametrize("code", Exit)
def test_every_exit_code_has_a_row(code):
    assert f"\n| {code.value} | " in section("Exit codes")


@pytest.mark.parametrize("example", re.findall(r"\$ (bayplan [^>\n]*)", EXAMPLES))
def test_every_example_has_a_command_and_options_that_exist(example):
    path = next(path for path in LEAVES if f"{example} ".startswith(f"{path} "))
    command = LEAVES[path]

    parser = command.make_parser(click.Context(command))
    _, left_over, _ = parser.parse_args(shlex.split(example.removeprefix(path)))

    assert left_over == []
