"""The command `bayplan policy`, and what other commands need to know about a policy.

Read `command.py` first. `choice.py` chooses the policy that any command goes by. The policy's settings are defined in
`policies/model/`.
"""
