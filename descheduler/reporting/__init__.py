"""Tells what the descheduler did: decisions, Events, metrics and the DeschedulerReport. It changes no pod or node."""
