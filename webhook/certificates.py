"""Makes and reads certificates. Nothing here does I/O or reads a clock."""

import ipaddress
import re
import secrets
from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Final

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

_BACKDATED: Final = 3600.0  # for an API server whose clock is behind
_PEM: Final = serialization.Encoding.PEM
_BLOCK: Final = re.compile(rb"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")


@dataclass(frozen=True, slots=True, kw_only=True)
class Identity:
    """A server's certificate, its key and its CA, as PEM. Times are Unix seconds."""

    certificate: bytes
    key: bytes = field(repr=False)
    authority: bytes
    hosts: frozenset[str]
    begins_at: float
    expires_at: float

    def is_valid(self, hosts: Collection[str], now: float) -> bool:
        """Return whether a client that trusts the CA accepts it for each of these hosts."""
        return self.begins_at <= now < self.expires_at and all(str(_name(host).value) in self.hosts for host in hosts)


def issue_identity(hosts: Collection[str], *, now: float, lifetime: float) -> Identity:
    """Return a new certificate under a new CA. The CA's key is dropped, so it can sign nothing else."""
    signer = ec.generate_private_key(ec.SECP256R1())
    key = ec.generate_private_key(ec.SECP256R1())
    issuer = _subject(f"bayplan-webhook-ca-{secrets.token_hex(4)}")
    common = x509.CertificateBuilder(
        issuer_name=issuer,
        not_valid_before=datetime.fromtimestamp(now - _BACKDATED, UTC),
        not_valid_after=datetime.fromtimestamp(now + lifetime, UTC),
    )
    signs_certificates = x509.KeyUsage(
        digital_signature=False, content_commitment=False, key_encipherment=False, data_encipherment=False,
        key_agreement=False, key_cert_sign=True, crl_sign=False, encipher_only=False, decipher_only=False,
    )  # fmt: skip
    authority = (
        common.subject_name(issuer)
        .serial_number(x509.random_serial_number())
        .public_key(signer.public_key())
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(signs_certificates, critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(signer.public_key()), critical=False)
        .sign(signer, hashes.SHA256())
    )
    leaf = (
        common.subject_name(_subject("bayplan-webhook"))
        .serial_number(x509.random_serial_number())
        .public_key(key.public_key())
        .add_extension(x509.SubjectAlternativeName(map(_name, sorted(hosts))), critical=False)
        .add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.public_key()), critical=False)
        .sign(signer, hashes.SHA256())
    )
    private = key.private_bytes(_PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return read_identity(leaf.public_bytes(_PEM), private, authority.public_bytes(_PEM))


def read_identity(certificate: bytes, key: bytes, authority: bytes | None = None) -> Identity:
    """Read a certificate, which its chain may follow, and check it against its key and its CA.

    Raises:
        ValueError: a part is malformed, or does not belong to the others.
    """
    try:
        leaf = x509.load_pem_x509_certificate(certificate)
        names = leaf.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        public = serialization.load_pem_private_key(key, password=None).public_key()
        issuer = None if authority is None else x509.load_pem_x509_certificate(authority)
        if issuer is not None:
            leaf.verify_directly_issued_by(issuer)
    except (TypeError, InvalidSignature, UnsupportedAlgorithm, x509.ExtensionNotFound) as error:
        raise ValueError(str(error) or "the CA has not signed the certificate") from error
    if public != leaf.public_key():
        raise ValueError("the key does not belong to the certificate")
    return Identity(
        certificate=certificate,
        key=key,
        authority=b"" if issuer is None else issuer.public_bytes(_PEM),
        hosts=frozenset(str(name.value) for name in names),
        begins_at=leaf.not_valid_before_utc.timestamp(),
        expires_at=leaf.not_valid_after_utc.timestamp(),
    )


def split_bundle(bundle: bytes) -> list[bytes]:
    return [block + b"\n" for block in _BLOCK.findall(bundle)]


def _subject(name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])


def _name(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ipaddress.ip_address(host))
    except ValueError:
        return x509.DNSName(host)
