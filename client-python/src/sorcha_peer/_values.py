"""The requests that read and write a table of values."""

import asyncio
import base64
import json
import time
from collections.abc import AsyncGenerator, Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any, TypeVar
from urllib.parse import quote, urlencode

from ._api import Api, log
from ._errors import PeerError, bad_response
from ._options import ORIGIN, TOPIC_NAME, bad_topic
from ._outgoing import Payload
from ._tables import ValueEntry, ValuesReceipt, ValueTable, parse_changes, parse_receipt, parse_table

T = TypeVar("T")

# How long the node waits for a difference before it responds without one.
_WAIT_SECONDS = 25
# The node may end a wait early, as when it stops, which must not make a watch spin.
_MIN_WAIT_SECONDS = 0.5
_NOT_MODIFIED = 304


@dataclass(frozen=True, slots=True)
class _Seen:
    """The last state of a watched table."""

    table: ValueTable
    query: dict[str, str]
    """Asks for what has changed since."""

    @staticmethod
    def after(last: "_Seen | None", document: Any) -> "_Seen":
        query = {"after": document["etag"], "confirmedAt": str(document["confirmedAt"]), "changes": "true"}
        if "base" not in document:
            return _Seen(parse_table(document), query)
        if last is None or last.query["after"] != document["base"]:
            raise ValueError("the changes belong to another state")
        return _Seen(parse_changes(document, last.table), query)


@dataclass(frozen=True, slots=True)
class TableRoutes:
    topic: str
    origin: str | None
    """None for the node's own table."""

    def __post_init__(self) -> None:
        if not TOPIC_NAME.fullmatch(self.topic):
            raise bad_topic(self.topic, "the name of one topic, such as all.prices")
        if self.origin is not None and not ORIGIN.fullmatch(self.origin):
            raise ValueError(f"origin: {self.origin!r} (expected: the name of a member, or a full ID)")

    async def get(self, api: Api) -> ValueTable:
        return await api.retry(lambda: self._request(api, "GET", {}, parse_table))

    async def lookup(self, api: Api, key: str) -> ValueEntry:
        query = {"key": _checked_key(key)}
        table = await api.retry(lambda: self._request(api, "GET", query, parse_table))
        return ValueEntry(
            value=table.get(key), version=table.version, complete=table.complete, confirmed_at=table.confirmed_at
        )

    async def write(self, api: Api, method: str, body: bytes, dry_run: bool) -> ValuesReceipt:
        if self.origin is not None:
            raise ValueError(f"origin: {self.origin!r} (expected: none, because a node writes only its own table)")
        query = {"dryRun": "true"} if dry_run else {}
        return await api.retry(lambda: self._request(api, method, query, parse_receipt, body))

    async def watch(self, api: Api) -> AsyncGenerator[list[ValueTable], None]:
        """Yields each table in a list, as the readers expect it."""
        seen: _Seen | None = None
        failures = 0
        while True:
            start = time.monotonic()
            try:
                query = {**(seen.query if seen else {"after": "none"}), "wait": str(_WAIT_SECONDS)}
                seen = await self._request(api, "GET", query, partial(_Seen.after, seen))
            except PeerError as error:
                if error.code == "TABLE_UNKNOWN" and seen:
                    log.warning("the node no longer has the table %s; waiting for it", self.topic)
                    seen = None
                if error.status == _NOT_MODIFIED or error.code == "TABLE_UNKNOWN":
                    failures = 0
                    await asyncio.sleep(start + _MIN_WAIT_SECONDS - time.monotonic())
                else:
                    await api.back_off(error, failures)
                    failures += 1
            else:
                failures = 0
                yield [seen.table]

    async def _request(
        self, api: Api, method: str, query: dict[str, str], parse: Callable[[Any], T], body: bytes | None = None
    ) -> T:
        if self.origin is not None:
            query = {"origin": self.origin, **query}
        path = f"/values/{self.topic}{'?' if query else ''}{urlencode(query, quote_via=quote)}"
        document = await api.json(method, path, body)
        try:
            return parse(document)
        except (AttributeError, KeyError, TypeError, ValueError):
            raise bad_response("the response does not describe a table") from None


def encode_snapshot(values: Mapping[str, Payload], version: int | None) -> bytes:
    return _encode(values, False, {} if version is None else {"version": version})


def encode_changes(changes: Mapping[str, Payload | None]) -> bytes:
    return _encode(changes, True, {})


def _encode(values: Mapping[str, Payload | None], may_delete: bool, members: dict[str, object]) -> bytes:
    if not isinstance(values, Mapping):
        raise TypeError(f"values: {type(values).__name__} (expected: a mapping, such as a dict)")
    encoded = {_checked_key(key): _encode_value(key, value, may_delete) for key, value in values.items()}
    return json.dumps({**members, "values": encoded}, ensure_ascii=False, separators=(",", ":")).encode()


def _encode_value(key: str, value: object, may_delete: bool) -> object:
    if isinstance(value, str) or (value is None and may_delete):
        return value
    if isinstance(value, (bytes, bytearray, memoryview)):
        return {"data": base64.b64encode(bytes(value)).decode()}
    raise TypeError(f"value of {key!r}: {type(value).__name__} (expected: str or bytes)")


def _checked_key(key: object) -> str:
    """JSON and URLs would silently turn a number or None into text."""
    if not isinstance(key, str):
        raise TypeError(f"key: {type(key).__name__} (expected: str)")
    return key
