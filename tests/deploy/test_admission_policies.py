"""Every shipped right to write has an admission policy or a stated reason.

tests/e2e/test_rights_table.py tries those policies.
"""

import pytest

from tests.manifests import FILES, FOR_DRAINS, LAYOUTS, LOOP, rendered
from tests.rights_page import READS, applies_to, explained, granted, is_restricted

# Each component with no more than it needs, so that none leans on another's admission policy.
BELOW = {
    "drains": ("base", *FOR_DRAINS[:-1]),
    "steering-gates": ("webhook",),
    "page-deployment": ("webhook",),
}
COMPONENTS = sorted({path.parent.name for path in FILES.glob("components/*/*rbac.yaml")} - {"page"})  # it binds nobody
INSTALLATIONS = [
    *((layout,) for layout in (*LAYOUTS, LOOP, "webhook", "descheduler")),
    *((*BELOW.get(name, ("base",)), name) for name in COMPONENTS),
]


def test_reasons_are_given_only_for_rights_that_exist():
    rights = granted(rendered("base", *FOR_DRAINS, "enrolment"))["bayplan-descheduler"]

    assert {resource for resource, _, where in rights if where == "own"} > explained("bayplan-descheduler") > set()


@pytest.mark.parametrize("parts", INSTALLATIONS, ids=lambda parts: parts[-1])
def test_every_write_has_an_admission_policy_or_a_reason(parts):
    objects = rendered(*parts)

    open_writes = {
        (account, verb, resource)
        for account, rights in granted(objects).items()
        for resource, verb, _ in rights
        if verb not in READS and resource not in explained(account)
        if not is_restricted(objects, account, verb, resource)
    }

    assert open_writes == set(), "add an admission policy or an 'Only RBAC limits' comment, and run make docs"


@pytest.mark.parametrize("parts", INSTALLATIONS, ids=lambda parts: parts[-1])
def test_admission_policies_fail_closed_and_look_at_nobody_else(parts):
    accounts = ("bayplan-descheduler:default", "shop:our-bayplan-descheduler", "shop:bayplan-descheduler-blue")
    others = ("bayplan-descheduler", "system:kube-scheduler", *(f"system:serviceaccount:{name}" for name in accounts))

    for raw in rendered(*parts):
        if raw["kind"] == "ValidatingAdmissionPolicy":
            assert raw["spec"]["failurePolicy"] == "Fail"
            assert [user for user in others if applies_to(raw["spec"], user)] == []
