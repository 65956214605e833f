"""Checks what moves need: rules that cover some pods, surges that can start, and devices that can be counted.

Read `surge.py` first.
"""
