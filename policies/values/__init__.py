"""The immutable inputs and outputs of decisions: pods, nodes, signals, refusals, records and plans.

`sources` decodes Kubernetes JSON into these values.

Read `cluster.py` first, and then `pods.py` and `evictions.py`. `indexer.py` and `records.py` let a fresh snapshot take
over the indexes of the last one. `load_evidence.py` tells evidence of a slow node from a guess.

A new workload kind, or a fact about one, is a row or a trait in `workload_kinds.py`. Other code asks for it with
`traits_of`. To watch the kind, add its decoder to `CONTROLLERS` in `sources/kube/listing.py`, and the right to list it.
A kind that surges also needs a decoder of its strategy, and a place in the surges' admission policy.

A new fact in an eviction record is a line in `_Facts` in `evictions.py`. Write it with `noting`.

A cause that code acts on must be a member of an enum, because the words of a message may change. `messages.py` lets a
string carry such a cause. Store the cause in a field of its own.
"""
