"""The safety checks, which protect a pod, a workload, a node or the cluster from an eviction.

Each is a function that returns a `Refusal` or None, and its docstring is its entry in docs/reference/reasons.md.
The page shows the docstring up to the paragraph that begins "What to do:". Later paragraphs are for developers.

Read `order.py` first: it lists the checks in the order in which they run. `two_copies.py` says whether two
copies of a pod are safe, and `surge_history.py` what earlier surges showed about a workload.

To add a check, write its function, and give it a line with its traits and remedy in `order.py`. If it has a setting,
also give it a line in `policies/explain/what_if.py`. Add examples to `tests/cases/checks/`, and run `make docs`.

A new reason against a second copy is a member of `Copies` and a row in `two_copies.py`. It also applies to drains,
unless the intent `DRAIN` waives it.

`eviction.onlySafeMoves` turns on `evicts_first.py`, `workers.py`, `versions.py` and `node_traffic.py`. They go by a
pod's structure. Look for such a rule before you add a word to `policies/values/work_signs.py`: a word may only add
protection.
"""
