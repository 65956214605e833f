"""Write files so that a full disk or Ctrl-C never leaves half a file in place of a whole one."""

import errno
import os
import secrets
from pathlib import Path


def write_whole(content: bytes, path: Path, *, private: bool = False) -> None:
    """Replace a file atomically. If `path` is a symlink, its target is written.

    Only its owner can read a `private` file. Any other file keeps its permissions, and may also be a device or a pipe.

    Raises:
        OSError: the file cannot be written; nothing is left behind then.
    """
    if path.exists() and not path.is_file():  # the rename would replace it with a regular file
        if private:
            raise FileExistsError(errno.EEXIST, "exists and is not a regular file", str(path))
        path.write_bytes(content)
        return
    path = path.resolve()
    draft = path.with_name(f".bayplan-{secrets.token_hex(8)}")
    handle = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600 if private else 0o666)
    try:
        with os.fdopen(handle, "wb") as file:
            if path.exists() and not private:
                os.fchmod(handle, path.stat().st_mode)
            file.write(content)
        draft.replace(path)
    except BaseException:
        draft.unlink(missing_ok=True)
        raise
