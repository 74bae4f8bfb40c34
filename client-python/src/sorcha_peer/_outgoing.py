"""A message or transaction on its way to the node."""

import asyncio
import concurrent.futures
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ._errors import PeerError
from ._options import Wait, wait_query

Payload = bytes | bytearray | memoryview | str
AnyFuture = asyncio.Future[Any] | concurrent.futures.Future[Any]

TRANSACTIONS = ""
"""Stands for the topic of plain transactions."""

_HEADER_NAME = re.compile(r"[a-z0-9][a-z0-9-]{0,63}")
_NOT_TEXT = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff]")
_KEY = re.compile(r"[!#-~]{1,128}")
_MAX_HEADERS = 16
_MAX_HEADER_BYTES = 2048
# What a message adds to a request at most, besides its topic, key, headers and payload.
_OVERHEAD_BYTES = 128
_DEADLINE_BYTES = 11
_LENGTH_BYTES = 4
# These are in the years 1973 and 5138. A smaller number is surely a duration, and a larger one counts milliseconds.
_MIN_DEADLINE_SECONDS = 10**8
_MAX_DEADLINE_SECONDS = 10**11


@dataclass(slots=True, eq=False)
class Outgoing:
    topic: str
    payload: bytes
    headers: dict[str, str]
    key: str | None
    expires_at_millis: int | None
    query: str
    """Asks for its wait."""
    size: int
    """An upper bound for its bytes in a bulk request."""
    linger: float
    future: AnyFuture
    is_awaited: bool = False
    """Whether its caller is sure to see a failure."""
    serial: int = 0
    is_new: bool = False
    """Whether the node has stored this transaction for a request that has left out its wait."""


def prepare(
    topic: str,
    payload: Payload,
    headers: Mapping[str, str] | None,
    key: str | None,
    expires: float | datetime | None,
    wait: Wait | None,
    linger: float,
    future: AnyFuture,
) -> Outgoing:
    """Checks and copies a message. If the node had to refuse it, the others in the same request would fail too."""
    if key is not None and not (isinstance(key, str) and _KEY.fullmatch(key)):
        raise _invalid("key (expected: 1 to 128 ASCII characters without spaces or quotes)")
    data = to_bytes(payload)
    copied = dict(headers or {})
    size = _OVERHEAD_BYTES + len(topic) + len(key or "") + _checked_size(copied) + len(data)
    deadline = None
    if expires is not None:
        deadline = _deadline_millis(expires)
        size += _DEADLINE_BYTES
    return Outgoing(topic, data, copied, key, deadline, wait_query(wait), size, linger, future)


def prepare_transaction(transaction: Payload, wait: Wait | None, future: AnyFuture) -> Outgoing:
    data = to_bytes(transaction)
    return Outgoing(TRANSACTIONS, data, {}, None, None, wait_query(wait), _LENGTH_BYTES + len(data), 0, future)


def to_bytes(payload: Payload) -> bytes:
    if isinstance(payload, str):
        return payload.encode()
    if isinstance(payload, (bytes, bytearray, memoryview)):
        return bytes(payload)
    raise TypeError(f"payload: {type(payload).__name__} (expected: bytes or str)")


def _deadline_millis(expires: object) -> int:
    """Takes no duration, because a repetition with the same idempotency key must have the same deadline."""
    expected = "a point in time, as an aware datetime or as Unix seconds such as time.time() + 600"
    if isinstance(expires, datetime):
        if expires.utcoffset() is None:
            raise ValueError(f"expires: {expires} has no time zone (expected: {expected})")
        if expires.timestamp() < _MIN_DEADLINE_SECONDS:
            raise ValueError(f"expires: {expires} looks like a duration (expected: {expected})")
        return round(expires.timestamp() * 1000)
    if isinstance(expires, bool) or not isinstance(expires, (int, float)):
        raise TypeError(f"expires: {type(expires).__name__} (expected: {expected})")
    if expires < _MIN_DEADLINE_SECONDS:
        raise ValueError(f"expires: {expires} looks like a duration (expected: {expected})")
    if not expires < _MAX_DEADLINE_SECONDS:
        raise ValueError(f"expires: {expires} is not a time in seconds (expected: {expected}, not milliseconds)")
    return round(expires * 1000)


def _checked_size(headers: dict[str, str]) -> int:
    size = 0
    for name, value in headers.items():
        if not _HEADER_NAME.fullmatch(name):
            raise _invalid(f"header name: {name!r} (expected: 1 to 64 of a-z, 0-9 and '-', not beginning with '-')")
        if not isinstance(value, str) or _NOT_TEXT.search(value):
            raise _invalid(f"header {name} (expected: text without control characters)")
        size += len(name) + len(value.encode())
    if len(headers) > _MAX_HEADERS or size > _MAX_HEADER_BYTES:
        raise _invalid(
            f"headers: {len(headers)} of {size} bytes (expected: at most {_MAX_HEADERS}, of {_MAX_HEADER_BYTES} bytes)"
        )
    return size


def _invalid(detail: str) -> PeerError:
    return PeerError("BAD_PARAMETER", 400, detail)
