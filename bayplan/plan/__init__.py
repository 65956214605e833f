"""The package `bayplan/plan`."""
