"""The command `bayplan policy`.

Read `command.py` first. The policy's settings are defined in `policies/model/`.
"""
