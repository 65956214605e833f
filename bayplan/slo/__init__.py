"""The package `bayplan/slo`."""
