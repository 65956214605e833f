"""`bayplan explain`: gathers a decision's inputs, runs the real decision code on them, and prints the result."""
