"""Observes what users rely on, a function a subject; everything by the command `bayplan`, the wheel and deploy/."""

import json
import re
import tempfile
from pathlib import Path, PurePath

import click
import yaml

from bayplan.cli import main
from tests.stored import applied, code, reports, running, services, stored

RUNS = """
--version
unknown
policy check
policy check missing.yaml
policy check policy.yaml --unknown
policy check policy.yaml --output json
policy check invalid.yaml
policy check invalid.yaml --output json
policy check --preset unknown
policy check --preset kubelet-psi
policy check short-policy.yaml --output json
policy import descheduler-policy.yaml
policy import policy.yaml
policy preset
policy preset unknown
policy schema
snapshot save missing/saved.json
snapshot save saved.json --policy policy.yaml
snapshot save saved.json --kubeconfig nowhere.yaml
plan solve
plan solve missing.json
plan solve problem.json
plan solve snapshot.json --price much
plan solve snapshot.json --policy invalid.yaml
plan solve snapshot.json --policy policy.yaml --output json
plan solve saved.json --policy policy.yaml --output json --no-curve
plan solve --live --policy policy.yaml --output json --no-curve --solver released
plan replay problem.json --solver repaired
plan replay snapshot.json
plan show --output json
plan show plan-1 --output json
plan show unknown
plan show --kubeconfig nowhere.yaml
plan abort plan-1
plan abort
plan abort --kubeconfig nowhere.yaml
descheduler run --once --policy policy.yaml --output json
descheduler run --once --policy invalid.yaml
descheduler run --once --policy policy.yaml --interval 15
descheduler run --once --policy policy.yaml --kubeconfig nowhere.yaml
extender run --policy invalid.yaml
extender run --policy policy.yaml --host 10.0.0.7
extender run --policy policy.yaml --port 8889
extender run --policy policy.yaml --kubeconfig nowhere.yaml
"""
STEADY = {running.MOMENT: "a time", "http://127.0.0.1:.*": "an address", r"(?s).*\s.*": "a text"}


def commands():
    """Return every command with its parameters by each of their spellings."""
    return dict(_commands(main, click.Context(main), "bayplan"))


def _commands(command, context, name):
    yield name, {spelling: _parameter(one, context) for one in command.params for spelling in _spellings(one)}
    for child in command.list_commands(context) if isinstance(command, click.Group) else ():
        found = command.get_command(context, child)
        yield from _commands(found, click.Context(found, parent=context), f"{name} {child}")


def _spellings(parameter):
    return (
        [*parameter.opts, *parameter.secondary_opts]
        if isinstance(parameter, click.Option)
        else [parameter.name.upper()]
    )


def _parameter(one, context):
    info = one.to_info_dict()
    flag, kind = info.get("is_flag", False), one.type
    default = one.get_default(context)  # click has an object of its own for none
    variables = [one.envvar] if isinstance(one.envvar, str) else [*(one.envvar or ())]
    told = {
        "type": "flag" if flag else "choice" if isinstance(kind, click.Choice) else kind.name,
        "choices": [kind.normalize_choice(choice, context) for choice in getattr(kind, "choices", ())],
        "default": None if flag or not isinstance(default, str | int | float | PurePath) else default,
        "variables": variables,
        "required": one.required,
        "many": one.multiple or one.nargs != 1,
    }
    return {name: value if isinstance(value, list | bool) else str(value) for name, value in told.items() if value}


def outputs():
    """Return exit codes, and what is printed as JSON, of one run after the other on the same cluster."""
    found = {}
    with tempfile.TemporaryDirectory() as folder, running.surroundings(Path(folder)):
        for command in RUNS.strip().splitlines():
            result = running.run(command)
            found[command] = {"exit": int(result.exit_code)}
            if result.stdout.startswith(("{", "[")) and command != "policy schema":
                found[command]["json"] = steady(json.loads(result.stdout))
    return found


def steady(value, name=""):
    """Return a JSON value without what varies, and without prose, which may be said better."""
    if isinstance(value, float) or name == "counts":  # those are the solver's own steps
        return "a number"
    if isinstance(value, dict):
        return {key: steady(one, key) for key, one in value.items()}
    if isinstance(value, list):
        return [steady(one, name) for one in value]
    if not isinstance(value, str):
        return value
    for pattern, kind in STEADY.items():
        if re.fullmatch(pattern, value):
            return kind
    return "a hash" if "hash" in name.lower() else value


def policy():
    """Return every field of the policy by its path, with type, default and what is allowed."""
    schema = json.loads(running.run("policy schema").stdout)
    return dict(_fields(schema, schema["$defs"], ""))


def _fields(schema, definitions, path):
    """Yield the fields below a schema; `[]` stands for a member of a list, `*` for any name."""
    if "$ref" in schema:
        schema = {**definitions[schema["$ref"].rsplit("/", 1)[1]], **schema}
    for key, field in schema.get("properties", {}).items():
        place = f"{path}.{key}".lstrip(".")
        yield place, _field(field) | ({"required": True} if key in schema.get("required", ()) else {})
        yield from _fields(field, definitions, place)
    for one in schema.get("anyOf", ()):
        yield from _fields(one, definitions, path)
    if isinstance(schema.get("items"), dict):
        yield from _fields(schema["items"], definitions, f"{path}[]")
    if isinstance(schema.get("additionalProperties"), dict):
        yield from _fields(schema["additionalProperties"], definitions, f"{path}.*")


def _field(field):
    """Return what a field may hold and holds by default; it may come to take more types and words, and no fewer."""
    limits = [f"{name} {value}" for name, value in field.items() if name.startswith(("min", "max", "const"))]
    told = {"type": sorted(set(_types(field))), "allowed": ", ".join(limits) or "any"}
    if "enum" in field:
        told |= {"allowed": "choices", "choices": [*field["enum"]]}
    default = field.get("default", field.get("x-default"))
    return told if default is None else told | {"default": str(default)}


def _types(field):
    for one in field.get("anyOf", ()):
        yield from _types(one)
    if "anyOf" not in field:
        yield field.get("format") or field.get("type", "object")


def presets():
    """Return the fields that each shipped preset sets."""
    names = running.run("policy preset").stdout.split()
    return {name: [*_paths(yaml.safe_load(running.run(f"policy preset {name}").stdout), "")] for name in names}


def _paths(value, path):
    if not isinstance(value, dict) or not value:
        yield path
        return
    for key, one in value.items():
        yield from _paths(one, f"{path}.{key}".lstrip("."))


def names():
    """Return annotations, labels, taints and variables that the source speaks of, and whether the docs do."""
    text = "\n".join(code.sources().values())
    docs = "\n".join(path.read_text() for path in (code.ROOT / "docs").rglob("*.md"))
    patterns = {
        "on objects": r"""["']((?:[a-z0-9-]+\.)+(?:dev|io|sh)/(?!v\d)[\w.-]+)["']""",
        "in the environment": r"""os\.environ(?:\.get\(|\[)["'](\w+)["']""",
    }
    return {
        where: {name: {"documented": True} if name in docs else {} for name in sorted({*re.findall(pattern, text)})}
        for where, pattern in patterns.items()
    }


SUBJECTS = {
    "commands": commands,
    "outputs": outputs,
    "reports": reports.reports,
    "stored": stored.stored,
    "routes": services.routes,
    "metrics": services.metrics,
    "policy": policy,
    "presets": presets,
    "manifests": applied.manifests,
    "chart": applied.chart,
    "names": names,
    "importable": code.importable,
    "exported": code.exported,
}
