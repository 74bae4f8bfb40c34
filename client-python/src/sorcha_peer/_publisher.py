"""Combines transactions, and the messages of all topics, into requests, and repeats those that fail."""

import asyncio
import concurrent.futures
import threading
from collections import Counter
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from ._api import Api, log
from ._errors import PeerError, cancelled, closed, copy_of
from ._exit import at_exit, forget
from ._failures import Failures, Observable
from ._loop import Loop
from ._models import Receipt, TransactionReceipt
from ._outgoing import TRANSACTIONS, Outgoing
from ._publish_routes import publish
from ._queue import Batch, Queue
from ._sigterm import Flush, at_sigterm, forget_sigterm, is_terminating
from ._submit_routes import submit
from ._topic_queue import TopicQueue
from ._transaction_queue import TransactionQueue

# A larger item goes by itself.
_MAX_BULK_BYTES = 512 << 10
_MAX_BULK_TOPICS = 256
# These apply to the bulk requests with the same wait, so that a long wait holds up no other.
_MAX_UNSTORED_REQUESTS = 2
_MAX_OPEN_REQUESTS = 16
# The node remembers an idempotency key for ten minutes. A later retry could publish a second message.
_MAX_PATIENCE_SECONDS = 9 * 60
_MAX_FAILED_TOPICS = 4096
_MAX_NAMED_TOPICS = 5

_MAX_MEMORY_BYTES = 64 << 20
# Each topic can hold this much beyond the limit, so that a backlog of readings does not hold up an alarm.
_TOPIC_RESERVE_BYTES = 16 << 10
_MAX_MEMORY_WITH_RESERVES_BYTES = 80 << 20
# Roughly what the objects of a waiting message take, most of it for its future.
_MESSAGE_OBJECT_BYTES = 2048

_UNCLOSED = "ended before the client was closed: call close, or use a with block"


class Memory:
    """Counts the bytes of the items that have no outcome yet.

    Any thread may call `take`. The other methods are the event loop's, which never waits for the lock, because a signal
    handler may wait for the loop while its thread holds that.
    """

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._taken = 0
        self._released = 0
        self._by_topic: Counter[str] = Counter()

    def take(self, message: Outgoing) -> bool:
        """Returns whether all topics still have room. If not, the message is accepted too, but its sender must wait."""
        with self._lock:
            self._taken += message.size + _MESSAGE_OBJECT_BYTES
        return self._taken - self._released <= _MAX_MEMORY_BYTES

    def assign(self, message: Outgoing) -> None:
        self._by_topic[message.topic] += message.size + _MESSAGE_OBJECT_BYTES

    def release(self, message: Outgoing) -> None:
        self._released += message.size + _MESSAGE_OBJECT_BYTES
        self._by_topic[message.topic] -= message.size + _MESSAGE_OBJECT_BYTES
        if not self._by_topic[message.topic]:
            del self._by_topic[message.topic]

    def has_room(self, topic: str) -> bool:
        has_reserve = self._by_topic[topic] <= _TOPIC_RESERVE_BYTES
        return self._taken - self._released <= (_MAX_MEMORY_WITH_RESERVES_BYTES if has_reserve else _MAX_MEMORY_BYTES)


@dataclass(slots=True, eq=False)
class _Request:
    query: str
    post: Callable[[Api, Any, Callable[[], None]], Awaitable[list[PeerError | None]]]
    """Makes one attempt of some batches, reports when the node has stored items, and returns each one's failure."""
    patience: float
    batches: list[Batch] = field(default_factory=list)
    size: int = 0
    is_stored: bool = False


class Publisher:
    """A request takes what has gathered in all topics that are ready and have the same wait.

    Transactions count as one more topic, which has requests of its own. After a failure, each topic repeats its own
    batch. Except for `memory` and `is_closed`, only the event loop's thread may use this.
    """

    def __init__(self, api: Api) -> None:
        self.memory = Memory()
        self._api = api
        self._queues: dict[str, Queue[Any]] = {}
        # The queues that may have something to send, the longest waiting first.
        self._offered: dict[Queue[Any], None] = {}
        self._bulk_requests: set[_Request] = set()
        self._tasks: set[asyncio.Task[Any]] = set()
        # The failures of each topic that no caller was sure to see, until a flush raises the first.
        self._failures: dict[str, Failures] = {}
        # The code of each topic's last logged failure, until a message succeeds there.
        self._logged: dict[str, str] = {}
        self._loop_watch: AsyncGenerator[None, None] | None = None
        self._progress = asyncio.Event()
        self._max_request_bytes = _MAX_BULK_BYTES
        self._serial = 0
        self._is_scheduled = False
        self.is_closed = False

    def add(self, message: Outgoing) -> None:
        """Queues a message or transaction for which `memory.take` was called."""
        self.memory.assign(message)
        if self.is_closed:
            self._settle(message, closed())
            return
        if not self._queues:
            self._guard()
        queue = self._queues.get(message.topic)
        if queue is None:
            topic, settle = message.topic, self._settle
            queue = self._queues[topic] = (
                TransactionQueue(settle) if topic == TRANSACTIONS else TopicQueue(topic, settle)
            )
        self._serial += 1
        message.serial = self._serial
        queue.add(message, self._stop_lingering)
        self._offer(queue)

    async def wait_for_room(self, topic: str) -> None:
        if not self.memory.has_room(topic):
            for queue in self._queues.values():
                self._stop_lingering(queue)
        # After SIGTERM, a message that `send` has returned for might miss the last flush.
        while not self.memory.has_room(topic) or is_terminating():
            await self._progress.wait()

    async def drain(self, topic: str | None = None) -> None:
        """Sends what lingers in one topic or in all, and waits until the present messages have an outcome."""
        if self._queues:
            self._api.require_own_loop()
        last = self._serial
        queues = [queue for queue in self._queues.values() if topic in (None, queue.topic)]
        for queue in queues:
            self._stop_lingering(queue)
        for queue in queues:
            while (oldest := queue.oldest_serial()) and oldest <= last:
                await self._progress.wait()

    async def flush(self, topic: str | None = None) -> None:
        await self.drain(topic)
        names = [name for name in self._failures if topic in (None, name)]
        for name in names:
            self._logged.pop(name, None)
        failures = [self._failures.pop(name) for name in names]
        if failures:
            raise failures[0].first

    def take_unseen(self) -> PeerError | None:
        """Returns, once, a failure that the program has not seen. Any thread may call this after `abort`."""
        all_failures, self._failures = self._failures, {}
        for topic, failures in all_failures.items():
            if failures.unseen:
                failures.first.add_note(f"{failures.unseen} {_items_of(topic)} have failed, and nobody has noticed")
                return failures.first
        return None

    def describe_losses(self) -> list[str]:
        """Another thread calls this when the process ends."""
        losses = [
            f"{failures.unseen} {_items_of(topic)} have failed: {str(failures.first)!r}"
            for topic, failures in list(self._failures.items())
            if failures.unseen
        ]
        return losses[:_MAX_NAMED_TOPICS] + ([unsent] if (unsent := _describe_unsent(self._count_unsent())) else [])

    async def abort(self, reason: str) -> None:
        """Fails the remaining messages, some of which the node may have accepted."""
        self.is_closed = True
        self._report_unsent(reason)
        for task in self._tasks:
            task.cancel()
        for queue in self._queues.values():
            queue.fail(closed(), blames_earlier=False)
        self._queues.clear()
        self._offered.clear()
        self._wake()
        await asyncio.gather(*self._tasks, return_exceptions=True)

    def _guard(self) -> None:
        """Makes sure that waiting messages are reported if the event loop or the process ends."""
        at_exit(self._report_at_exit)
        loop = asyncio.get_running_loop()
        if not isinstance(loop, Loop):  # A `Peer` does this earlier, on the sender's thread.
            at_sigterm(self, Flush(lambda: asyncio.run_coroutine_threadsafe(self.drain(), loop), self.describe_losses))
        if self._loop_watch is None:
            self._loop_watch = self._abort_when_loop_ends()
            with suppress(StopIteration):
                self._loop_watch.asend(None).__await__().send(None)

    async def _abort_when_loop_ends(self) -> AsyncGenerator[None, None]:
        """The only notice that an event loop gives of its end is to close the generators that have begun on it."""
        try:
            yield
        finally:
            if self._queues:
                await self.abort(f"the event loop {_UNCLOSED}")

    def _report_at_exit(self) -> None:
        self._report_unsent(f"the program {_UNCLOSED}")

    def _unguard(self) -> None:
        forget(self._report_at_exit)
        forget_sigterm(self)

    def _count_unsent(self) -> dict[str, int]:
        return {topic: count for topic, queue in list(self._queues.items()) if (count := queue.count_unawaited())}

    def _report_unsent(self, reason: str) -> None:
        self._unguard()
        if counts := self._count_unsent():
            log.warning("%s, because %s", _describe_unsent(counts), reason)
            self._logged = dict.fromkeys(counts, "CLOSED")

    def _settle(self, message: Outgoing, outcome: Receipt | TransactionReceipt | PeerError | None) -> None:
        self.memory.release(message)
        try:
            if isinstance(outcome, PeerError):
                self._note_failure(message, outcome)
                message.future.set_exception(outcome)
                if isinstance(message.future, asyncio.Future):
                    asyncio.Future.exception(message.future)  # Otherwise asyncio logs each one again.
            elif outcome:
                self._logged.pop(message.topic, None)
                message.future.set_result(outcome)
        except (asyncio.InvalidStateError, concurrent.futures.InvalidStateError):
            pass  # Its caller has cancelled it.

    def _note_failure(self, message: Outgoing, error: PeerError) -> None:
        if message.is_awaited or message.future.cancelled():
            return
        if self._logged.get(message.topic) != error.code:
            action = "submitting a transaction" if message.topic == TRANSACTIONS else f"publishing in {message.topic}"
            log.warning("%s failed: %r", action, str(error))
            self._logged[message.topic] = error.code
            if len(self._logged) > _MAX_FAILED_TOPICS:
                del self._logged[next(iter(self._logged))]
        if message.topic not in self._failures and len(self._failures) < _MAX_FAILED_TOPICS:
            self._failures[message.topic] = Failures(copy_of(error, error.not_sent))
        if (failures := self._failures.get(message.topic)) and isinstance(message.future, Observable):
            failures.add(message.future)

    def _wake(self) -> None:
        self._progress.set()
        self._progress.clear()

    def _stop_lingering(self, queue: Queue[Any]) -> None:
        queue.stop_lingering()
        self._offer(queue)

    def _offer(self, queue: Queue[Any]) -> None:
        self._offered[queue] = None
        self._schedule()

    def _schedule(self) -> None:
        """The calls of one turn of the event loop share a request."""
        if not self._is_scheduled and not self.is_closed:
            self._is_scheduled = True
            asyncio.get_running_loop().call_soon(self._send_requests)

    def _send_requests(self) -> None:
        self._is_scheduled = False
        requests: list[_Request] = []
        for queue in list(self._offered):
            while (first := queue.next()) and (request := self._find_request(first, requests)):
                batch = queue.take(self._max_request_bytes - request.size)
                request.batches.append(batch)
                request.size += sum(item.size for item in batch.items)
            if first:
                continue
            if queue.oldest_serial() is None and self._queues.get(queue.topic) is queue:
                del self._queues[queue.topic]
                if not self._queues:
                    self._unguard()
            del self._offered[queue]
        for request in requests:
            shared = self._start(self._attempt(request, request.batches))
            shared.add_done_callback(partial(self._on_attempted, request))
            for index, batch in enumerate(request.batches):
                self._start(self._follow(request, index, shared)).add_done_callback(partial(self._on_followed, batch))
        self._wake()

    def _find_request(self, message: Outgoing, unsent: list[_Request]) -> _Request | None:
        """Finds an unsent request with room for a message, or adds one unless too many are open."""
        if message.topic == TRANSACTIONS:
            unsent.append(_Request(message.query, submit, self._api.patience))
            return unsent[-1]
        is_bulk = message.size <= self._max_request_bytes
        patience = min(self._api.patience, _MAX_PATIENCE_SECONDS)
        request = _Request(message.query, partial(publish, is_bulk=is_bulk), patience)
        if is_bulk:
            alike = [each for each in self._bulk_requests if each.query == message.query]
            for each in alike:
                has_room = len(each.batches) < _MAX_BULK_TOPICS and each.size + message.size <= self._max_request_bytes
                if has_room and each in unsent:
                    return each
            if len(alike) >= _MAX_OPEN_REQUESTS or sum(not each.is_stored for each in alike) >= _MAX_UNSTORED_REQUESTS:
                return None
            self._bulk_requests.add(request)
        unsent.append(request)
        return request

    def _start(self, work: Coroutine[Any, Any, Any]) -> asyncio.Task[Any]:
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        return task

    def _on_attempted(self, request: _Request, _: object) -> None:
        self._bulk_requests.discard(request)
        self._schedule()

    def _on_followed(self, batch: Batch, _: object) -> None:
        """Programs and `asyncio.run` end by cancelling all tasks, including those that have not begun."""
        if not batch.has_ended and not self.is_closed:
            batch.is_uncertain = True
            batch.queue.end(batch, cancelled())
            self._offer(batch.queue)

    async def _attempt(self, request: _Request, batches: list[Batch]) -> list[PeerError | None]:
        """Returns the failure of each batch."""

        def on_stored() -> None:
            request.is_stored = True
            for batch in batches:
                self._offer(batch.queue)

        try:
            failures = await request.post(self._api, batches, on_stored)
        except PeerError as error:
            failures = [copy_of(error) for _ in batches]
        for batch, failure in zip(batches, failures):
            if failure and failure.is_temporary and failure.code not in ("QUEUE_FULL", "DISK_LOW"):
                batch.is_uncertain = True
        return failures

    async def _follow(self, request: _Request, index: int, shared: asyncio.Task[list[PeerError | None]]) -> None:
        """Waits for the first attempt of a batch, and repeats it after temporary failures."""
        batch = request.batches[index]
        attempts = 0

        async def attempt() -> None:
            nonlocal attempts
            attempts += 1
            failure = (await shared)[index] if attempts == 1 else (await self._attempt(request, [batch]))[0]
            if failure:
                raise failure

        try:
            await self._api.retry(attempt, request.patience)
            batch.queue.end(batch, None)
        except PeerError as error:
            if error.status == 413 and batch.is_divisible(len(request.batches) > 1):
                # Smaller requests show which item is too large, if any is.
                self._max_request_bytes = min(self._max_request_bytes, request.size // 2)
                batch.queue.end(batch, None)
            else:
                batch.queue.end(batch, error)
        except Exception as error:  # noqa: BLE001
            # Its callers would otherwise wait for ever.
            batch.is_uncertain = True
            batch.queue.end(
                batch, PeerError("INTERNAL", 500, f"the client failed with {type(error).__name__}: {error}")
            )
        self._offer(batch.queue)


def _items_of(topic: str) -> str:
    return "transactions" if topic == TRANSACTIONS else f"messages in {topic}"


def _describe_unsent(counts: dict[str, int]) -> str:
    topics = [topic for topic in counts if topic != TRANSACTIONS]
    names = ", ".join(topics[:_MAX_NAMED_TOPICS]) + (" and others" if len(topics) > _MAX_NAMED_TOPICS else "")
    parts = [f"{counts[TRANSACTIONS]} transactions"] if TRANSACTIONS in counts else []
    parts += [f"{sum(counts[topic] for topic in topics)} messages in {names}"] if topics else []
    return f"{' and '.join(parts)} may be unpublished" if parts else ""
