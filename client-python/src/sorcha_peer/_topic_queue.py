"""Keeps the messages of one topic in order, and divides them into batches."""

import asyncio
import uuid
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import chain

from ._errors import PeerError, copy_of
from ._models import Receipt
from ._outgoing import Outgoing

_MAX_OPEN_BATCHES = 2
_MAX_BATCH_MESSAGES = 1024
# The node cannot split a group, and one of this size fits into a priority envelope.
_MAX_GROUP_BYTES = 13 << 10
# Messages stop lingering at this size, because more may not share an envelope.
_MAX_LINGERING_BYTES = 256 << 10


@dataclass(slots=True)
class Group:
    """Messages that share an idempotency key, and are published all or none."""

    key: str
    messages: list[Outgoing]


@dataclass(slots=True, eq=False)
class Batch:
    """Messages that the node publishes in order up to the first failure. Every attempt has the same groups and keys."""

    queue: "TopicQueue"
    groups: list[Group] = field(default_factory=list)
    messages: list[Outgoing] = field(default_factory=list)
    size: int = 0
    receipts: list[Receipt] = field(default_factory=list)
    """Those of its first messages, which are on the node's disk."""
    final_receipts: int = 0
    """How many receipts have the result of their wait."""
    has_response: bool = False
    """Whether the node has reported on its groups, rather than refusing the request as a whole."""
    is_uncertain: bool = False
    """Whether an attempt may have published messages that have no receipt."""
    has_ended: bool = False
    failure: PeerError | None = None

    def first_without_receipt(self) -> range:
        """Returns the indexes of the first group that has no receipts, which is the one that the node has refused."""
        start = 0
        for group in self.groups:
            if start + len(group.messages) > len(self.receipts):
                return range(start, start + len(group.messages))
            start += len(group.messages)
        return range(start, start)

    def first_not_sent(self) -> int:
        """Returns the index from which its messages are certainly unpublished, and did not cause the failure."""
        # A reused key has also stopped every earlier attempt.
        is_certain = self.failure and (not self.is_uncertain or self.failure.code == "KEY_REUSED")
        return self.first_without_receipt().stop if is_certain else len(self.messages)


class TopicQueue:
    """Only the newest open batch may have messages that are not on the node's disk.

    A retry therefore cannot change the order, however many batches wait for copies.
    """

    def __init__(self, topic: str, settle: Callable[[Outgoing, Receipt | PeerError | None], None]) -> None:
        self.topic = topic
        self._settle = settle
        self._open: deque[Batch] = deque()
        self._unsent: deque[Outgoing] = deque()
        self._lingering: list[Outgoing] = []
        self._lingering_bytes = 0
        self._linger_timer: asyncio.TimerHandle | None = None

    def add(self, message: Outgoing, on_lingered: Callable[["TopicQueue"], None]) -> None:
        """`on_lingered` runs when the shortest linger time is over, and must call `stop_lingering`."""
        self._lingering.append(message)
        self._lingering_bytes += message.size
        is_full = len(self._lingering) >= _MAX_BATCH_MESSAGES or self._lingering_bytes >= _MAX_LINGERING_BYTES
        if not message.linger or is_full:
            self.stop_lingering()
            return
        loop = asyncio.get_running_loop()
        end = loop.time() + message.linger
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

    def oldest(self) -> Outgoing | None:
        """Returns the first message that has no outcome yet."""
        messages = self._open[0].messages if self._open else self._unsent or self._lingering
        return messages[0] if messages else None

    def count_unawaited(self) -> int:
        """Returns how many messages have no outcome yet, and no caller who would see their failure."""
        messages = chain(*(batch.messages for batch in self._open), self._unsent, self._lingering)
        return sum(not each.is_awaited and not each.future.done() for each in messages)

    def next(self) -> Outgoing | None:
        """Returns the first message of the next batch, if that may be sent now."""
        if len(self._open) >= _MAX_OPEN_BATCHES:
            return None
        if any(batch.failure or len(batch.receipts) < len(batch.messages) for batch in self._open):
            return None
        return self._first_unsent()

    def take(self, max_bytes: int) -> Batch:
        """Opens a batch that begins with the result of `next`, even if that alone is too large."""
        first = self._unsent.popleft()
        group = Group(first.key or uuid.uuid4().hex, [first])
        group_bytes = first.size
        batch = Batch(self, [group], [first], first.size)
        while len(batch.messages) < _MAX_BATCH_MESSAGES and (message := self._first_unsent()):
            if batch.size + message.size > max_bytes or message.query != first.query:
                break
            if message.key or group.messages[0].key or group_bytes + message.size > _MAX_GROUP_BYTES:
                group, group_bytes = Group(message.key or uuid.uuid4().hex, []), 0
                batch.groups.append(group)
            group.messages.append(self._unsent.popleft())
            group_bytes += message.size
            batch.messages.append(message)
            batch.size += message.size
        self._open.append(batch)
        return batch

    def end(self, batch: Batch, failure: PeerError | None) -> None:
        """Ends the attempts of a batch, and settles messages in order.

        A failure takes all later messages with it. Without one, messages that have no receipt join a new batch.
        """
        batch.has_ended, batch.failure = True, failure
        while self._open and (oldest := self._open[0]).has_ended:
            if oldest.failure and not all(each.has_ended for each in self._open):
                return  # The attempts of later batches would race the application's retry.
            if oldest.failure:
                self.fail(oldest.failure, blames_earlier=True)
                return
            self._open.popleft()
            for message, receipt in zip(oldest.messages, oldest.receipts[: oldest.final_receipts]):
                self._settle(message, receipt)
            self._unsent.extendleft(reversed(oldest.messages[oldest.final_receipts :]))

    def fail(self, failure: PeerError, blames_earlier: bool) -> None:
        """Fails everything after the first receipts, so that no message overtakes the application's retry."""
        self.stop_lingering()
        for place, batch in enumerate(self._open):
            first_not_sent = batch.first_not_sent()
            for index, message in enumerate(batch.messages):
                if place == 0 and index < batch.final_receipts:
                    self._settle(message, batch.receipts[index])
                else:
                    self._settle(message, copy_of(failure, blames_earlier and index >= first_not_sent))
        self._open.clear()
        while self._unsent:
            self._settle(self._unsent.popleft(), copy_of(failure, blames_earlier))

    def _first_unsent(self) -> Outgoing | None:
        while self._unsent and self._unsent[0].future.cancelled():
            self._settle(self._unsent.popleft(), None)
        return self._unsent[0] if self._unsent else None
