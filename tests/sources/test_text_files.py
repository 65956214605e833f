"""Reading text files with and without a byte order mark."""

from pathlib import Path

import pytest

from sources.text_files import as_utf8, decode_text, reject_bom

TEXT = "größe: 1\r\n"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-32"])
def test_a_text_is_the_same_in_every_encoding_that_marks_itself(encoding: str) -> None:
    assert decode_text(TEXT.encode(encoding)) == TEXT
    assert as_utf8(TEXT.encode(encoding)) == TEXT.encode()


def test_big_endian_is_known_by_its_mark() -> None:
    assert as_utf8(b"\xfe\xff" + TEXT.encode("utf-16-be")) == TEXT.encode()


@pytest.mark.parametrize("mark", [b"", b"\xef\xbb\xbf"], ids=["no mark", "UTF-8's mark"])
@pytest.mark.parametrize("content", [b"", b"gr\xf6\xdfe", bytes(7)], ids=["empty", "latin", "zeros"])
def test_stray_bytes_are_left_to_their_reader(mark: bytes, content: bytes) -> None:
    assert as_utf8(mark + content) == content


def test_certificates_without_a_mark_are_let_through(tmp_path: Path) -> None:
    file = tmp_path / "ca.pem"
    file.write_bytes(b"-----BEGIN CERTIFICATE-----")

    reject_bom(file)
    reject_bom(tmp_path / "nowhere")
    file.write_bytes("-----BEGIN".encode("utf-16"))
    with pytest.raises(ValueError, match=r"begins with a byte order mark \(UTF-16\)"):
        reject_bom(file)
