"""The exit codes of `bayplan`, and the errors that end a command with them."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from enum import IntEnum
from pathlib import Path
from typing import Final

import click

from bayplan import interrupts
from bayplan.terminal import CLOSED_PIPE, echo
from policies.model.document import PolicyErrors, PolicyProblem


class Exit(IntEnum):
    """The exit codes of `bayplan`, documented in docs/reference/commands.md.

    An unexpected exception is a bug, and exits with a traceback and status 1.
    """

    OK = 0
    INTERNAL = 1
    USAGE = 2
    BAD_POLICY = 3
    NO_LEASE = 4
    UNREACHABLE = 5
    BAD_SNAPSHOT = 6
    NO_SIGNALS = 7
    BAD_SIGNALS = 8
    UNHEALTHY = 9
    UNCHECKED = 10
    INTERRUPTED = interrupts.INTERRUPTED
    OUTPUT_CLOSED = CLOSED_PIPE


class _ErrorLines(click.ClickException):
    def show(self, file: object = None) -> None:  # noqa: ARG002  # click's signature
        """Print the errors without click's prefix, so that editors can parse file and line."""
        echo(*self.format_message().split("\n"), err=True)


class BadPolicy(_ErrorLines):
    """An error for an invalid policy, printed with one problem per line."""

    exit_code = Exit.BAD_POLICY

    def __init__(self, problems: Sequence[PolicyProblem]) -> None:
        super().__init__("\n".join(str(problem) for problem in problems))


@contextmanager
def exit_on_bad_policy() -> Iterator[None]:
    """Turn `PolicyErrors` raised in the block into `BadPolicy`."""
    try:
        yield
    except PolicyErrors as errors:
        raise BadPolicy(errors.problems) from errors


@contextmanager
def exit_on_unwritable(file: Path) -> Iterator[None]:
    """Turn an `OSError` raised in the block into a usage error about the file."""
    try:
        yield
    except OSError as error:
        raise click.UsageError(f"{file} cannot be written: {error.strerror or error}") from error


class NoLease(click.ClickException):
    """A `--once` run did nothing because another process holds the leader Lease."""

    exit_code = Exit.NO_LEASE


class ClusterUnreachable(click.ClickException):
    """The Kubernetes API is unreachable or rejects the request."""

    exit_code = Exit.UNREACHABLE


class BadSnapshot(_ErrorLines):
    """An error for an invalid snapshot or solver problem file, printed with one problem per line."""

    exit_code = Exit.BAD_SNAPSHOT


class NotInstalled(click.ClickException):
    """The command needs an optional dependency that is not installed."""

    exit_code = Exit.USAGE


EXPIRED_HINT: Final = "the credentials were rejected and may have expired: log in again"
MANDATORY_KINDS: Final = ("nodes", "pods")  # any other unreadable kind only makes safety checks refuse


def require_listed(unreadable: Mapping[str, str]) -> None:
    """Raise `ClusterUnreachable` if a kind that every command needs could not be listed."""
    for kind in MANDATORY_KINDS:
        if kind in unreadable:
            raise ClusterUnreachable(f"the {kind} cannot be listed: {unreadable[kind]}")
