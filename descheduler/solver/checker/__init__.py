"""The independent check of every solver's answer.

It works on the raw problem in exact integers and shares no code with the solvers' models.

Read `plan.py` first.
"""
