"""Passes the items of a named subscriber to a handler, for both blocking code and asyncio."""

import asyncio
import inspect
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from functools import partial
from itertools import islice, takewhile
from typing import Any

from ._acknowledgements import Acknowledgements
from ._api import log, pause_after, unless
from ._errors import PeerError, Reject, shortened
from ._feed import Feed, Row
from ._models import Delivery, Gap, Message, is_expired
from ._options import FailurePolicy, retry_delay
from ._subscription import Subscription

_CLOSE_TIMEOUT_SECONDS = 10
# A shared subscriber has no more unacknowledged items than this.
_MAX_FAILURES = 4096
# Handlers that never await would otherwise keep the event loop from sending acknowledgements.
_MAX_BUSY_SECONDS = 0.002
# A change of threads can take milliseconds, and each step costs time, so a handler gets a run of items at a time.
_MAX_RUN_ITEMS = 1024
_MAX_RUN_SECONDS = 0.05


@dataclass(frozen=True, slots=True)
class Handlers:
    call: Callable[..., Awaitable[None]]
    """Runs one of the application's functions with its arguments, in the place where the application expects it."""
    on_item: Callable[[Any], object]
    on_late: Callable[[Any], object] | None
    on_expired: Callable[[Any], object] | None
    on_retired: Callable[[Any], object] | None
    on_gap: Callable[[Gap], object] | None
    on_error: Callable[[Exception, Any, int], object] | None
    policy: FailurePolicy
    is_blocking: bool = False

    @property
    def accept(self) -> list[str]:
        """The node withholds what has no handler."""
        kinds = {"expired": self.on_expired, "late": self.on_late, "retired": self.on_retired, "loss": self.on_gap}
        return [kind for kind, handler in kinds.items() if handler]

    def choose(self, message: Message) -> Callable[[Any], object]:
        """Without its own handler, a late or retired message comes only when an operator retries it."""
        if message.key_status == "retired" and self.on_retired:
            return self.on_retired
        return self.on_late if message.order != "next" and self.on_late else self.on_item


@dataclass(frozen=True, slots=True)
class _Failure:
    attempts: int
    counted: int
    """How many of the attempts count towards a rejection."""
    retry_at: float
    reason: str


class _ApplicationError(Exception):
    """Carries an error of a listener past the code that retries the node's errors."""

    def __init__(self, error: Exception) -> None:
        self.error = error


class Consumer:
    """Handles one item at a time, and acknowledges it afterwards. Only the event loop's thread may use this."""

    def __init__(self, subscription: Subscription, connected: set["Consumer"]) -> None:
        """The consumer is a member of `connected` for as long as it needs to be closed."""
        self.subscription = subscription
        self.is_interrupted = False
        """Ends a run of items. Any thread may set this before it asks for `stop`."""
        self._connected = connected
        self._acknowledgements = Acknowledgements(subscription, self._end_with)
        self._feed: Feed | None = None
        self._was_connected = False
        self._is_suspended = False
        self._reconnects = 0
        self._failures: dict[str, _Failure] = {}
        self._consecutive_rejections = 0
        self._reported_gap: Gap | None = None
        self._work: asyncio.Task[None] | None = None
        self._is_in_handler = False
        self._is_stopping = False
        self._refusal: PeerError | None = None

    async def connect(self) -> None:
        """Returns once the node knows the subscriber."""

        async def create() -> None:
            # The handlers are not known yet, so the node must set nothing aside.
            feed = await self.subscription.open(not self._was_connected, ["expired", "late", "retired"])
            feed.close()

        if self._work is None:
            await unless("SUBSCRIBER_SUSPENDED", self.subscription.api.retry(create))
            self._was_connected = True

    async def run(self, handlers: Handlers) -> None:
        """Returns after `stop`, or raises the error that has ended the consumer."""
        self.subscription.api.require_own_loop()
        if self._work:
            raise RuntimeError(f"the subscriber {self.subscription.name!r} is already consuming")
        self._connected.add(self)
        self._work = work = asyncio.create_task(self._consume_streams(handlers))
        try:
            await asyncio.wait([work])
        finally:
            try:
                await self.close()
            finally:
                refusal, self._refusal = self._refusal, None
                self._work, self._is_stopping = None, False
        error = refusal if work.cancelled() else work.exception() or refusal
        if error:
            raise error.error if isinstance(error, _ApplicationError) else error

    def stop(self) -> None:
        """Lets the running handler finish, and starts no other."""
        self._is_stopping, self.is_interrupted = True, False
        if self._work and not self._is_in_handler:
            self._work.cancel()

    async def close(self) -> None:
        """Cancels the running handler, and disconnects after the last acknowledgements."""
        try:
            if self._work and not self._work.done():
                self._is_stopping = True
                self._work.cancel()
                await asyncio.wait([self._work], timeout=_CLOSE_TIMEOUT_SECONDS)
            await self._acknowledgements.wait(min(_CLOSE_TIMEOUT_SECONDS, self.subscription.api.patience))
        finally:
            if count := self._acknowledgements.abandon():
                self._warn(f"could not save {count} acknowledgements, so those items may come again")
            self._disconnect()
            self._connected.discard(self)

    def _end_with(self, refusal: PeerError) -> None:
        self._refusal = self._refusal or refusal
        if self._work:
            self.stop()

    def _disconnect(self) -> None:
        if self._feed:
            self._feed.close()
        self._feed = None

    async def _open(self, handlers: Handlers) -> Feed:
        while self._feed is None:
            try:
                self._feed = await self.subscription.open(not self._was_connected, handlers.accept)
                self._was_connected, self._is_suspended = True, False
            except PeerError as error:
                await self._recover(error)
        return self._feed

    async def _recover(self, error: PeerError) -> None:
        """Returns when it is time to open a new stream after this error, or raises it if that would not help."""
        failures, self._reconnects = self._reconnects, self._reconnects + 1
        if error.code == "SUBSCRIBER_SUSPENDED":
            if not self._is_suspended:
                self._is_suspended = True
                self._warn(f"waits for 'sorcha-peer subscribers resume {self.subscription.name}': {error.detail!r}")
            await asyncio.sleep(pause_after(error, failures))
        elif error.code != "SUBSCRIBER_MOVED":
            await self.subscription.api.back_off(error, failures)

    async def _consume_streams(self, handlers: Handlers) -> None:
        while not self._is_stopping:
            feed = await self._open(handlers)
            try:
                await self._consume(feed, handlers)
            except PeerError as error:
                self._disconnect()
                if error.code == "SUBSCRIBER_MOVED":
                    self._failures.clear()
                if not self._is_stopping:
                    # The next stream resumes a subscriber that accepts the loss, or is refused in its turn.
                    if error.code != "SUBSCRIBER_SUSPENDED" or not handlers.on_gap:
                        await self._recover(error)
                    # Otherwise the new stream would repeat items whose acknowledgements are still on their way.
                    await self._acknowledgements.wait()

    async def _consume(self, feed: Feed, handlers: Handlers) -> None:
        busy_until = 0.0
        while not self._is_stopping:
            if time.monotonic() > busy_until:
                await asyncio.sleep(0)
                busy_until = time.monotonic() + _MAX_BUSY_SECONDS
            self._require_current(feed)
            row = self._next(feed)
            if isinstance(row, Row) and self._is_ordinary(feed, row):
                await self._deliver_run(feed, handlers)
            elif isinstance(row, Row):
                await self._deliver(feed, row, handlers)
            elif gap := feed.take_gap():
                await self._report_gap(gap, handlers)
                await self.subscription.confirm(gap)
            elif feed.end and not feed.rows:
                raise feed.end
            else:
                await feed.wait(row)

    def _require_current(self, feed: Feed) -> None:
        """The node sends the rows of an ended stream again, perhaps to another worker. Those before a gap stay ours."""
        if feed.end and (self.subscription.shared or not feed.end.gap or not feed.rows):
            raise feed.end

    def _next(self, feed: Feed) -> Row | float | None:
        """Returns the row to handle now, or the seconds until a retry is due, or None if there is no row."""
        now = time.monotonic()
        wait = None
        outdated = []
        try:
            for row in feed.rows.values():
                is_shared = self.subscription.shared is not None
                if is_shared and (self.subscription.has_expired(row) or row.sequence in self._acknowledgements):
                    # The node has taken it back, or has repeated it just before our acknowledgement arrived.
                    outdated.append(row)
                    continue
                failure = self._failures.get(row.id)
                if failure is None or failure.retry_at <= now:
                    return row
                wait = min(failure.retry_at - now, wait or float("inf"))
                if not is_shared:
                    break
            return wait
        finally:
            for row in outdated:
                feed.remove(row)

    def _is_ordinary(self, feed: Feed, row: Row) -> bool:
        """Returns whether a row needs nothing but a call of the handler."""
        item = row.item
        if self.subscription.shared or item.gap or row.id in self._failures:
            return False
        if not isinstance(item, Message):
            return feed.fill(row)
        return item.order == "next" and item.key_status != "retired" and not item.missing and not is_expired(item)

    async def _deliver_run(self, feed: Feed, handlers: Handlers) -> None:
        candidates = islice(feed.rows.values(), 1 if feed.end else _MAX_RUN_ITEMS)
        rows = list(takewhile(partial(self._is_ordinary, feed), candidates))
        handled: list[Row] = []
        acknowledged = 0
        is_overdue = False

        def must_end() -> bool:
            return self.is_interrupted or self._is_stopping or feed.end is not None or is_overdue

        def handle_blocking() -> object:
            for row in rows:
                if is_expired(row.item):
                    break
                if inspect.iscoroutine(result := handlers.on_item(row.item)):
                    return result
                handled.append(row)
                if must_end():
                    break
            return None

        async def handle_on_loop() -> None:
            busy_until = time.monotonic() + _MAX_BUSY_SECONDS
            for row in rows:
                if is_expired(row.item):
                    break
                if (result := handlers.on_item(row.item)) is not None and inspect.isawaitable(result):
                    await result
                handled.append(row)
                if time.monotonic() > busy_until:
                    acknowledge_handled()
                    await asyncio.sleep(0)
                    busy_until = time.monotonic() + _MAX_BUSY_SECONDS
                if must_end():
                    break

        def acknowledge_handled() -> None:
            nonlocal acknowledged
            for row in handled[acknowledged:]:
                acknowledged += 1
                self._consecutive_rejections = 0
                if not _was_moved(feed):
                    self._acknowledge(feed, row)

        def on_overdue() -> None:
            """Ends the run after the present item, which thereby becomes the oldest that the node waits for."""
            nonlocal is_overdue
            is_overdue = True
            acknowledge_handled()

        self._reconnects = 0
        error = None
        timer = asyncio.get_running_loop().call_later(_MAX_RUN_SECONDS, on_overdue)
        try:
            await self._call(handlers, handle_blocking if handlers.is_blocking else handle_on_loop)
        except _ApplicationError as failed:
            error = failed.error
        finally:
            timer.cancel()
            acknowledge_handled()
        if error and not _was_moved(feed):
            row = rows[len(handled)]
            await self._conclude(feed, row, await self._follow_policy(row, row.item, error, handlers))

    async def _deliver(self, feed: Feed, row: Row, handlers: Handlers) -> None:
        item = await feed.load(row)
        if not await self.subscription.extend(row) and feed.rows.get(row.sequence) is row:
            feed.remove(row)
            return
        if item.gap and row.id not in self._failures:
            await self._report_gap(item.gap, handlers)
        self._require_current(feed)
        if self._is_stopping:
            return
        self._reconnects = 0
        await self._conclude(feed, row, await self._handle(row, item, handlers))

    async def _conclude(self, feed: Feed, row: Row, is_done: bool) -> None:
        if _was_moved(feed):
            return
        if is_done:
            self._acknowledge(feed, row)
        elif not self._is_stopping:
            await self._postpone(feed, row)

    def _acknowledge(self, feed: Feed, row: Row) -> None:
        feed.remove(row)
        self._failures.pop(row.id, None)
        self._acknowledgements.add(row)

    async def _handle(self, row: Row, item: Message | Delivery, handlers: Handlers) -> bool:
        """Makes one attempt, and returns whether the item may be acknowledged."""
        handler = handlers.on_item
        if isinstance(item, Message):
            if item.missing and row.id not in self._failures:
                self._warn(f"lacks messages of {item.topic} before {row.id[:10]}: {item.missing}")
            if is_expired(item):
                if not handlers.on_expired:
                    return await self._record(self.subscription.report_expired(row), f"skipped {row.id[:10]}: expired")
                handler = handlers.on_expired
                item = row.item = replace(item, expired=True)
            else:
                handler = handlers.choose(item)
        try:
            await self._call(handlers, handler, item)
        except _ApplicationError as failed:
            return await self._follow_policy(row, item, failed.error, handlers)
        self._consecutive_rejections = 0
        return True

    async def _follow_policy(self, row: Row, item: Message | Delivery, error: Exception, handlers: Handlers) -> bool:
        if isinstance(error, Reject):
            return await self._reject(row, error)
        policy = handlers.policy
        earlier = self._failures.pop(row.id, _Failure(0, 0, 0, ""))
        attempt = earlier.attempts + 1
        if handlers.on_error:
            await self._call(handlers, handlers.on_error, error, item, attempt)
        else:
            self._warn(f"failed on {row.id[:10]}, attempt {attempt}: {error!r}", error if attempt == 1 else None)
        counted = earlier.counted + await self._counts(error, handlers)
        if policy.reject_after is not None and counted >= policy.reject_after:
            limit = policy.max_consecutive_rejections
            if limit is None or self._consecutive_rejections < limit:
                self._consecutive_rejections += 1
                return await self._reject(row, error)
            if earlier.counted < policy.reject_after:
                self._warn(f"has rejected {limit} items in a row, so its destination may be broken; it retries")
        retry_at = time.monotonic() + retry_delay(policy, attempt)
        self._failures[row.id] = _Failure(attempt, counted, retry_at, _reason(error))
        if len(self._failures) > _MAX_FAILURES:
            del self._failures[next(iter(self._failures))]
        return False

    async def _counts(self, error: Exception, handlers: Handlers) -> bool:
        """Asks the policy in the handler's place, because it is the application's code too."""
        answers: list[bool] = []

        def ask(counts: Callable[[Exception], object]) -> None:
            answers.append(bool(counts(error)))

        if handlers.policy.counts:
            await self._call(handlers, ask, handlers.policy.counts)
        return all(answers)

    async def _reject(self, row: Row, error: Exception) -> bool:
        reason = _reason(error)
        return await self._record(self.subscription.reject(row, reason), f"rejected {row.id[:10]}: {reason!r}")

    async def _record(self, request: Awaitable[None], warning: str) -> bool:
        """Returns whether the node has recorded an unhandled item. A consumer that is stopping waits only briefly."""
        try:
            async with asyncio.timeout(_CLOSE_TIMEOUT_SECONDS if self._is_stopping else None):
                await request
        except TimeoutError:
            return False
        self._warn(warning)
        return True

    async def _postpone(self, feed: Feed, row: Row) -> None:
        """Reports a failure. A shared item goes back to the node, which frees its place for other work."""
        failure = self._failures[row.id]
        if not await self.subscription.report_failure(row, failure.reason):
            del self._failures[row.id]
            feed.remove(row)
            if not self.subscription.shared:
                feed.close("an operator has skipped an item")  # The next stream repeats the rows behind this one.
        elif self.subscription.shared:
            row = feed.rows.get(row.sequence, row)
            feed.remove(row)
            if feed.end or self.subscription.has_expired(row):
                return
            is_released = await self.subscription.release(row, max(0, failure.retry_at - time.monotonic()))
            if not is_released and row.sequence not in feed.rows:
                feed.put(row)

    async def _report_gap(self, gap: Gap, handlers: Handlers) -> None:
        if gap == self._reported_gap:
            return
        if handlers.on_gap:
            await self._call(handlers, handlers.on_gap, gap)
        else:
            self._warn(f"passed a gap: {gap}")
        self._reported_gap = gap

    async def _call(self, handlers: Handlers, function: Callable[..., object], *arguments: object) -> None:
        self._is_in_handler = True
        try:
            await handlers.call(function, *arguments)
        except Exception as error:
            raise _ApplicationError(error) from error
        except asyncio.CancelledError as cancelled:
            if self._work is None or self._work.cancelling():
                raise
            # Something that the handler awaited was cancelled, which must not end the consumer silently.
            raise _ApplicationError(RuntimeError("the handler was cancelled")) from cancelled
        finally:
            self._is_in_handler = False

    def _warn(self, text: str, error: Exception | None = None) -> None:
        log.warning("the subscriber %s %s", self.subscription.name, text, exc_info=error)


def _was_moved(feed: Feed) -> bool:
    """An acknowledgement could undo an operator's move."""
    return feed.end is not None and feed.end.code == "SUBSCRIBER_MOVED"


def _reason(error: Exception) -> str:
    return shortened(str(error) or type(error).__name__)
