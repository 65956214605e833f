"""Carries out single moves, whoever chose them: re-validation, the record, then the eviction or the surge."""
