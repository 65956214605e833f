"""The package `bayplan/services`."""
