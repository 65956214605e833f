"""The package `policies/rules/repair`."""
