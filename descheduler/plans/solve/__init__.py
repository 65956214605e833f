"""The package `descheduler/plans/solve`."""
