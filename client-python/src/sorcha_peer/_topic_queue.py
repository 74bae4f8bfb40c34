"""Keeps the messages of one topic in order, and divides them into batches."""

import uuid
from dataclasses import dataclass, field

from ._errors import PeerError, copy_of
from ._models import Receipt
from ._outgoing import Outgoing
from ._queue import Batch, Queue

_MAX_OPEN_BATCHES = 2
# The node cannot split a group, and one of this size fits into a priority envelope.
_MAX_GROUP_BYTES = 13 << 10


@dataclass(slots=True)
class Group:
    """Messages that share an idempotency key, and are published all or none."""

    key: str
    messages: list[Outgoing]


@dataclass(slots=True, eq=False)
class TopicBatch(Batch):
    """Messages that the node publishes in order up to the first failure. Every attempt has the same groups and keys."""

    groups: list[Group] = field(default_factory=list)
    receipts: list[Receipt] = field(default_factory=list)
    """Those of its first messages, which are on the node's disk."""
    final_receipts: int = 0
    """How many receipts have the result of their wait."""
    has_response: bool = False
    """Whether the node has reported on its groups, rather than refusing the request as a whole."""
    failure: PeerError | None = None

    def is_divisible(self, shares_request: bool) -> bool:
        if self.final_receipts < len(self.receipts):
            return False
        return len(self.first_without_receipt()) > 1 if self.has_response else shares_request or len(self.items) > 1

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
        return self.first_without_receipt().stop if is_certain else len(self.items)


class TopicQueue(Queue[TopicBatch]):
    def next(self) -> Outgoing | None:
        if len(self._open) >= _MAX_OPEN_BATCHES:
            return None
        if any(batch.failure or len(batch.receipts) < len(batch.items) for batch in self._open):
            return None
        return self._first(self._unsent)

    def take(self, max_bytes: int) -> TopicBatch:
        messages = self._gather(self._unsent, max_bytes)
        groups: list[Group] = []
        room = 0
        for message in messages:
            if message.key or message.size > room:
                groups.append(Group(message.key or uuid.uuid4().hex, []))
                room = 0 if message.key else _MAX_GROUP_BYTES
            groups[-1].messages.append(message)
            room -= message.size
        batch = TopicBatch(self, messages, messages[0].query, groups=groups)
        self._open.append(batch)
        return batch

    def end(self, batch: TopicBatch, failure: PeerError | None) -> None:
        """Settles messages in order. A failure takes all later messages with it."""
        batch.has_ended, batch.failure = True, failure
        while self._open and (oldest := self._open[0]).has_ended:
            if oldest.failure and not all(each.has_ended for each in self._open):
                return  # The attempts of later batches would race the application's retry.
            if oldest.failure:
                self.fail(oldest.failure, blames_earlier=True)
                return
            self._open.popleft()
            for message, receipt in zip(oldest.items, oldest.receipts[: oldest.final_receipts]):
                self._settle(message, receipt)
            self._unsent.extendleft(reversed(oldest.items[oldest.final_receipts :]))

    def fail(self, failure: PeerError, blames_earlier: bool) -> None:
        """Fails everything after the first receipts, so that no message overtakes the application's retry."""
        self.stop_lingering()
        for place, batch in enumerate(self._open):
            first_not_sent = batch.first_not_sent()
            for index, message in enumerate(batch.items):
                if place == 0 and index < batch.final_receipts:
                    self._settle(message, batch.receipts[index])
                else:
                    self._settle(message, copy_of(failure, blames_earlier and index >= first_not_sent))
        self._open.clear()
        while self._unsent:
            self._settle(self._unsent.popleft(), copy_of(failure, blames_earlier))
