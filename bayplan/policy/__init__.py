"""The package `bayplan/policy`."""
