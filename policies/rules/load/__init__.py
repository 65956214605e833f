"""The rules that move a pod off a node whose measured load is too high.

Read `saturated_nodes.py` first: it is the rule `buoyancy`. `expected_overload.py` also looks at the recent past, and
`memory.py` acts before a node runs out of memory. `cpu_gains.py` and `throttling.py` say whose move would help, and
`corrections.py` proposes the pods that a move has left worse off.
"""
