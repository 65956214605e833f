"""Seeded runs that kill the descheduler at a random write while it surges, judged by `controlplane.judge`."""
