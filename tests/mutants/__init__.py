"""Mutation tests of the code that permits an eviction, a detachment or a hold: `make test-mutants`.

The code is changed in one place at a time, and the tests must notice 95% of a seeded sample. Constants, tables, strings
and arguments are not changed. `RESUME=1` tries only the survivors again. `equivalent.yaml` gives a model-labelled
reason for each mutant that changes no behaviour.

Tests were written with the default sample in view, so it flatters them. In the first run of `ARGS="--seed 10"`, for
which none had been written, 227 of 240 mutants died (94.6%). A new seed may therefore fail the target.
"""
