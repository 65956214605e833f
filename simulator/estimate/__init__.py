"""The fast model: what a way of moving pods would have done with a cluster's recorded CPU use.

It calls the decision functions of `policies/` on arrays, once per slot of a few minutes, and runs no service.

`bayplan assess` estimates its gains with it. Read `outcome.py` first.
"""
