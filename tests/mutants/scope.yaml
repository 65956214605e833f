# The code that permits an eviction, a detachment or a hold. Searches only propose, so they are left out.
source:
  - descheduler/drains/starting.py
  - descheduler/evictor.py
  - descheduler/moves/detaching.py
  - descheduler/moves/evicting.py
  - descheduler/moves/obstacles.py
  - descheduler/moves/surging.py
  - descheduler/plans/guard.py
  - descheduler/plans/surges.py
  - policies/drains/answers.py
  - policies/drains/deadlines.py
  - policies/drains/eligibility.py
  - policies/drains/holds.py
  - policies/eviction/halting.py
  - policies/eviction/surge_steps.py
  - policies/eviction/rails
  - policies/eviction/verdict
  - policies/plans/validation.py
# The tests that may kill a mutant, except for property tests. Each runs once without a mutant, so long ones are left out.
tests:
  - tests/descheduler/cycle/test_scalable_owners.py
  - tests/descheduler/cycle/test_stuck_pods.py
  - tests/descheduler/drains
  - tests/descheduler/moves
  - tests/descheduler/plans/problems/test_layout.py
  - tests/descheduler/plans/problems/test_problem.py
  - tests/descheduler/plans/test_guard.py
  - tests/descheduler/plans/test_guard_of_surges.py
  - tests/descheduler/plans/test_planner.py
  - tests/descheduler/plans/test_repair.py
  - tests/descheduler/plans/test_surges.py
  - tests/descheduler/test_evictor.py
  - tests/descheduler/test_evictor_detached.py
  - tests/descheduler/test_one_verdict.py
  - tests/policies/drains
  - tests/policies/eviction
  - tests/policies/field_cases
  - tests/policies/plans
  - tests/steering/test_overruling.py
