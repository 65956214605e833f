"""Mutation tests of the code that permits an eviction, a detachment or a hold: `make test-mutants`."""
