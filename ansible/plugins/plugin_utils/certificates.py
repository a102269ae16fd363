"""Verifies certificates on the control node, where ansible-core has installed cryptography."""

from base64 import b64encode
from contextlib import suppress
from datetime import datetime, timezone
from hashlib import sha256

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from ..module_utils.certificates import find_certificates


def parse(pem: str) -> x509.Certificate:
    """Raises ValueError if the text is not a certificate."""
    return x509.load_pem_x509_certificate(pem.encode())


def parse_all(text: str) -> list[x509.Certificate]:
    """Skips a damaged certificate, as Go does in a bundle."""
    certificates = []
    for pem in find_certificates(text):
        with suppress(KeyError, TypeError, UnsupportedAlgorithm, ValueError, x509.InvalidVersion):
            certificate = parse(pem)
            # cryptography parses the names and the key only when they are used.
            _ = certificate.subject, certificate.issuer, certificate.public_key()
            certificates.append(certificate)
    return certificates


def is_issued_by(certificate: x509.Certificate, authority: x509.Certificate) -> bool:
    """All authorities of a deployment have the same name, so only the signature tells them apart."""
    # verify_directly_issued_by needs cryptography 40, and Debian 12 has 38.
    key, algorithm = authority.public_key(), certificate.signature_hash_algorithm
    if algorithm is None or not isinstance(key, ec.EllipticCurvePublicKey):
        return False
    try:
        key.verify(certificate.signature, certificate.tbs_certificate_bytes, ec.ECDSA(algorithm))
    except InvalidSignature:
        return False
    return True


def find_signer(certificate: x509.Certificate, bundle: list[x509.Certificate]) -> str:
    """Returns the fingerprint of the certificate's signer, or "". Like Go, this compares the names' bytes."""
    for authority in bundle:
        if authority.subject.public_bytes() == certificate.issuer.public_bytes() and is_issued_by(
            certificate, authority
        ):
            return fingerprint(authority)
    return ""


def is_same_issuer(first: x509.Certificate, second: x509.Certificate) -> bool:
    """Go accepts either certificate of one key as a signer, but only if the subjects have the same bytes."""
    return first.subject.public_bytes() == second.subject.public_bytes() and fingerprint(first) == fingerprint(second)


def fingerprint(authority: x509.Certificate) -> str:
    key = authority.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
    return "SHA256:" + b64encode(sha256(key).digest()).decode().rstrip("=")


def validity(certificate: x509.Certificate) -> tuple[datetime, datetime]:
    # cryptography 42 added these attributes, and deprecated those without a time zone.
    if hasattr(certificate, "not_valid_after_utc"):
        return certificate.not_valid_before_utc, certificate.not_valid_after_utc
    start, end = certificate.not_valid_before, certificate.not_valid_after
    return start.replace(tzinfo=timezone.utc), end.replace(tzinfo=timezone.utc)


def subject_values(certificate: x509.Certificate, attribute: x509.ObjectIdentifier) -> tuple[str, ...]:
    return tuple(str(found.value) for found in certificate.subject.get_attributes_for_oid(attribute))
