"""Finds a node's address, token and certificate."""

import base64
import codecs
import hashlib
import json
import os
import re
import ssl
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path
from urllib.parse import urlsplit

import aiohttp

FilePath = str | os.PathLike[str]

_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----")
_MAX_FILE_BYTES = 4 << 20


@dataclass(frozen=True, slots=True)
class Access:
    url: str
    token: str = field(repr=False)
    tls: ssl.SSLContext | aiohttp.Fingerprint | bool


class Finder:
    """Looks again after each failure, because a restart may change a node's port, token and certificate.

    No error quotes an argument, which might be a misplaced token.
    """

    def __init__(
        self,
        data_folder: FilePath | None,
        api: str | None,
        token: str | None,
        token_file: FilePath | None,
        ca: FilePath | ssl.SSLContext | None,
    ) -> None:
        if (data_folder is None) == (api is None):
            raise ValueError("arguments (expected: either data_folder or api)")
        if data_folder is not None and "://" in os.fspath(data_folder):
            raise ValueError("data_folder: a URL (expected: a folder; pass a URL as api=)")
        if token is not None and token_file is not None:
            raise ValueError("arguments (expected: token or token_file, but not both)")
        if api is not None and not (re.match(r"https?://", api) and urlsplit(api).hostname and "@" not in api):
            raise ValueError("api (expected: a URL that starts with http:// or https://, without a user)")
        if api is not None and token is None and token_file is None:
            raise ValueError("api (expected: also token or token_file)")
        if ca is not None and not (api or "").startswith("https://"):
            raise ValueError("ca (expected: only with an api that starts with https://)")
        self._folder = Path(data_folder or "").absolute()
        self._api = api
        self._token = None if token is None else _checked_token(token, "token")
        self._token_file = self._folder / "api.token" if token_file is None else Path(token_file).absolute()
        self._tls: ssl.SSLContext | bool = _trust(ca) if api is not None and api.startswith("https://") else False
        if token_file is not None:
            _checked_token(_read_argument(token_file, "token_file"), "token_file")

    def find(self) -> Access:
        """Raises an `OSError` or a `ValueError` while a file is missing or incomplete."""
        api = self._api
        tls: ssl.SSLContext | aiohttp.Fingerprint | bool = self._tls
        if api is None:
            file = self._folder / "node.json"
            if not self._folder.is_dir():
                raise FileNotFoundError(f"there is no data folder {self._folder}")
            node = json.loads(file.read_bytes())
            if not isinstance(node, dict) or not node.get("api"):
                raise ValueError(f"{file} names no API")
            api = str(node["api"])
            if node.get("apiCertificate"):
                # The node itself has named this certificate, so its host names and issuer do not matter.
                tls = _pin(_certificates(_read_text(node["apiCertificate"]), "apiCertificate")[0])
            elif api.startswith("https://"):
                tls = _trust(None)
        token = self._token or _checked_token(_read_text(self._token_file), str(self._token_file))
        return Access(api.rstrip("/").removesuffix("/api/v1") + "/api/v1", token, tls)


@lru_cache(maxsize=16)
def _pin(certificate: bytes) -> aiohttp.Fingerprint:
    """Connections are reused only for the same object."""
    return aiohttp.Fingerprint(hashlib.sha256(certificate).digest())


def _trust(ca: FilePath | ssl.SSLContext | None) -> ssl.SSLContext:
    if isinstance(ca, ssl.SSLContext):
        return ca
    if ca is None:
        return ssl.create_default_context()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        context.load_verify_locations(cadata=b"".join(_certificates(_read_argument(ca, "ca"), "ca")))
    except ssl.SSLError:
        raise ValueError("ca: a damaged certificate (expected: a file with certificates in PEM)") from None
    return context


def _certificates(pem: str, source: str) -> list[bytes]:
    try:
        found = [base64.b64decode(block) for block in _CERTIFICATE.findall(pem)]
    except ValueError:
        found = []
    if not found:
        raise ValueError(f"{source} (expected: a file with certificates in PEM)")
    return found


def _checked_token(text: str, source: str) -> str:
    if not re.fullmatch(r"[ -~]+", text.strip()):
        raise ValueError(f"{source} (expected: a token, which is one line of printable ASCII characters)")
    return text.strip()


def _read_argument(file: FilePath, name: str) -> str:
    try:
        return _read_text(file)
    except OSError as error:
        raise ValueError(f"{name}: {error.strerror} (expected: the path of a readable file)") from None


def _read_text(file: FilePath) -> str:
    """Decodes UTF-8, or the UTF-16 that Windows PowerShell writes."""
    with open(file, "rb") as stream:
        content = stream.read(_MAX_FILE_BYTES)
    is_utf16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if is_utf16 else "utf-8-sig", errors="replace")
