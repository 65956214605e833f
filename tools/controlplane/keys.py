"""Keys and certificates of a throw-away cluster, as PEM."""

from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat


def make_signing_key() -> str:
    """Return a new private key, to sign ServiceAccount tokens."""
    return _as_pem(ec.generate_private_key(ec.SECP256R1()))


def make_client_certificate(user: str, *, group: str) -> tuple[str, str]:
    """Return a user's certificate, which is its own authority, and its private key."""
    return _self_signed(f"CN={user},O={group}", x509.CertificateBuilder())


def make_server_certificate(addresses: Iterable[str]) -> tuple[str, str]:
    """Return a certificate for these IP addresses, which is its own authority, and its private key."""
    names = x509.SubjectAlternativeName([x509.IPAddress(ip_address(one)) for one in addresses])
    return _self_signed("CN=server", x509.CertificateBuilder().add_extension(names, critical=False))


def _self_signed(subject: str, builder: x509.CertificateBuilder) -> tuple[str, str]:
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
    name = x509.Name.from_rfc4514_string(subject)
    certificate = (
        builder.issuer_name(name)
        .subject_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=365))
        .sign(key, hashes.SHA256())
    )
    return certificate.public_bytes(Encoding.PEM).decode(), _as_pem(key)


def _as_pem(key: ec.EllipticCurvePrivateKey) -> str:
    return key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()).decode()
