"""The commands with which an operator stops Bayplan: `pause`, `resume`, `give-back` and `enrolment`.

They must work when the policy is broken, so none of them depends on it. Read `pause.py` first.
"""
