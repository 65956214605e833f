"""Runs `python -m evaluation.behaviour FOLDER ...`, and also lists the functions that ran for each seed.

The list is `FOLDER/SEED.calls`, with a line `FILE FUNCTION` for each function.
"""

import os
import sys
import threading
from pathlib import Path
from unittest import mock

from evaluation.behaviour import __main__ as command
from evaluation.behaviour.recording import record

ROOT = Path(__file__).parents[2]


def record_with_calls(seed):
    """Return a seed's recording, and write the list of its calls."""
    called = {}

    def note_call(frame, _event, _argument):
        code = frame.f_code
        called[id(code)] = code  # hashing the code itself is slow

    sys.settrace(note_call)
    threading.settrace(note_call)  # cycles and plans run in threads
    recording = record(seed)
    sys.settrace(None)
    threading.settrace(None)

    lines = [f"{os.path.relpath(code.co_filename, ROOT)} {code.co_qualname}" for code in called.values()]
    Path(sys.argv[1], f"{seed}.calls").write_text("\n".join(lines))
    return recording


if __name__ == "__main__":
    with mock.patch.object(command, "record", record_with_calls):
        sys.exit(command.main())
