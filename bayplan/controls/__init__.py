"""The package `bayplan/controls`."""
