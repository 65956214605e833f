"""The package `sources/signals/prometheus`."""
