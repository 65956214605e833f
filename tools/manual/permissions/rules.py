"""Reads RBAC rules with the comment above each, and works out which account gets them."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import yaml

from manual import comments
from manual.manifests import FILES, Manifest, of_kind


@dataclass(frozen=True, slots=True)
class Grant:
    """The permissions that one binding gives to an account. `items` are those of a Markdown list."""

    account: str
    installed: str
    items: tuple[str, ...]


def grants() -> Iterator[Grant]:
    """Yield what each binding grants. A role that is bound to nobody stands under its own name."""
    roles = list(of_kind("Role", "ClusterRole"))
    bound: list[Manifest] = []
    for binding in of_kind("RoleBinding", "ClusterRoleBinding"):
        reference = binding.content["roleRef"]
        beside = [role for role in roles if role.path == binding.path]
        role = next((role for role in beside if _is_referred_to(role, reference)), None)
        if role is None:
            items = [_borrowed(reference, roles)]
        else:
            bound.append(role)
            items = _items_of(role, cluster_wide=binding.content["kind"] == "ClusterRoleBinding")
        for subject in binding.content["subjects"]:
            yield Grant(subject["name"], _installed(binding), tuple(items))
    for role in roles:
        if role not in bound:
            yield Grant(role.name, _installed(role), tuple(_items_of(role, cluster_wide=False)))


def hook_accounts() -> list[str]:
    """Return the names of the accounts that the chart's hooks create."""
    template = (FILES.parent / "templates/give-back.yaml").read_text(encoding="utf-8")
    return re.findall(r'"name" "(bayplan-[a-z-]+)"', template)


def hook_items() -> Iterator[str]:
    """Yield the rules from which the hooks' roles are made."""
    text = (FILES.parent / "hook-rules.yaml").read_text(encoding="utf-8")
    line_numbers = iter(_lines_of_rules(text))
    for place, rules in yaml.safe_load(text).items():
        for rule in rules.values():
            yield _item(rule, comments.above(text, next(line_numbers)), cluster_wide=place == "cluster")


def _is_referred_to(role: Manifest, reference: dict[str, str]) -> bool:
    return role.name == reference["name"] and role.content["kind"] == reference["kind"]


def _borrowed(reference: dict[str, str], roles: list[Manifest]) -> str:
    if any(_is_referred_to(role, reference) for role in roles):
        return f"* The {reference['kind']} `{reference['name']}`, as listed for that account."
    return f"* Kubernetes' own {reference['kind']} `{reference['name']}`."


def _installed(manifest: Manifest) -> str:
    condition = comments.paragraph_beginning(manifest.path.read_text(encoding="utf-8"), "Installed ")
    if not condition:
        raise ValueError(f'{manifest.path} needs a comment that begins "Installed"')
    return condition


def _items_of(role: Manifest, *, cluster_wide: bool) -> list[str]:
    rules = zip(role.content["rules"], _lines_of_rules(role.text), strict=True)
    return [_item(rule, comments.above(role.text, line), cluster_wide=cluster_wide) for rule, line in rules]


def _lines_of_rules(text: str) -> list[int]:
    return [number for number, line in enumerate(text.splitlines()) if line.lstrip(" -{").startswith("apiGroups:")]


def _item(rule: dict[str, Any], why: str, *, cluster_wide: bool) -> str:
    if not why:
        raise ValueError(f"this rule needs a comment above it that says what it is for: {rule}")
    group = ".metrics.k8s.io" if "metrics.k8s.io" in rule["apiGroups"] else ""  # it has nodes and pods too
    resources = ", ".join(f"`{resource}{group}`" for resource in rule["resources"])
    details = [", ".join(rule["verbs"]), "cluster" if cluster_wide else "own namespace"]
    if names := rule.get("resourceNames"):
        details.append("only " + ", ".join(f"`{name}`" for name in names))
    return f"* {resources} ({'; '.join(details)}): {why}"
