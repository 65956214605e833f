"""`bayplan policy`: check a policy, print a shipped preset or the schema. Only `check --live` needs a cluster."""

import json
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, NoReturn

import click
from rich.table import Column, Table
from rich.text import Text

from bayplan.exits import BadPolicy, Exit
from bayplan.options import (
    DEFAULT_NAMESPACE,
    POLICY_NAME,
    checked_prometheus_url,
    duration,
    env_option,
    examples,
    kubeconfig_option,
    namespace_option,
    output_option,
    policy_file,
)
from bayplan.policy_files import read_given_policy
from bayplan.powers import describe_lists, describe_powers, lists_of, powers_of
from bayplan.tables import console
from bayplan.terminal import echo, echo_document
from policies.model.differences import changed_settings
from policies.model.document import PolicyErrors, PolicyProblem
from policies.model.eviction import FIX_LIMIT, PRESET_LIMITS, Limit
from policies.model.fields import duration_text
from policies.model.loading import LoadedPolicy, dump, load, load_preset, policy_to_dict
from policies.model.policy import Policy, with_prometheus
from policies.model.presets import preset_names, preset_purpose, preset_text
from policies.model.removed import REMOVED_PRESETS, describe_removed_preset
from policies.model.schema import default_text, json_schema
from policies.plans.purposes.registry import PENDING_PODS, enabled_purposes
from policies.rules.registry import rules_for
from policies.values.formatting import format_share
from sources.policy_file import read_policy

_LONGEST_VALUE: Final = 60  # characters of a value in the table of differences


@click.group()
def policy() -> None:
    """Validate or import a policy, or print a preset or the schema."""


@policy.command(epilog=examples("bayplan policy check policy.yaml", "bayplan policy check --live"))
@click.argument("file", type=POLICY_NAME, required=False)
@click.option("--preset", "preset_name", help="Check a built-in preset instead of a file.")
@click.option("--effective", is_flag=True, help="Print the whole policy, with preset and defaults, as YAML.")
@click.option(
    "--live",
    is_flag=True,
    is_eager=True,
    help="Also run every query and check that it covers the cluster's nodes and pods.",
)
@click.option("--prometheus-url", metavar="URL", help="With --live, query this URL instead of signals.prometheus.url.")
@env_option(
    "--as-services",
    is_flag=True,
    help="Fail only if the services would not start: a query with a syntax error is then a warning.",
)
@kubeconfig_option
@namespace_option
@output_option
def check(  # noqa: PLR0913  # one for each option
    file: Path | None,
    preset_name: str | None,
    output: str,
    *,
    effective: bool = False,
    live: bool = False,
    as_services: bool = False,
    prometheus_url: str | None = None,
    kubeconfig: Path | None = None,
    namespace: str = DEFAULT_NAMESPACE,
) -> None:
    """Validate a policy, and show what it lets Bayplan do and how it differs from its preset.

    FILE may be the name of a preset. The command exits with 3 if the policy is invalid, and with 0 if it only has
    warnings.

    `--live` also works before Bayplan is installed. Without FILE, it checks the installed policy. It exits with 7 if no
    metric can be read, and with 8 if some are unusable.
    """
    installed = live and file is None and preset_name is None
    if prometheus_url is not None and not live:
        raise click.UsageError("--prometheus-url needs --live")
    if effective and live:
        raise click.UsageError("expected either --effective or --live")
    try:
        loaded, name = (
            _installed(kubeconfig, namespace) if installed else _given(file, preset_name, as_services=as_services)
        )
    except PolicyErrors as errors:
        _refuse(errors, output)
    if loaded.broken and not as_services:
        _refuse(PolicyErrors(loaded.broken), output)
    loaded = replace(loaded, warnings=(*loaded.broken, *loaded.warnings))
    probed = (
        loaded.policy
        if prometheus_url is None
        else with_prometheus(loaded.policy, url=checked_prometheus_url(prometheus_url))
    )
    fields = {"valid": True, "errors": [], "name": name} | _as_json(loaded)
    if output != "json" and effective:
        echo_document(dump(loaded.policy))
    elif output != "json":
        _print_tables(loaded, name)
    if live:
        from bayplan.policy import live_check  # noqa: PLC0415  # the clients are slow to import

        direct = prometheus_url is not None
        report = live_check.probe_cluster(probed, kubeconfig, direct=direct, namespace=namespace, installed=installed)
        if output == "json":
            _print_json(fields | {"live": live_check.as_json(report)})
        else:
            live_check.print_report(report)
        raise click.exceptions.Exit(live_check.exit_code(report))
    if output == "json":
        _print_json(fields)


def _given(file: Path | None, preset_name: str | None, *, as_services: bool) -> tuple[LoadedPolicy, str]:
    if (file is None) == (preset_name is None):
        raise click.UsageError("expected either FILE or --preset NAME, or --live for the installed policy")
    if file is None:
        _require_preset(str(preset_name))
        return load_preset(str(preset_name)), str(preset_name)
    # Helm's hook checks what stands below `policy:`. A value of the chart there is just an unknown key.
    read = read_policy if as_services else read_given_policy
    return read(policy_file(file)), str(file)


def _installed(kubeconfig: Path | None, namespace: str) -> tuple[LoadedPolicy, str]:
    from bayplan.cluster.access import cluster_connection  # noqa: PLC0415  # the Kubernetes client is slow to import
    from bayplan.cluster.policy_choice import NoInstalledPolicy, read_policy_map  # noqa: PLC0415

    try:
        with cluster_connection(kubeconfig) as api:
            config_map, where = read_policy_map(api, namespace)
    except NoInstalledPolicy as error:
        message = f"expected FILE, --preset NAME or a policy that is installed in {namespace}: {error.cause}"
        raise click.UsageError(message) from error
    return load(config_map["data"]["policy.yaml"], file=where), where


@policy.command("import", epilog=examples("bayplan policy import descheduler.yaml > policy.yaml"))
@click.argument("file", type=click.Path(exists=True, dir_okay=False, allow_dash=True, path_type=Path))
@click.option(
    "--interval",
    metavar="DURATION",
    callback=duration,
    help="How often the descheduler ran, to convert its limits to rate limits. Default: what FILE says, or 5m.",
)
@click.option("--pick", type=click.IntRange(1), metavar="NUMBER", help="Which policy to import, if FILE has several.")
def import_(file: Path, interval: float | None, pick: int | None) -> None:
    """Translate a policy of kubernetes-sigs/descheduler.

    FILE is a DeschedulerPolicy, a ConfigMap with one, or the values of that chart, also in a HelmRelease. `-` is
    standard input. The command prints a policy that only observes, and says on standard error what becomes of each
    setting.
    """
    from bayplan.policy.import_command import import_policy  # noqa: PLC0415  # the other commands do not need it

    import_policy(file, interval=interval, pick=pick)


@policy.command()
def schema() -> None:
    """Print the JSON schema of the policy."""
    _print_json(json_schema())


@policy.command(epilog=examples("bayplan policy preset --describe"))
@click.argument("name", required=False)
@click.option("--describe", is_flag=True, help="Say what each preset, or the preset NAME, is for.")
def preset(name: str | None, *, describe: bool = False) -> None:
    """Print the preset NAME, or list all presets."""
    if name is not None:
        _require_preset(name)
    if describe or (name is None and sys.stdout.isatty()):
        formatter = click.HelpFormatter()
        formatter.write_dl([(known, preset_purpose(known)) for known in preset_names() if name in {None, known}])
        echo(*formatter.getvalue().splitlines())
    elif name is None:
        echo(*preset_names())
    else:
        echo_document(preset_text(name))


def _require_preset(name: str) -> None:
    if name in REMOVED_PRESETS:
        raise click.UsageError(describe_removed_preset(name))
    if name not in preset_names():
        raise click.UsageError(f"unknown preset {name!r}; expected one of {', '.join(preset_names())}")


def _refuse(errors: PolicyErrors, output: str) -> NoReturn:
    if output == "json":
        _print_json({"valid": False, "errors": [_problem(problem) for problem in errors.problems], "warnings": []})
        raise click.exceptions.Exit(Exit.BAD_POLICY)
    raise BadPolicy(errors.problems)


def _problem(problem: PolicyProblem) -> dict[str, Any]:
    return {"file": problem.file, "line": problem.line, "path": problem.path, "message": problem.message}


def _as_json(loaded: LoadedPolicy) -> dict[str, Any]:
    warnings = [_problem(warning) for warning in loaded.warnings]
    fields: dict[str, Any] = {"hash": loaded.hash, "warnings": warnings, "policy": policy_to_dict(loaded.policy)}
    fields["mayAct"] = powers_of(loaded.policy)
    if loaded.preset is None:
        return fields
    differences = [{"path": path, "preset": old, "value": new} for path, (old, new) in _differences(loaded).items()]
    return fields | {"preset": loaded.preset, "differences": differences}


def _differences(loaded: LoadedPolicy) -> dict[str, tuple[object, object]]:
    return changed_settings(load_preset(str(loaded.preset)).policy, loaded.policy)


def _print_json(value: dict[str, Any]) -> None:
    echo_document(json.dumps(value, indent=2, ensure_ascii=False))


def _print_tables(loaded: LoadedPolicy, name: str) -> None:
    wide = console()
    wide.print(f"{name} is valid, hash {loaded.hash}", markup=False)
    wide.print(_overview(loaded.policy))
    echo(*describe_powers(powers_of(loaded.policy)))
    if loaded.preset is not None:
        wide.print(_differences_table(loaded))
    if loaded.warnings:
        wide.print(_warnings(loaded.warnings))


def _differences_table(loaded: LoadedPolicy) -> Table | str:
    differences = _differences(loaded)
    if not differences:
        return f"It does not differ from the preset {loaded.preset}."
    columns = (Column(name, overflow="fold") for name in ("setting", str(loaded.preset), "this policy"))
    table = Table(*columns, title="Differences from the preset")
    for path, values in differences.items():
        table.add_row(Text(path), *(Text(_value_text(value)) for value in values))
    return table


def _value_text(value: object) -> str:
    text = "not set" if value is None else default_text(value)
    return text if len(text) <= _LONGEST_VALUE else f"{text[:_LONGEST_VALUE]}…"


def _plans(policy_: Policy) -> str:
    by_mode: dict[str, list[str]] = {}
    for purpose in enabled_purposes(policy_):
        mode = "carried out" if purpose.is_enforced(policy_) else "shown only"
        by_mode.setdefault(mode, []).append(policy_.plan.trigger if purpose is PENDING_PODS else purpose.name)
    return ". ".join(f"{', '.join(names)}; {mode}" for mode, names in by_mode.items()) or "none"


def _objectives(policy_: Policy) -> str:
    names = [*(slo.name for slo in policy_.slos), *policy_.objectives.latency]
    allowed = policy_.objectives.namespaces
    if allowed:
        names.append(f"by annotation in {'every namespace in scope' if '*' in allowed else ', '.join(allowed)}")
    return ", ".join(names) or "none"


def _overview(policy_: Policy) -> Table:
    signals = policy_.signals
    eviction = policy_.eviction
    table = Table("setting", "value", title="Summary")
    rows = {
        "acts": describe_lists(lists_of(policy_)) + (", paused" if eviction.paused else ""),
        "source": f"{signals.source}, every {duration_text(signals.step)}",
        "resources": ", ".join(signals.resources) or "none",
        "objectives": _objectives(policy_),
        "nodes filtered out": (
            f"above {1 - policy_.buoyancy.filter_below:.0%} load, "
            f"at most {policy_.buoyancy.max_refused_nodes:.0%} of nodes"
        ),
        "rules": ", ".join(rule.name for rule in rules_for(policy_)) or "none",
        "limits": "\n".join(_limits(policy_)) or "none",
        "plans": _plans(policy_),
    }
    if policy_.steers_by_webhook:
        rows["nodes filtered out"] = "none: the webhook only adds preferences"
    unused = ("resources", "objectives", "nodes filtered out") if signals.source == "none" else ()
    for setting, value in rows.items():
        if setting not in unused:
            table.add_row(setting, value)
    return table


def _limits(policy_: Policy) -> list[str]:
    lines = [*map(_limit, policy_.eviction.limits)]
    has_fixes = any(rule.enabled and rule.is_fix for rule in policy_.rules.values())
    if has_fixes and PRESET_LIMITS.issubset(policy_.eviction.limits):
        lines.append(f"fixes by a surge skip the preset's: {_limit(FIX_LIMIT)} for each rule")
    return lines


def _limit(limit: Limit) -> str:
    share = "" if limit.or_share is None else f" or {format_share(limit.or_share)}"
    return f"{limit.max}{share} per {limit.scope} in {duration_text(limit.window)}"


def _warnings(warnings: tuple[PolicyProblem, ...]) -> Table:
    table = Table("line", Column("path", overflow="fold"), Column("warning", overflow="fold"), title="Warnings")
    for warning in warnings:
        table.add_row(str(warning.line), Text(warning.path), Text(warning.message))  # no markup: `[fe80::1]` is a host
    return table
