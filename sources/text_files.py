"""Read user-edited text files as UTF-8, converting those that start with a byte order mark (BOM).

A file without a BOM is left unchanged, and the caller reports the first invalid byte: guessing a code page could
silently change names.
"""

import codecs
from pathlib import Path
from typing import Final

# The longer ones first: UTF-32's begins with UTF-16's.
_BOMS: Final = (
    (codecs.BOM_UTF32_LE, "utf-32-le"),
    (codecs.BOM_UTF32_BE, "utf-32-be"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
    (codecs.BOM_UTF8, "utf-8"),
)


def read_utf8(path: Path, *, most: int = -1) -> bytes:
    """Return a file's content as UTF-8 without a BOM, reading at most `most` bytes.

    Raises:
        OSError: it cannot be read.
    """
    with path.open("rb") as file:
        return as_utf8(file.read(most))


def read_secret(path: Path) -> str:
    """Return the single line of a token or password file, without BOM and surrounding white space.

    Raises:
        OSError: it cannot be read.
        ValueError: it has no valid secret; the message never quotes the content.
    """
    try:
        secret = read_utf8(path).decode().strip()
    except UnicodeDecodeError:  # its message would reveal a byte of the secret
        raise ValueError(f"the credentials in {path} are not UTF-8 text") from None
    if not secret:
        raise ValueError(f"the credentials in {path} are empty")
    if not secret.isprintable():
        raise ValueError(f"the credentials in {path} contain several lines or control characters; expected one line")
    return secret


def read_token(path: Path) -> str:
    """Read a bearer token like `read_secret`, and require ASCII without spaces."""
    token = read_secret(path)
    if not token.isascii() or " " in token:
        raise ValueError(f"the token in {path} contains spaces or non-ASCII characters; expected only the token")
    return token


def as_utf8(content: bytes) -> bytes:
    """Convert content that starts with a BOM to UTF-8 without one. Other content is returned unchanged."""
    for mark, encoding in _BOMS:
        if content.startswith(mark):
            try:
                return content.removeprefix(mark).decode(encoding).encode()
            except UnicodeError:  # cut off, or no text at all
                return content
    return content


def reject_bom(file: Path) -> None:
    """Reject a PEM file with a BOM: OpenSSL would silently skip its first certificate.

    Raises:
        ValueError: it has one.
    """
    try:
        with file.open("rb") as opened:
            beginning = opened.read(4)
    except OSError:
        return  # reported when the file is used
    for mark, encoding in _BOMS:
        if beginning.startswith(mark):
            name = encoding.upper().removesuffix("-LE").removesuffix("-BE")
            raise ValueError(f"{file}: begins with a byte order mark ({name}); expected PEM in UTF-8 without one")
