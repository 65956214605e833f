"""The package `sources/signals/promql`."""
