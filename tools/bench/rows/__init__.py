"""The rows of `docs/benchmarks.md`. Rows that share a set-up share a module."""
