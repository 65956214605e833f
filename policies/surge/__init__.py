"""The package `policies/surge`."""
