"""`bayplan report`: what Bayplan has gained and cost. It only reads the daily totals and EvictionRecords.

Read `command.py` first. The sentences and units come from `policies/totals/wording.py`.
"""
