"""The interface for asyncio. Its calls behave like their blocking counterparts, which describe the arguments."""

import asyncio
import inspect
import ssl
import sys
from collections.abc import AsyncGenerator, Callable, Iterable, Mapping
from datetime import datetime
from types import TracebackType
from typing import Any, Generic, Self, TypeVar

from ._access import FilePath, Finder
from ._api import unless
from ._client import DEFAULT_PATIENCE_SECONDS, Client, TopicSettings, close_timeout, raise_unless_masking
from ._consumer import Consumer, Handlers
from ._cursor import Accept, Cursor
from ._failures import AsyncReceiptFuture
from ._models import Candidate, Delivery, Gap, Message, Receipt, TransactionReceipt
from ._options import FailurePolicy, Shared, Wait, select
from ._outgoing import Outgoing, Payload, prepare, prepare_transaction
from ._readers import AsyncReader, Source, source_of
from ._sigterm import is_terminating
from ._subscription import Start, Subscription
from ._tables import ValueEntry, ValuesReceipt, ValueTable
from ._validator import validate
from ._values import TableRoutes, encode_changes, encode_snapshot

Item = TypeVar("Item", Message, Delivery)


class AsyncPeer:
    """Like `Peer`, for one event loop. Close it, or use it in an `async with` block."""

    def __init__(
        self,
        data_folder: FilePath | None = None,
        *,
        api: str | None = None,
        token: str | None = None,
        token_file: FilePath | None = None,
        ca: FilePath | ssl.SSLContext | None = None,
        patience: float = DEFAULT_PATIENCE_SECONDS,
    ) -> None:
        self._client = Client(Finder(data_folder, api, token, token_file, ca), patience)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        await self._client.close(close_timeout(error))
        raise_unless_masking(self._client.publisher.take_unseen(), error)

    async def close(self, timeout: float | None = None) -> None:
        """Sends the waiting messages, ends all readers, and raises a failure that nobody has seen. See `Peer.close`."""
        error = sys.exception()
        await self._client.close(timeout)
        raise_unless_masking(self._client.publisher.take_unseen(), error)

    def topic(
        self,
        patterns: str,
        *,
        origins: Iterable[str] | None = None,
        valid_keys_only: bool = False,
        strangers: bool = False,
        linger: float = 0,
    ) -> "AsyncTopic":
        """Returns a topic, in which to publish and read messages. See `Peer.topic`."""
        selection = select(patterns, origins, valid_keys_only, strangers)
        return AsyncTopic(self._client, TopicSettings(patterns, selection, linger))

    def values(self, topic: str, *, origin: str | None = None) -> "AsyncValues":
        """Returns a table of the latest values. See `Peer.values`."""
        return AsyncValues(self._client, TableRoutes(topic, origin))

    async def flush(self) -> None:
        """Does what `AsyncTopic.flush` does, for all topics and for transactions."""
        await self._client.publisher.flush()

    async def submit(self, transaction: Payload, *, wait: Wait | None = None) -> TransactionReceipt:
        """Returns when the node has a plain transaction on disk. The same bytes are always safe to submit again."""
        future: asyncio.Future[TransactionReceipt] = asyncio.get_running_loop().create_future()
        _enqueue_awaited(self._client, prepare_transaction(transaction, wait, future))
        return await future

    async def send(self, transaction: Payload, *, wait: Wait | None = None) -> asyncio.Future[TransactionReceipt]:
        """Queues a transaction, and returns the future of its receipt. See `Peer.send`."""
        future: asyncio.Future[TransactionReceipt] = AsyncReceiptFuture()
        await _send(self._client, prepare_transaction(transaction, wait, future))
        return future

    async def find(self, hash: str) -> bytes | None:
        """Returns the bytes of a transaction, or None if neither the node nor a linked peer has them."""
        return await self._client.find(hash)

    async def status(self, hash: str, *, wait: Wait | None = None) -> dict[str, Any] | None:
        """Returns the node's JSON on how far a transaction or envelope has spread, or None if it is unknown."""
        return await self._client.status(hash, wait)

    def transactions(
        self,
        after: int,
        *,
        after_hash: str | None = None,
        envelopes: bool = False,
        on_gap: Callable[[Gap], object] | None = None,
        timeout: float | None = None,
    ) -> AsyncGenerator[Delivery, None]:
        """Does what `AsyncTopic.messages` does, for plain transactions. `envelopes` adds those that carry messages."""
        cursor = Cursor(self._client.api, None, after, after_hash, envelopes=envelopes)
        return AsyncReader(self._client.api, source_of(cursor, on_gap, timeout))

    def subscriber(
        self,
        name: str,
        *,
        after: Start = None,
        since: datetime | None = None,
        shared: Shared | None = None,
        window: int | None = None,
        envelopes: bool = False,
    ) -> "AsyncSubscriber[Delivery]":
        """Does what `AsyncTopic.subscriber` does, for plain transactions. `envelopes` adds those that carry messages."""
        subscription = Subscription(self._client.api, name, None, after, since, shared, window, envelopes=envelopes)
        return AsyncSubscriber(self._client, subscription)

    async def validate(self, check: Callable[[Candidate], object]) -> None:
        """Judges each transaction before the node stores it, until the client is closed or the task is cancelled.

        The function may be a coroutine function. See `Peer.validate`.
        """
        await unless("CLOSED", validate(self._client.api, lambda batch: batch.judge(check)))

    async def request(self, method: str, path: str, json: object = None) -> Any:
        """Calls any other JSON route, such as `request("GET", "/health")`. Only a GET is retried."""
        return await self._client.request(method, path, json)


class AsyncTopic:
    """A topic, or several for reading. The messages of one node in one topic keep the order of their calls."""

    def __init__(self, client: Client, settings: TopicSettings) -> None:
        """Use `AsyncPeer.topic`."""
        self._client = client
        self._settings = settings

    async def publish(
        self,
        payload: Payload,
        *,
        headers: Mapping[str, str] | None = None,
        key: str | None = None,
        expires: float | datetime | None = None,
        wait: Wait | None = None,
    ) -> Receipt:
        """Returns when the node has the message on disk. Concurrent calls share requests. See `Topic.publish`."""
        future: asyncio.Future[Receipt] = asyncio.get_running_loop().create_future()
        message = prepare(self._settings.single_name, payload, headers, key, expires, wait, 0, future)
        _enqueue_awaited(self._client, message)
        return await future

    async def send(
        self,
        payload: Payload,
        *,
        headers: Mapping[str, str] | None = None,
        key: str | None = None,
        expires: float | datetime | None = None,
        wait: Wait | None = None,
    ) -> asyncio.Future[Receipt]:
        """Queues a message, and returns the future of its receipt. It waits only while 64 MiB wait for the node."""
        future: asyncio.Future[Receipt] = AsyncReceiptFuture()
        topic, linger = self._settings.single_name, self._settings.linger
        await _send(self._client, prepare(topic, payload, headers, key, expires, wait, linger, future))
        return future

    async def flush(self) -> None:
        """Waits for all messages of `send`, without lingering. Raises the first failure since the previous flush."""
        await self._client.publisher.flush(self._settings.single_name)

    def messages(
        self,
        after: int,
        *,
        after_id: str | None = None,
        accept: Iterable[Accept] = (),
        on_gap: Callable[[Gap], object] | None = None,
        timeout: float | None = None,
    ) -> AsyncGenerator[Message, None]:
        """Yields the messages after a cursor that the application keeps, without an end. See `Topic.messages`."""
        cursor = Cursor(self._client.api, self._settings.selection, after, after_id, accept)
        return AsyncReader(self._client.api, source_of(cursor, on_gap, timeout))

    def subscriber(
        self,
        name: str,
        *,
        after: Start = None,
        since: datetime | None = None,
        shared: Shared | None = None,
        window: int | None = None,
        count_excess_rejections: bool = False,
    ) -> "AsyncSubscriber[Message]":
        """Returns a subscriber whose cursor the node keeps. See `Topic.subscriber`."""
        api, selection = self._client.api, self._settings.selection
        subscription = Subscription(api, name, selection, after, since, shared, window, count_excess_rejections)
        return AsyncSubscriber(self._client, subscription)


class AsyncValues:
    """One origin's table in one topic. Keys are text, and values are text or bytes."""

    def __init__(self, client: Client, routes: TableRoutes) -> None:
        """Use `AsyncPeer.values`."""
        self._api = client.api
        self._routes = routes

    async def replace(
        self, values: Mapping[str, Payload], *, version: int | None = None, dry_run: bool = False
    ) -> ValuesReceipt:
        """Publishes the whole table, and makes the node its owner. See `Values.replace`."""
        return await self._routes.write(self._api, "PUT", encode_snapshot(values, version), dry_run)

    async def update(self, changes: Mapping[str, Payload | None], *, dry_run: bool = False) -> ValuesReceipt:
        """Sets some keys, and deletes those with None, all at once. Concurrent calls have no fixed order."""
        return await self._routes.write(self._api, "PATCH", encode_changes(changes), dry_run)

    async def get(self) -> ValueTable:
        """Returns the node's copy of the table. Raises `TABLE_UNKNOWN` if it has none yet."""
        return await self._routes.get(self._api)

    async def lookup(self, key: str) -> ValueEntry:
        """Does what `get` does, but reads only one value."""
        return await self._routes.lookup(self._api, key)

    def watch(self, *, timeout: float | None = None) -> AsyncGenerator[ValueTable, None]:
        """Yields the table as soon as the node has it, and after each change or confirmation. See `Values.watch`."""
        return AsyncReader(self._api, Source(self._routes.watch(self._api), None, timeout))


class AsyncSubscriber(Generic[Item]):
    """A named subscriber. An `async with` block creates a new name at once, which fixes its start."""

    def __init__(self, client: Client, subscription: Subscription) -> None:
        """Use `AsyncTopic.subscriber` or `AsyncPeer.subscriber`."""
        self._consumer = Consumer(subscription, client.consumers)

    async def __aenter__(self) -> Self:
        await self._consumer.connect()
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        await self._consumer.close()

    async def consume(
        self,
        handler: Callable[[Item], object],
        *,
        on_late: Callable[[Item], object] | None = None,
        on_expired: Callable[[Item], object] | None = None,
        on_retired: Callable[[Item], object] | None = None,
        on_gap: Callable[[Gap], object] | None = None,
        on_error: Callable[[Exception, Item, int], object] | None = None,
        on_failure: FailurePolicy | None = None,
    ) -> None:
        """Calls the handler for each item and then acknowledges it, until `stop` is called or the task is cancelled.

        Each function may be a coroutine function. See `Subscriber.consume`.
        """
        policy = on_failure or FailurePolicy()
        await self._consumer.run(Handlers(_call, handler, on_late, on_expired, on_retired, on_gap, on_error, policy))

    def stop(self) -> None:
        """Makes `consume` return after the running handler. The handler itself may call this."""
        self._consumer.stop()

    async def change_topics(self) -> None:
        """Lets the node's subscriber of this name read these topics from now on. It is safe to call at every start."""
        await self._consumer.subscription.change_topics()


def _enqueue_awaited(client: Client, item: Outgoing) -> None:
    client.api.require_own_loop()
    item.is_awaited = True
    client.publisher.memory.take(item)
    client.publisher.add(item)


async def _send(client: Client, item: Outgoing) -> None:
    client.api.require_own_loop()
    has_room = client.publisher.memory.take(item)
    client.publisher.add(item)
    if not has_room or is_terminating():
        try:
            await client.publisher.wait_for_room(item.topic)
        except asyncio.CancelledError:
            item.future.cancel()
            raise


async def _call(function: Callable[..., object], *arguments: object) -> None:
    result = function(*arguments)
    if result is not None and inspect.isawaitable(result):
        await result
