"""The package `descheduler/plans/problem`."""
