"""The package `extender/http`."""
