"""`bayplan doctor`: diagnose problems with an installation. The checks are listed in `command.py`.

The command stores nothing in the cluster. It only sends GET requests and SubjectAccessReviews.
"""
