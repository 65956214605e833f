"""The commands that start the extender, the descheduler and the admission webhooks.

They parse options and set up logging. Each service is wired up in its own package. Read `extender.py` first.
"""
