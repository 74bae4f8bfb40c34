"""Keeps plain transactions in order. Unlike messages, each has an outcome of its own."""

from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass, replace
from operator import attrgetter

from ._errors import PeerError, copy_of
from ._models import TransactionReceipt
from ._outgoing import TRANSACTIONS, Outgoing
from ._queue import Batch, Queue, Settle

MAX_BATCH_BYTES = 1 << 20
_MAX_WAITING_BATCHES = 16


@dataclass(slots=True, eq=False)
class TransactionBatch(Batch):
    """Its items are those that have no outcome yet."""

    queue: "TransactionQueue"
    is_stored: bool = False
    """Whether the node has them all on disk, or has refused them for good."""
    last_serial: int = 0
    """The transactions up to this one were queued when it was opened, so they have waited at least as long."""


class TransactionQueue(Queue[TransactionBatch]):
    """A wait for copies never holds up later transactions.

    If it would, the batch goes without its wait. Its transactions are then submitted again with it, which stores
    nothing twice.
    """

    def __init__(self, settle: Settle) -> None:
        super().__init__(TRANSACTIONS, settle)
        self._awaiting_copies: deque[Outgoing] = deque()

    def next(self) -> Outgoing | None:
        if self._may_wait() and (first := self._first(self._awaiting_copies)):
            return first
        return self._first(self._unsent) if all(batch.is_stored for batch in self._open) else None

    def take(self, max_bytes: int) -> TransactionBatch:
        if self._may_wait() and self._awaiting_copies:
            items = self._gather(self._awaiting_copies, max_bytes)
            batch = TransactionBatch(self, items, items[0].query, is_stored=True)
        else:
            last_serial = self._unsent[-1].serial
            items = self._gather(self._unsent, max_bytes)
            # The route for a larger transaction does not say when it is on disk.
            waits = self._may_wait() and items[0].size <= MAX_BATCH_BYTES
            batch = TransactionBatch(self, items, items[0].query if waits else "", last_serial=last_serial)
        self._open.append(batch)
        return batch

    def drop_withdrawn(self, batch: TransactionBatch) -> None:
        items, batch.items = batch.items, []
        for item in items:
            if item.future.cancelled():
                self._settle(item, None)
            else:
                batch.items.append(item)

    def conclude(self, batch: TransactionBatch, outcomes: list[TransactionReceipt | PeerError]) -> PeerError | None:
        """Settles the items of an attempt. Those with a temporary refusal stay, and the first one is returned."""
        items, batch.items = batch.items, []
        refusal = None
        for item, outcome in zip(items, outcomes):
            if isinstance(outcome, PeerError):
                if outcome.is_temporary:
                    refusal = refusal or outcome
                    batch.items.append(item)
                else:
                    self._settle(item, outcome)
            elif item.query != batch.query:
                item.is_new = not outcome.already
                self._await_copies([item])
            else:
                # Asking for copies does not make a transaction a repetition.
                self._settle(item, replace(outcome, already=False) if item.is_new else outcome)
        return refusal

    def end(self, batch: TransactionBatch, failure: PeerError | None) -> None:
        batch.has_ended = True
        self._open.remove(batch)
        items, batch.items = batch.items, []
        if failure is None:
            if batch.is_stored:
                self._await_copies(items)
            else:
                self._unsent.extendleft(reversed(items))
            return
        for item in items:
            self._settle(item, copy_of(failure))
        if failure.code == "CLOSED":
            self._fail_queued(failure, blames_earlier=True)
        elif failure.is_temporary and not batch.is_stored:
            # Otherwise the patience of each batch would add to that of the next.
            while self._unsent and self._unsent[0].serial <= batch.last_serial:
                self._settle(self._unsent.popleft(), copy_of(failure, not_sent=True))

    def fail(self, failure: PeerError, blames_earlier: bool) -> None:
        for batch in self._open:
            items, batch.items = batch.items, []
            for item in items:
                self._settle(item, copy_of(failure))
        self._fail_queued(failure, blames_earlier)

    def _fail_queued(self, failure: PeerError, blames_earlier: bool) -> None:
        while self._awaiting_copies:
            self._settle(self._awaiting_copies.popleft(), copy_of(failure))
        while self._unsent:
            self._settle(self._unsent.popleft(), copy_of(failure, blames_earlier))

    def _await_copies(self, items: list[Outgoing]) -> None:
        is_older = items and self._awaiting_copies and items[0].serial < self._awaiting_copies[-1].serial
        self._awaiting_copies.extend(items)
        if is_older:
            self._awaiting_copies = deque(sorted(self._awaiting_copies, key=attrgetter("serial")))

    def _may_wait(self) -> bool:
        return sum(bool(batch.query) for batch in self._open) < _MAX_WAITING_BATCHES

    def _unsettled(self) -> Iterable[list[Outgoing] | deque[Outgoing]]:
        return [*super()._unsettled(), self._awaiting_copies]
