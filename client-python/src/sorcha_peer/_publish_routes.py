"""The requests that publish messages. design/client-protocol.md describes the bulk format."""

import json
import struct
from collections.abc import AsyncGenerator, Callable, Sequence
from contextlib import aclosing
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import quote

from ._api import Api, parse_retry_after
from ._errors import PeerError, bad_response, from_problem
from ._models import Receipt
from ._topic_queue import TopicBatch

_COUNT = struct.Struct(">H").pack
_LENGTH = struct.Struct(">I").pack
_TIME = struct.Struct(">q").pack
# This bit of the count of headers says that a deadline follows.
_HAS_DEADLINE = 0x8000
# A line has at most 4,096 receipts of a few hundred bytes.
_MAX_LINE_BYTES = 16 << 20


@dataclass(frozen=True, slots=True)
class Outcome:
    """The receipts of the first messages of a batch, and a refusal unless the others are to be sent again."""

    receipts: list[Receipt]
    refusal: PeerError | None = None


async def publish(
    api: Api, batches: Sequence[TopicBatch], on_stored: Callable[[], None], is_bulk: bool
) -> list[PeerError | None]:
    """Makes one attempt, keeps the receipts in the batches, and returns the failure of each."""
    post = _post_bulk if is_bulk else _post_single
    outcomes: list[Outcome] = []
    async with aclosing(post(api, batches, batches[0].query)) as responses:
        async for outcomes in responses:
            for batch, outcome in zip(batches, outcomes):
                batch.has_response = True
                _store_receipts(batch, outcome.receipts)
            on_stored()
    for batch, outcome in zip(batches, outcomes):
        batch.final_receipts = max(batch.final_receipts, len(outcome.receipts))
    return [outcome.refusal for outcome in outcomes]


def _store_receipts(batch: TopicBatch, latest: list[Receipt]) -> None:
    for index in range(batch.final_receipts, min(len(latest), len(batch.receipts))):
        # Asking for copies again does not make a message a repetition.
        already = batch.receipts[index].already
        batch.receipts[index] = (
            latest[index] if latest[index].already == already else replace(latest[index], already=already)
        )
    batch.receipts += latest[len(batch.receipts) :]


async def _post_bulk(api: Api, batches: Sequence[TopicBatch], query: str) -> AsyncGenerator[list[Outcome], None]:
    """Yields the outcomes of batches of different topics after the fsync, and again after a wait for copies."""
    lines_left = 2 if query else 1
    partial = b""
    response = await api.open("POST", f"/messages{query}", _encode(batches))
    async with aclosing(api.chunks(response)) as chunks:
        async for chunk in chunks:
            *lines, partial = (partial + chunk).split(b"\n")
            if len(partial) > _MAX_LINE_BYTES:
                raise bad_response("a line of the response is too long")
            for line in lines[:lines_left]:
                lines_left -= 1
                yield _parse_outcomes(line, batches)
    if lines_left:
        raise bad_response("the response is incomplete")


async def _post_single(api: Api, batches: Sequence[TopicBatch], query: str) -> AsyncGenerator[list[Outcome], None]:
    """Publishes one message that is too large for a bulk request."""
    group = batches[0].groups[0]
    message = group.messages[0]
    headers = {f"Sorcha-Header-{name}": quote(value, safe="") for name, value in message.headers.items()}
    headers["Idempotency-Key"] = group.key
    deadline = message.expires_at_millis
    route = f"messages{query}" if deadline is None else f"expiring?expiresAt={deadline}{query.replace('?', '&')}"
    response = await api.json("POST", f"/topics/{message.topic}/{route}", message.payload, headers)
    try:
        receipts = _parse_receipts(response, 1)
    except (KeyError, TypeError):
        raise bad_response("the response has no receipt") from None
    yield [Outcome(receipts)]


def _encode(batches: Sequence[TopicBatch]) -> bytes:
    parts: list[bytes] = []
    for batch in batches:
        parts += (_text(batch.queue.topic), _COUNT(len(batch.groups)))
        for group in batch.groups:
            parts += (_text(group.key), _COUNT(len(group.messages)))
            for message in group.messages:
                if message.expires_at_millis is None:
                    parts.append(_COUNT(len(message.headers)))
                else:
                    parts += (_COUNT(_HAS_DEADLINE | len(message.headers)), _TIME(message.expires_at_millis))
                for name, value in message.headers.items():
                    parts += (_text(name), _text(value))
                parts += (_LENGTH(len(message.payload)), message.payload)
    return b"".join(parts)


def _text(text: str) -> bytes:
    encoded = text.encode()
    return _COUNT(len(encoded)) + encoded


def _parse_outcomes(line: bytes, batches: Sequence[TopicBatch]) -> list[Outcome]:
    outcomes = []
    try:
        for batch, topic in zip(batches, json.loads(line)["topics"], strict=True):
            runs = topic.get("published", ())
            if sum(run["count"] for run in runs) > len(batch.items):
                raise ValueError("more receipts than messages")
            receipts = [receipt for run in runs for receipt in _parse_receipts(run, run["count"])]
            is_complete = len(receipts) == len(batch.items)
            outcomes.append(Outcome(receipts, None if is_complete else _parse_refusal(topic)))
    except (AttributeError, KeyError, TypeError, ValueError):
        raise bad_response("the response does not match the request") from None
    return outcomes


def _parse_refusal(topic: dict[str, Any]) -> PeerError:
    refusal = from_problem(topic.get("problem"), 502)
    refusal.retry_after = parse_retry_after(str(topic.get("retryAfterSeconds", 0)))
    return refusal


def _parse_receipts(run: dict[str, Any], count: int) -> list[Receipt]:
    envelope, epoch, first = run["envelope"], run["epoch"], run["firstNumber"]
    already, reached, nodes = run.get("already", False), run.get("reached"), tuple(run.get("nodes", ()))
    return [Receipt(envelope, epoch, first + index, already, reached, nodes) for index in range(count)]
