# Grype only reports. tools/releasing/findings.py decides what stops a release (docs/testing.md#scans).
check-for-app-update: false
ignore: []  # accepted findings, each as {vulnerability: ID, reason: WHY}
