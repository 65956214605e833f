"""The load of three nodes on which no single move helps."""

NODES = {"n1": 1.1, "n2": 0.65, "n3": 0.88}
PODS = {"big": ("n1", 1.5), "small": ("n2", 0.5), "middle": ("n2", 0.65)}
