"""The package `sources/signals/slo`."""
