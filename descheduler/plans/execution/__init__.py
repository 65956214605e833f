"""The package `descheduler/plans/execution`."""
