"""Command lines and readiness probes of the third-party programs. The caller starts them."""
