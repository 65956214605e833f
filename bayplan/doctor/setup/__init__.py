"""Checks what is installed: the services, the policy, the versions, the CRDs and the sizes.

Read `installed.py` first.
"""
