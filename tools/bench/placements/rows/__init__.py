"""The rows of the placement benchmark. Each module measures one family of instances in a `Lab`."""
