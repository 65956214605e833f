"""The package `policies/rules/load`."""
