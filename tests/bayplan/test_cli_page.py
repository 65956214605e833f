"""docs/reference/cli.md: knows every command, exit code and variable."""

import click
import pytest

from bayplan.cli import COMMANDS, main
from bayplan.exits import Exit
from bayplan.options import common_options
from bayplan.policy.command import policy
from tests.bayplan.cli_page import PAGE, SHARED_OPTIONS, undocumented


@click.command()
@common_options
def bare() -> None:
    """Carry the shared options."""


@pytest.mark.parametrize("name", [*COMMANDS, *(f"policy {name}" for name in policy.commands)])
def test_every_command_stands_on_the_page(name: str) -> None:
    assert f"`bayplan {name} " in PAGE or f"`bayplan {name}`" in PAGE


@pytest.mark.parametrize("code", Exit)
def test_every_exit_code_stands_on_the_page(code: Exit) -> None:
    assert f"\n| {code.value} | " in PAGE


def test_every_shared_option_stands_on_the_page_with_variables_and_default() -> None:
    assert undocumented(bare.params, PAGE) == []


@pytest.mark.parametrize(("name", "verb"), [("extender", "run"), ("descheduler", "run"), ("webhook", "serve")])
def test_every_option_of_a_service_stands_in_its_own_table_or_the_shared_one(name: str, verb: str) -> None:
    service = main.get_command(click.Context(main), name)
    shared = PAGE.partition("### ")[0]
    own = PAGE.partition(f"### `bayplan {name} {verb}`")[2].partition("\n##")[0]

    assert isinstance(service, click.Group)
    assert undocumented(service.commands[verb].params, shared + own) == []


@pytest.mark.parametrize("name", ["plan solve", "snapshot save", "policy check"])
def test_every_option_of_a_command_stands_in_its_own_table(name: str) -> None:
    group, _, command = name.partition(" ")
    found = main.get_command(click.Context(main), group)
    own = PAGE.partition(f"### `bayplan {name}`")[2].partition("\n##")[0]

    assert isinstance(found, click.Group)
    chosen = found.get_command(click.Context(found), command)
    assert chosen is not None
    assert set(undocumented(chosen.params, own)) <= SHARED_OPTIONS


def test_an_option_without_a_row_is_found() -> None:
    assert undocumented(bare.params, PAGE.replace("BAYPLAN_LOG_LEVEL", "")) == ["--log-level"]
