"""Measures a row for two versions of Bayplan at once: another commit ("old") and this checkout ("new").

Each version is a *side*. A side is a process that runs today's row with its own stand-ins, and starts that version's
`bayplan` command. The sides wait for each other before every measurement, so the machine's noise hits both alike.
"""
