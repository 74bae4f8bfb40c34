"""Reads an event `block`, which holds consecutive messages of one envelope."""

from hashlib import sha256
from typing import Any

from ._models import Message, parse_message

# A block begins with the envelope's identity and a message's index in it. Their hash is the message's ID.
_IDENTITY_BYTES = 32
_NUMBER_BYTES = 4
_PLACE_BYTES = _IDENTITY_BYTES + _NUMBER_BYTES
# An envelope has no more.
_MAX_MESSAGES = 1024


def parse_block(first: dict[str, Any], block: bytes) -> list[Message]:
    """Takes the JSON of the first message. Raises a `ValueError` if the block is malformed."""
    identity, index = block[:_IDENTITY_BYTES], int.from_bytes(block[_IDENTITY_BYTES:_PLACE_BYTES])
    payload, *others = _payloads(block)
    messages = [parse_message(first, payload)]
    members = {name: value for name, value in first.items() if name not in ("gap", "missing", "beganEarlier")}
    for index_of_next, payload in enumerate(others, index + 1):
        members["id"] = sha256(identity + index_of_next.to_bytes(_NUMBER_BYTES)).hexdigest()
        members["position"] += 1
        members["number"] += 1
        if "requestIndex" in members:
            members["requestIndex"] += 1
        # A handler may change the headers that it gets.
        members["headers"] = dict(first.get("headers", ()))
        messages.append(parse_message(members, payload))
    return messages


def _payloads(block: bytes) -> list[bytes]:
    payloads: list[bytes] = []
    end = _PLACE_BYTES
    while end < len(block) or not payloads:
        start = end + _NUMBER_BYTES
        end = start + int.from_bytes(block[end:start])
        if end > len(block) or len(payloads) == _MAX_MESSAGES:
            raise ValueError("a block is cut off or has too many messages")
        payloads.append(block[start:end])
    return payloads
