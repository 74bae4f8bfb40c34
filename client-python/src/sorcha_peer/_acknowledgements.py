"""Sends a consumer's acknowledgements in the background."""

import asyncio
from collections.abc import Callable

from ._errors import PeerError
from ._feed import Row
from ._subscription import Subscription

# The node accepts no more in one request.
_MAX_SEQUENCES = 4096


class Acknowledgements:
    """One request at a time takes all that have gathered. The node's window limits how many that can be."""

    def __init__(self, subscription: Subscription, on_refusal: Callable[[PeerError], None]) -> None:
        self._subscription = subscription
        self._on_refusal = on_refusal
        # For each sequence, the time of its rewind and whether it is a retry.
        self._pending: dict[int, tuple[int, bool]] = {}
        self._sender: asyncio.Task[None] | None = None

    def __contains__(self, sequence: int) -> bool:
        return sequence in self._pending

    def add(self, row: Row) -> None:
        self._pending[row.sequence] = row.rewound_at_millis, row.item.retry
        if self._sender is None or self._sender.done():
            self._sender = asyncio.create_task(self._send())

    async def wait(self, seconds: float | None = None) -> None:
        """Waits until the node has responded to all of them, or the time is over."""
        if self._sender:
            await asyncio.wait([self._sender], timeout=seconds)

    def abandon(self) -> int:
        """Stops sending, and returns how many are not saved."""
        if self._sender:
            self._sender.cancel()
        self._sender = None
        count = len(self._pending)
        self._pending.clear()
        return count

    async def _send(self) -> None:
        failures = 0
        try:
            while self._pending:
                sequences = self._next_sequences()
                try:
                    await self._subscription.acknowledge(sequences, self._pending[sequences[0]][0])
                except PeerError as error:
                    await self._subscription.api.back_off(error, failures)
                    failures += 1
                else:
                    failures = 0
                    for sequence in sequences:
                        del self._pending[sequence]
        except PeerError as refusal:
            self._on_refusal(refusal)

    def _next_sequences(self) -> list[int]:
        """A retried item goes by itself, because a higher sequence does not cover it."""
        first = _, is_retry = next(iter(self._pending.values()))
        sequences: list[int] = []
        for sequence, pending in self._pending.items():
            if sequences and (pending != first or is_retry or len(sequences) == _MAX_SEQUENCES):
                break
            sequences.append(sequence)
        return sequences
