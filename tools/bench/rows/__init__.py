"""The rows of `docs/measurements/benchmarks.json`. Rows that share a set-up share a module."""
