"""The page Permissions has the rights and admission policies of the manifests.

tests/e2e checks the chart's, which needs Helm.
"""

import pytest

from tests.manifests import every_manifest
from tests.rights_page import HOOKS, PAGE, documented, granted

SHIPPED = every_manifest()


def names(*kinds):
    return {raw["metadata"]["name"] for raw in SHIPPED if raw["kind"] in kinds}


@pytest.mark.parametrize("account", sorted({*granted(SHIPPED), *documented()} - HOOKS))
def test_page_has_exactly_the_shipped_rights(account):
    assert documented()[account] == granted(SHIPPED)[account]


def test_page_has_every_hooks_account():
    assert HOOKS - documented().keys() == set()


def test_page_names_the_roles_borrowed_from_kubernetes():
    borrowed = {raw["roleRef"]["name"] for raw in SHIPPED if "roleRef" in raw} - names("Role", "ClusterRole")

    assert [name for name in borrowed if f"`{name}`" not in PAGE] == []


def test_page_says_what_every_admission_policy_allows():
    policies = names("ValidatingAdmissionPolicy")

    assert policies
    assert [name for name in policies if f"* **`{name}`**: Allows only" not in PAGE] == []
