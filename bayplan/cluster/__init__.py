"""The package `bayplan/cluster`."""
