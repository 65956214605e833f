"""Decodes the JSON of Kubernetes objects into the types of `policies/values/`.

A decoder must depend on nothing but its object, because an unchanged object is not decoded again. Read `pods.py` first.
`fields.py` has the parts that the decoders share.

For a malformed object, a decoder raises KeyError, TypeError, ValueError or the like. Call it through `decode_checked`,
which turns those into `MalformedObject`.

To read a new field, add it to its decoder, and give it a value in `tests/copies/cluster.py`. For pods, nodes and
controllers, also add it to `trimming.py`, which drops all other fields from large lists.
"""
