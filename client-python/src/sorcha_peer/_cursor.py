"""Reads after a cursor that the application keeps."""

from collections import Counter
from collections.abc import AsyncGenerator, Iterable
from dataclasses import replace
from itertools import islice, takewhile
from typing import Any, Literal

from ._api import Api, log
from ._errors import PeerError
from ._feed import Feed
from ._models import Delivery, Gap, Message, is_expired
from ._options import Selection

Accept = Literal["expired", "retired"]

_MAX_RUN_ITEMS = 1024


class Cursor:
    def __init__(
        self,
        api: Api,
        selection: Selection | None,
        after: int,
        after_id: str | None,
        accept: Iterable[Accept] = (),
        envelopes: bool = False,
    ) -> None:
        """Without a selection, it reads transactions."""
        self._accept = sorted(accept)
        if not set(self._accept) <= {"expired", "retired"}:
            raise ValueError(f"accept: {accept!r} (expected: a list with expired, retired, or both)")
        self._api = api
        self._selection = selection
        self._after, self._after_id = after, after_id
        self._envelopes = envelopes
        self._reported_gap: Gap | None = None
        self._withheld: Counter[str] = Counter()

    async def follow(self) -> AsyncGenerator[list[Any], None]:
        """Yields lists of items, with each gap once and before its item. It reconnects after the last item."""
        failures = 0
        while True:
            feed = None
            try:
                feed = await self._open()
                while True:
                    if feed.rows:
                        yield await self._take(feed)
                        failures = 0
                    elif gap := feed.take_gap():
                        yield self._unreported(gap)
                    elif feed.progress > self._after:
                        self._after, self._after_id = feed.progress, None
                    elif feed.end:
                        raise feed.end
                    else:
                        await feed.wait()
            except PeerError as error:
                await self._api.back_off(error, failures)
                failures += 1
            finally:
                if feed:
                    feed.close()

    def admit(self, item: Message | Delivery) -> Message | Delivery | None:
        """Checks the deadline of an item that the application is about to get. Returns None to drop it."""
        if not isinstance(item, Message):
            return item
        if item.missing:
            log.warning("a reader lacks messages of %s before %s: %s", item.topic, item.id[:10], item.missing)
        if not is_expired(item):
            return item
        if "expired" in self._accept:
            return replace(item, expired=True)
        self._note_withheld(item, "expired")
        return None

    async def _open(self) -> Feed:
        query = {"after": self._after, "afterId" if self._selection else "afterHash": self._after_id}
        query |= {"accept": ",".join(self._accept), "envelopes": "true" if self._envelopes else None}
        return await Feed.open(self._api, self._selection, query)

    async def _take(self, feed: Feed) -> list[Any]:
        first, *others = islice(feed.rows.values(), _MAX_RUN_ITEMS)
        loaded = [(first, await feed.load(first))]
        loaded += [(row, row.item) for row in takewhile(feed.fill, others)]
        items: list[Any] = []
        for row, item in loaded:
            feed.remove(row)
            if row.withheld and isinstance(item, Message):
                self._note_withheld(item, row.withheld)
            else:
                items += (*self._unreported(item.gap), item)
            self._after, self._after_id = row.sequence, row.id
        return items

    def _unreported(self, gap: Gap | None) -> list[Gap]:
        if gap is None or gap == self._reported_gap:
            return []
        self._reported_gap = gap
        return [gap]

    def _note_withheld(self, message: Message, reason: str) -> None:
        """Logs the first one, and again whenever their number has doubled."""
        count = self._withheld[reason] = self._withheld[reason] + 1
        if count.bit_count() == 1:
            log.warning(
                "a reader passed over %s of %s as %s (%d so far)", message.id[:10], message.topic, reason, count
            )
