"""Checks the content of messages and tables, so that a malformed one is rejected and cannot stop its reader."""

import re
from typing import Any

from sorcha_peer import Message, Reject

Json = dict[str, Any]

MAX_TEXT_LENGTH = 200
MAX_CENTS = 2**31 - 1
# Controls, line breaks, overrides of the direction and lone surrogates. Unusual spaces and joiners are ordinary text.
NOT_TEXT = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")


def payload(message: Message) -> Json:
    try:
        return mapping("payload", message.json())
    except ValueError:
        raise Reject("payload: expected JSON") from None


def mapping(field: str, value: object) -> Json:
    if not isinstance(value, dict):
        raise Reject(f"{field}: expected a JSON object")
    return value


def text(field: str, value: object) -> str:
    if not isinstance(value, str) or not value.strip() or len(value) > MAX_TEXT_LENGTH or NOT_TEXT.search(value):
        raise Reject(f"{field}: expected 1 to {MAX_TEXT_LENGTH} characters of text, without control characters")
    return value


def cents(field: str, value: object) -> int:
    if not isinstance(value, int) or isinstance(value, bool) or not 0 <= value <= MAX_CENTS:
        raise Reject(f"{field}: expected a whole number from 0 to {MAX_CENTS}")
    return value


def cents_in_text(field: str, value: str | bytes) -> int:
    return cents(field, int(value) if isinstance(value, str) and re.fullmatch(r"[0-9]{1,10}", value) else None)
