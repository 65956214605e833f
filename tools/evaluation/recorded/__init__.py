"""Recorded CPU use: how much overload do placement and moves remove, and for how many moves?"""
