"""The ledger of EvictionRecords: reading and writing them, and finding out what became of each eviction."""
