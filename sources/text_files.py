"""Turn the bytes of users' files into text. A byte order mark (BOM) tells UTF-16 and UTF-32 from UTF-8.

No code page is guessed, because that could silently change names.
"""

import json
from pathlib import Path
from typing import Final

_WITH_BOM: Final = frozenset({"utf-8-sig", "utf-16", "utf-32"})


def decode_text(content: bytes, *, errors: str = "strict") -> str:
    """Return a file's text without its BOM. `errors` is as in `bytes.decode`."""
    encoding = json.detect_encoding(content)  # without a BOM, it would guess from zero bytes
    return content.decode(encoding if encoding in _WITH_BOM else "utf-8", errors)


def as_utf8(content: bytes) -> bytes:
    """Convert content that starts with a BOM to UTF-8 without one. Stray bytes are left for its reader to judge.

    Raises:
        UnicodeDecodeError: UTF-16 or UTF-32 is damaged or cut off.
    """
    if json.detect_encoding(content) not in _WITH_BOM:
        return content
    return decode_text(content, errors="surrogateescape").encode(errors="surrogateescape")


def describe_bad_byte(error: UnicodeDecodeError) -> str:
    return f"byte {error.object[error.start]:#04x} at offset {error.start} is not {error.encoding.upper()}"


def read_secret(path: Path) -> str:
    """Return the single line of a token or password file, without BOM and surrounding white space.

    Raises:
        OSError: it cannot be read.
        ValueError: it has no valid secret; the message never quotes the content.
    """
    try:
        secret = decode_text(path.read_bytes()).strip()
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


def reject_bom(file: Path) -> None:
    """Reject a PEM file with a BOM: OpenSSL would silently skip its first certificate.

    Raises:
        ValueError: it has one.
    """
    try:
        with file.open("rb") as opened:
            encoding = json.detect_encoding(opened.read(4))
    except OSError:
        return  # reported when the file is used
    if encoding in _WITH_BOM:
        name = encoding.upper().removesuffix("-SIG")
        raise ValueError(f"{file}: begins with a byte order mark ({name}); expected PEM in UTF-8 without one")
