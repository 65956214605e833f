"""The package `policies/slo`."""
