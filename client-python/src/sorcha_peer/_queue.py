"""What the queue of a topic and that of transactions have in common."""

import asyncio
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from ._errors import PeerError
from ._models import Receipt, TransactionReceipt
from ._outgoing import Outgoing

Settle = Callable[[Outgoing, Receipt | TransactionReceipt | PeerError | None], None]
"""Ends the wait of an item, without an outcome if its caller has withdrawn it."""

# The node accepts no more transactions in one request, or messages in one envelope.
_MAX_BATCH_ITEMS = 1024
# Messages stop lingering at this size, because more may not share an envelope.
_MAX_LINGERING_BYTES = 256 << 10


@dataclass(slots=True, eq=False)
class Batch:
    """Consecutive items of one queue, which are sent and repeated together."""

    queue: "Queue[Any]"
    items: list[Outgoing]
    query: str
    is_uncertain: bool = False
    """Whether an attempt may have stored items that have no receipt."""
    has_ended: bool = False

    def is_divisible(self, shares_request: bool) -> bool:
        """Returns whether smaller requests could avoid a refusal as too large."""
        return shares_request or len(self.items) > 1


B = TypeVar("B", bound=Batch)


class Queue(ABC, Generic[B]):
    """Only the newest open batch may have items that are not on the node's disk.

    A retry therefore cannot change the order, however many batches wait for copies.
    """

    def __init__(self, topic: str, settle: Settle) -> None:
        self.topic = topic
        self._settle = settle
        self._open: deque[B] = deque()
        self._unsent: deque[Outgoing] = deque()
        self._lingering: list[Outgoing] = []
        self._lingering_bytes = 0
        self._linger_timer: asyncio.TimerHandle | None = None

    @abstractmethod
    def next(self) -> Outgoing | None:
        """Returns the first item of the next batch, if that may be sent now."""

    @abstractmethod
    def take(self, max_bytes: int) -> B:
        """Opens a batch that begins with the result of `next`, even if that alone is too large."""

    @abstractmethod
    def end(self, batch: B, failure: PeerError | None) -> None:
        """Ends the attempts of a batch. Without a failure, the items that have no outcome join a new one."""

    @abstractmethod
    def fail(self, failure: PeerError, blames_earlier: bool) -> None:
        """Fails all items that have no outcome."""

    def add(self, item: Outgoing, on_lingered: Callable[["Queue[B]"], None]) -> None:
        """`on_lingered` runs when the shortest linger time is over, and must call `stop_lingering`."""
        if not item.linger and not self._lingering:
            self._unsent.append(item)
            return
        self._lingering.append(item)
        self._lingering_bytes += item.size
        is_full = len(self._lingering) >= _MAX_BATCH_ITEMS or self._lingering_bytes >= _MAX_LINGERING_BYTES
        if not item.linger or is_full:
            self.stop_lingering()
            return
        loop = asyncio.get_running_loop()
        end = loop.time() + item.linger
        if self._linger_timer is None or end < self._linger_timer.when():
            if self._linger_timer:
                self._linger_timer.cancel()
            self._linger_timer = loop.call_at(end, on_lingered, self)

    def stop_lingering(self) -> None:
        if self._linger_timer:
            self._linger_timer.cancel()
            self._linger_timer = None
        self._unsent.extend(self._lingering)
        self._lingering.clear()
        self._lingering_bytes = 0

    def oldest_serial(self) -> int | None:
        """Returns the serial number of the first item that has no outcome yet."""
        return min((items[0].serial for items in self._unsettled() if items), default=None)

    def count_unawaited(self) -> int:
        """Returns how many items have no outcome yet, and no caller who would see their failure."""
        return sum(not each.is_awaited and not each.future.done() for items in self._unsettled() for each in items)

    def _unsettled(self) -> Iterable[list[Outgoing] | deque[Outgoing]]:
        """Each of these is in the order of the calls."""
        return [*(batch.items for batch in self._open), self._unsent, self._lingering]

    def _first(self, waiting: deque[Outgoing]) -> Outgoing | None:
        """Passes over what the callers have withdrawn."""
        while waiting and waiting[0].future.cancelled():
            self._settle(waiting.popleft(), None)
        return waiting[0] if waiting else None

    def _gather(self, waiting: deque[Outgoing], max_bytes: int) -> list[Outgoing]:
        """Removes the first item, and the following ones that fit and have the same wait."""
        first = waiting.popleft()
        items, size = [first], first.size
        while len(items) < _MAX_BATCH_ITEMS and (item := self._first(waiting)):
            size += item.size
            if size > max_bytes or item.query != first.query:
                break
            items.append(waiting.popleft())
        return items
