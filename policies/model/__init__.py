"""The policy: everything an operator can tune, as frozen pydantic models that reject unknown keys.

Read `policy.py` first: it has the root model. `merging.py` lays a policy file over its preset, and `loading.py` then
validates and hashes the result. `policy_warnings.py` finds settings that undo each other. To learn where Bayplan
acts, other code asks `Policy.acts_in` or `Policy.holds_drains_in`.

To add a setting, add a field with a description, and run `make docs`. If its absence means that something is off, also
give it a line in `switches.py`. To remove one, give it a row in `removed.py`.

To correct a preset's query, change the preset, and add an entry to `query_corrections.py` so that saved policies and
recordings follow. Add a case to `tests/cases/preset_queries.yaml`, and run `make docs`.
"""
