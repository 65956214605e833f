"""The package `descheduler/moves/surge`."""
