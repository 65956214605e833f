"""What plans are for. A purpose says when a plan is wanted, which limits apply, and how its gain is checked.

Read `base.py` first. To add a purpose, define a `PlanPurpose` with its intent, and list it in `registry.py`. Then build
its problem in `descheduler/plans/problem/by_purpose.py`.
"""
