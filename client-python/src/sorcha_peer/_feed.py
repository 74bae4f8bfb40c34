"""One connection to a stream of messages or transactions."""

import asyncio
import json
import struct
import time
from collections import OrderedDict
from contextlib import aclosing, suppress
from dataclasses import dataclass, replace
from typing import Any, Self
from urllib.parse import urlencode

import aiohttp

from ._api import Api, unless
from ._blocks import parse_block
from ._errors import PeerError, from_body, too_old, unreachable
from ._events import Event, EventParser
from ._models import Delivery, Gap, Message, parse_delivery, parse_gap, parse_message
from ._options import Selection

MAX_WINDOW = 16_384
# Reading pauses above either limit. A whole window of small items fits, so the end of a stream is noticed at once.
_MAX_ROWS = MAX_WINDOW
_MAX_BYTES = 16 << 20
# The node returns no more transactions in one batch.
_MAX_PAGE_ROWS = 1024
_PAGE_ENTRY = struct.Struct(">q32xi")

_Page = dict[int, bytes | None]


@dataclass(slots=True, eq=False)
class Row:
    """An item as the stream announces it: a whole message, or a transaction whose bytes come later."""

    sequence: int
    id: str
    item: Message | Delivery
    rewound_at_millis: int
    announced_at: float
    """When it arrived or its timeout was restarted, by `time.monotonic()`."""
    size: int = 0
    """The bytes of a message."""
    withheld: str = ""
    """Why a reader with its own cursor gets only this notice of a message."""


class Feed:
    """Queues the announced rows, and loads the bytes of transactions a page ahead of the reader."""

    def __init__(self, api: Api, response: aiohttp.ClientResponse, envelopes: bool) -> None:
        self.rows: OrderedDict[int, Row] = OrderedDict()
        self.end: PeerError | None = None
        self.progress = 0
        """The node has nothing to send through this cursor, beyond the queued rows."""
        self._api = api
        self._envelopes = envelopes
        self._response = response
        self._queued_bytes = 0
        self._page: _Page = {}
        self._next_page: tuple[int, asyncio.Task[_Page]] | None = None
        self._gap: Gap | None = None
        self._changed = asyncio.Event()
        self._has_room = asyncio.Event()
        self._reader = asyncio.create_task(self._read())

    @classmethod
    async def open(cls, api: Api, selection: Selection | None, query: dict[str, Any]) -> Self:
        """Opens a stream of the selected messages, or else of transactions."""
        query = {name: value for name, value in query.items() if value not in (None, "")} | {"gaps": "true"}
        if selection:
            query |= {"topics": ",".join(selection.terms), "strangers": json.dumps(selection.strangers)}
            query |= {"raw": "true", "blocks": "true"}
        path = f"/{'messages' if selection else 'transactions'}/stream?{urlencode(query)}"
        response = await api.open("GET", path, is_stream=True)
        if "Sorcha-Version" not in response.headers:
            response.close()
            raise too_old()
        return cls(api, response, "envelopes" in query)

    def close(self, cause: object = "the client closed it") -> None:
        self._finish(cause)
        self._reader.cancel()
        self._response.close()
        self._drop_next_page()

    def take_gap(self) -> Gap | None:
        """Returns, once, a gap that follows the queued rows and that no item has reported."""
        gap, self._gap = self._gap, None
        return gap

    def put(self, row: Row) -> None:
        if earlier := self.rows.get(row.sequence):
            self._queued_bytes -= earlier.size
        self._queued_bytes += row.size
        self.rows[row.sequence] = row

    def remove(self, row: Row) -> None:
        if removed := self.rows.pop(row.sequence, None):
            self._queued_bytes -= removed.size
        if len(self.rows) < _MAX_ROWS // 2 and self._queued_bytes < _MAX_BYTES // 2:
            self._has_room.set()

    async def wait(self, seconds: float | None = None) -> None:
        """Waits until something arrives, the stream ends, or the time is over."""
        self._changed.clear()
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._changed.wait()

    def fill(self, row: Row) -> bool:
        """Gives the item its bytes if that needs no request, and returns whether it has them."""
        if isinstance(row.item, Message):
            return True
        if row.sequence not in self._page:
            return False
        # The application has not seen the item without them, and a copy would cost more than the rest of its delivery.
        object.__setattr__(row.item, "data", self._page[row.sequence])
        return True

    async def load(self, row: Row) -> Message | Delivery:
        """Returns the item with its bytes. One request also loads those of the following transactions."""
        if not self.fill(row) and not row.item.retry:
            await self._turn_page(row.sequence)
        if self.fill(row):
            return row.item
        # After a suspension the log may lack the transaction, but a linked peer may still have it.
        data: Any = await find_transaction(self._api, row.id)
        return replace(row.item, data=data)

    async def _turn_page(self, first: int) -> None:
        if self._next_page and self._next_page[0] == first:
            (_, loading), self._next_page = self._next_page, None
            self._page = await loading
        else:
            self._drop_next_page()
            self._page = await self._load_page(first)
        last = max(self._page, default=first)
        following = next((row for row in self.rows.values() if row.sequence > last and not row.item.retry), None)
        if following and not self.end:
            loading = asyncio.create_task(self._load_page(following.sequence))
            # Otherwise asyncio logs the failure of a page that nobody needs any more.
            loading.add_done_callback(lambda task: task.cancelled() or task.exception())
            self._next_page = following.sequence, loading

    def _drop_next_page(self) -> None:
        if self._next_page:
            self._next_page[1].cancel()
        self._next_page = None

    async def _load_page(self, first: int) -> _Page:
        limit = min(_MAX_PAGE_ROWS, max([first, *self.rows]) - first + 1)
        path = f"/transactions/batch?after={first - 1}&limit={limit}{'&envelopes=true' if self._envelopes else ''}"
        try:
            body = await self._api.retry(lambda: self._api.read("GET", path))
        except PeerError as error:
            if error.is_temporary:
                raise
            if error.gap and error.gap.cause == "damaged":
                # The node found the damage after it sent the event. A new stream reports the gap.
                raise unreachable("the next transaction is damaged", error) from None
            return {}
        page: _Page = {}
        start = 0
        while start < len(body):
            sequence, length = _PAGE_ENTRY.unpack_from(body, start)
            start += _PAGE_ENTRY.size
            page[sequence] = None if length < 0 else body[start : start + length]
            start += max(0, length)
        return page

    async def _read(self) -> None:
        parser = EventParser()
        try:
            async with aclosing(self._api.chunks(self._response)) as chunks:
                async for chunk in chunks:
                    for event in parser.push(chunk):
                        if not self.end:
                            self._receive(event)
                    self._changed.set()
                    if len(self.rows) > _MAX_ROWS or self._queued_bytes > _MAX_BYTES:
                        self._has_room.clear()
                        await self._has_room.wait()
        except (PeerError, AttributeError, KeyError, TypeError, ValueError) as error:
            self._finish(error.detail if isinstance(error, PeerError) else f"it is malformed: {error!r}")
        finally:
            self._finish("the node closed it")

    def _receive(self, event: Event) -> None:
        if event.type in (b"message", b"block", b"transaction"):
            for row in _parse_rows(event):
                if row.item.gap:
                    self._gap = None
                self.put(row)
        elif event.type == b"withheld":
            self.put(_parse_rows(event._replace(payload=b""))[0])
        elif event.type == b"progress":
            self.progress = int(event.data)
        elif event.type == b"gap":
            self._gap = parse_gap(json.loads(event.data))
        elif event.type == b"lagged":
            self.end = from_body(event.data, 500)
        elif event.type in (b"taken", b"moved", b"removed"):
            self.end = from_body(event.data, 500)
            self.rows.clear()
            self._queued_bytes = 0

    def _finish(self, cause: object) -> None:
        self.end = self.end or unreachable("the stream ended", cause)
        self._changed.set()


async def find_transaction(api: Api, hash: str) -> bytes | None:
    return await unless("NOT_FOUND", api.retry(lambda: api.read("GET", f"/transactions/{hash}")))


def _parse_rows(event: Event) -> list[Row]:
    members = json.loads(event.data.decode())
    rewound_at, now = members.get("rewoundAt", 0), time.monotonic()
    if event.type == b"transaction":
        delivery = parse_delivery(members)
        return [Row(delivery.sequence, delivery.hash, delivery, rewound_at, now)]
    if event.payload is None:
        raise ValueError("a message has no raw payload")
    is_block, withheld = event.type == b"block", members.get("withheld", "")
    messages = parse_block(members, event.payload) if is_block else [parse_message(members, event.payload)]
    return [Row(each.position, each.id, each, rewound_at, now, len(each.data), withheld) for each in messages]
