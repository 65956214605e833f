"""Reads what a surge depends on and a snapshot does not show, such as quotas and HorizontalPodAutoscalers.

Read `related_objects.py` first.
"""
