"""The interface for blocking code."""

import ssl
import sys
from collections.abc import Callable, Coroutine, Generator, Iterable, Mapping
from concurrent.futures import Future
from contextlib import suppress
from datetime import datetime
from functools import partial
from types import TracebackType
from typing import Any, Generic, Self, TypeVar

from ._access import FilePath, Finder
from ._client import DEFAULT_PATIENCE_SECONDS, Client, TopicSettings, close_timeout, raise_unless_masking
from ._consumer import Consumer, Handlers
from ._cursor import Accept, Cursor
from ._engine import Engine
from ._errors import PeerError
from ._models import Candidate, Delivery, Gap, Message, Receipt, TransactionReceipt
from ._options import FailurePolicy, Shared, Wait, select
from ._outgoing import Payload, prepare, prepare_transaction
from ._readers import Reader, Source, source_of
from ._subscription import Start, Subscription
from ._tables import ValueEntry, ValuesReceipt, ValueTable
from ._threads import serve_handlers
from ._validator import validate
from ._values import TableRoutes, encode_changes, encode_snapshot

T = TypeVar("T")
Item = TypeVar("Item", Message, Delivery)


class Peer:
    """A client of a running node, which any number of threads can share. Close it, or use it in a `with` block.

    After a fork, it opens new connections in the child, and leaves the waiting messages to the parent.

    Args:
        data_folder: The folder of a node on this machine. Its address and token are read there, also after a restart.
        api: The URL of a node, such as `https://peer-1.example.org:5002`, in place of a folder.
        token: The application's token. The default is the folder's own, which has all rights.
        token_file: A file with the token. It is read again when the node refuses the token.
        ca: A PEM file with the certificates that may sign that of `api`, or a whole TLS context.
        patience: For how many seconds a request is repeated after temporary failures. Readers never give up.
    """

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
        self._last_engine = Engine(Finder(data_folder, api, token, token_file, ca), patience)

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        raise_unless_masking(self._last_engine.close(close_timeout(error)), error)

    def close(self, timeout: float | None = None) -> None:
        """Sends the waiting messages, runs their callbacks, and ends all readers.

        Messages that have no receipt after the timeout fail with `CLOSED`. If the program has seen a failure of `send`
        neither in its future nor in a `flush`, this raises it, unless another exception is being handled.
        """
        raise_unless_masking(self._last_engine.close(timeout), sys.exception())

    def topic(
        self,
        patterns: str,
        *,
        origins: Iterable[str] | None = None,
        valid_keys_only: bool = False,
        strangers: bool = False,
        linger: float = 0,
    ) -> "Topic":
        """Returns a topic, in which to publish and read messages. It need not be created.

        Args:
            patterns: A name such as `stock.eu`. Readers can also give `stock.*`, `*`, or several of these with commas.
            origins: Reads only the messages of these members, by name or full ID. By default any member is trusted.
            valid_keys_only: Reads only the messages whose key was valid when they reached the node.
            strangers: Also reads the messages of keys that were never admitted to publish in the topic.
            linger: Gathers the messages of `send` for up to this many seconds, so that they share an envelope.
        """
        return Topic(self, TopicSettings(patterns, select(patterns, origins, valid_keys_only, strangers), linger))

    def values(self, topic: str, *, origin: str | None = None) -> "Values":
        """Returns a table of the latest values. The node must have its topic in the setting `Topics.Values`.

        Args:
            topic: A name such as `all.prices`.
            origin: The member whose table to read, by name or full ID. The default is the node's own table, which is
                the only one that it can write.
        """
        return Values(self, TableRoutes(topic, origin))

    def flush(self) -> None:
        """Does what `Topic.flush` does, for all topics and for transactions."""
        self._run(lambda client: client.publisher.flush())

    def submit(self, transaction: Payload, *, wait: Wait | None = None) -> TransactionReceipt:
        """Returns when the node has a plain transaction on disk. The same bytes are always safe to submit again.

        Concurrent calls share requests, and the node stores their transactions in the order of the calls.
        """
        receipt: TransactionReceipt = self._engine().deliver(partial(prepare_transaction, transaction, wait))
        return receipt

    def send(self, transaction: Payload, *, wait: Wait | None = None) -> Future[TransactionReceipt]:
        """Queues a transaction as `submit` does, but returns at once, so that many share a request.

        It is like `Topic.send`, except that a transaction which the node refuses for good fails alone, and that a
        receipt does not wait for the copies of earlier transactions.
        """
        return self._engine().send(partial(prepare_transaction, transaction, wait))

    def find(self, hash: str) -> bytes | None:
        """Returns the bytes of a transaction, or None if neither the node nor a linked peer has them."""
        return self._run(lambda client: client.find(hash))

    def status(self, hash: str, *, wait: Wait | None = None) -> dict[str, Any] | None:
        """Returns the node's JSON on how far a transaction or envelope has spread, or None if it is unknown."""
        return self._run(lambda client: client.status(hash, wait))

    def transactions(
        self,
        after: int,
        *,
        after_hash: str | None = None,
        envelopes: bool = False,
        on_gap: Callable[[Gap], object] | None = None,
        timeout: float | None = None,
    ) -> Generator[Delivery, None, None]:
        """Does what `Topic.messages` does, for plain transactions. `envelopes` adds those that carry messages."""
        engine = self._engine()
        cursor = Cursor(engine.client.api, None, after, after_hash, envelopes=envelopes)
        return Reader(engine.loop, source_of(cursor, on_gap, timeout))

    def subscriber(
        self,
        name: str,
        *,
        after: Start = None,
        since: datetime | None = None,
        shared: Shared | None = None,
        window: int | None = None,
        envelopes: bool = False,
    ) -> "Subscriber[Delivery]":
        """Does what `Topic.subscriber` does, for plain transactions. `envelopes` adds those that carry messages."""
        engine = self._engine()
        return Subscriber(
            engine, Subscription(engine.client.api, name, None, after, since, shared, window, envelopes=envelopes)
        )

    def validate(self, check: Callable[[Candidate], object]) -> None:
        """Judges, on this thread, each transaction before the node stores it, until the client is closed.

        The node needs the setting `TransactionDistribution.Validate`, and the token the right `validate`. It continues
        after restarts of the node.

        Args:
            check: Accepts a transaction by returning, and rejects it by raising `Invalid` or returning False. `TryLater`
                gives no verdict yet. After three other exceptions, the node sets a received transaction aside for an
                operator, and refuses a submitted one. Judge a received transaction only by its bytes, or nodes end up
                with different transactions.
        """
        engine = self._engine()
        try:
            serve_handlers(
                engine.loop, lambda call: validate(engine.client.api, lambda batch: call(batch.judge_blocking, check))
            )
        except PeerError as error:
            if error.code != "CLOSED":
                raise

    def request(self, method: str, path: str, json: object = None) -> Any:
        """Calls any other JSON route, such as `request("GET", "/health")`. Only a GET is retried."""
        return self._run(lambda client: client.request(method, path, json))

    def _engine(self) -> Engine:
        engine = self._last_engine = self._last_engine.in_this_process()
        return engine

    def _run(self, work: Callable[[Client], Coroutine[Any, Any, T]]) -> T:
        engine = self._engine()
        return engine.loop.run(lambda: work(engine.client))


class Topic:
    """A topic, or several for reading. The messages of one node in one topic keep the order of their calls."""

    def __init__(self, peer: Peer, settings: TopicSettings) -> None:
        """Use `Peer.topic`."""
        self._peer = peer
        self._settings = settings

    def publish(
        self,
        payload: Payload,
        *,
        headers: Mapping[str, str] | None = None,
        key: str | None = None,
        expires: float | datetime | None = None,
        wait: Wait | None = None,
    ) -> Receipt:
        """Returns when the node has the message on disk. It never lingers.

        After a temporary error, the node may have accepted the message nevertheless.

        Args:
            payload: Bytes, or text that is sent as UTF-8.
            headers: Up to 16, of 2 KiB in total. A name has 1 to 64 of `a-z`, `0-9` and `-`.
            key: An idempotency key, which makes it safe to publish again after a restart of the application. The
                client's own retries need none.
            expires: The deadline after which no handler starts on the message, as an aware `datetime` or as Unix
                seconds, such as `time.time() + 600`. If you publish again with the same key, repeat it unchanged.
            wait: Waits for other nodes too. Check `reached` in the receipt.
        """
        topic = self._settings.single_name
        receipt: Receipt = self._peer._engine().deliver(
            partial(prepare, topic, payload, headers, key, expires, wait, 0)
        )
        return receipt

    def send(
        self,
        payload: Payload,
        *,
        headers: Mapping[str, str] | None = None,
        key: str | None = None,
        expires: float | datetime | None = None,
        wait: Wait | None = None,
    ) -> Future[Receipt]:
        """Queues a message as `publish` does, but returns at once, so that many messages share a request.

        It blocks only while 64 MiB wait for the node. If a message fails, those behind it in the topic fail with
        `not_sent`. The future's callbacks run in order on a thread of their own, and may block or publish.
        """
        topic, linger = self._settings.single_name, self._settings.linger
        return self._peer._engine().send(partial(prepare, topic, payload, headers, key, expires, wait, linger))

    def flush(self) -> None:
        """Waits for all messages of `send`, without lingering. Raises the first failure since the previous flush."""
        topic = self._settings.single_name
        self._peer._run(lambda client: client.publisher.flush(topic))

    def messages(
        self,
        after: int,
        *,
        after_id: str | None = None,
        accept: Iterable[Accept] = (),
        on_gap: Callable[[Gap], object] | None = None,
        timeout: float | None = None,
    ) -> Generator[Message, None, None]:
        """Yields the messages after a cursor that the application keeps, and then each new one.

        It passes over expired messages and those of retired keys, with a warning. It yields late ones, whose `order`
        is not `next`, because nothing else would keep them.

        It continues after restarts of the node. It raises `CURSOR_TOO_OLD` if later messages are gone; to accept that,
        continue after the error's `gap.through`.

        Args:
            after: The position of the last message that was handled, or 0 for the oldest.
            after_id: That message's ID. If the node has another one there, it refuses with `CURSOR_AHEAD`.
            accept: Also yields the messages that are `expired`, or whose key is `retired`.
            on_gap: Learns that messages are or may be missing. The default logs a warning.
            timeout: Raises `TimeoutError` after a wait of this many seconds for the next message, whether the topic is
                quiet or the node is away. The iterator stays usable, as it does after a cancelled or interrupted wait.
        """
        engine = self._peer._engine()
        cursor = Cursor(engine.client.api, self._settings.selection, after, after_id, accept)
        return Reader(engine.loop, source_of(cursor, on_gap, timeout))

    def subscriber(
        self,
        name: str,
        *,
        after: Start = None,
        since: datetime | None = None,
        shared: Shared | None = None,
        window: int | None = None,
        count_excess_rejections: bool = False,
    ) -> "Subscriber[Message]":
        """Returns a subscriber whose cursor the node keeps.

        Args:
            name: 1 to 64 of `a-z`, `0-9`, `.`, `_` and `-`.
            after: A cursor after which a new name starts, or `"newest"`. By default it starts with the oldest message.
            since: Starts a new name at the first message that reached the node at this time.
            shared: Shares the work with the other consumers of this name.
            window: Fixes how many messages may be unacknowledged, from 256 to 16,384. By default it is 256, plus as
                many as were acknowledged in the last second. A crash repeats at most that many.
            count_excess_rejections: Lets the node only count the rejections beyond an origin's share, without a copy,
                so that one origin cannot stop this subscriber.
        """
        engine = self._peer._engine()
        api, selection = engine.client.api, self._settings.selection
        subscription = Subscription(api, name, selection, after, since, shared, window, count_excess_rejections)
        return Subscriber(engine, subscription)


class Values:
    """One origin's table in one topic. Keys are text, and values are text or bytes."""

    def __init__(self, peer: Peer, routes: TableRoutes) -> None:
        """Use `Peer.values`."""
        self._peer = peer
        self._routes = routes

    def replace(
        self, values: Mapping[str, Payload], *, version: int | None = None, dry_run: bool = False
    ) -> ValuesReceipt:
        """Publishes the whole table, and makes the node its owner. Readers delete all other keys.

        Args:
            values: The new content. An empty mapping empties the table.
            version: The last version that any node has, if you resume publishing after a restore.
            dry_run: Only counts what would change.
        """
        body = encode_snapshot(values, version)
        return self._peer._run(lambda client: self._routes.write(client.api, "PUT", body, dry_run))

    def update(self, changes: Mapping[str, Payload | None], *, dry_run: bool = False) -> ValuesReceipt:
        """Sets some keys, and deletes those with None, all at once. Before a `replace`, it raises `NOT_OWNER`."""
        body = encode_changes(changes)
        return self._peer._run(lambda client: self._routes.write(client.api, "PATCH", body, dry_run))

    def get(self) -> ValueTable:
        """Returns the node's copy of the table. Raises `TABLE_UNKNOWN` if it has none yet."""
        return self._peer._run(lambda client: self._routes.get(client.api))

    def lookup(self, key: str) -> ValueEntry:
        """Does what `get` does, but reads only one value."""
        return self._peer._run(lambda client: self._routes.lookup(client.api, key))

    def watch(self, *, timeout: float | None = None) -> Generator[ValueTable, None, None]:
        """Yields the table as soon as the node has it, and again whenever it changes or is confirmed.

        It continues after restarts of the node. A slow reader skips versions. See `Topic.messages` for the timeout.
        """
        engine = self._peer._engine()
        return Reader(engine.loop, Source(self._routes.watch(engine.client.api), None, timeout))


class Subscriber(Generic[Item]):
    """A named subscriber. A `with` block creates a new name at once, which fixes its start."""

    def __init__(self, engine: Engine, subscription: Subscription) -> None:
        """Use `Topic.subscriber` or `Peer.subscriber`."""
        self._loop = engine.loop
        self._consumer = Consumer(subscription, engine.client.consumers)

    def __enter__(self) -> Self:
        self._loop.run(self._consumer.connect)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if self._loop.is_usable:
            with suppress(PeerError):  # Closing the client has closed the subscriber too.
                self._loop.run(self._consumer.close)

    def consume(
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
        """Calls the handler for each item on this thread, and acknowledges it afterwards, until `stop` is called.

        It continues after restarts of the node, and waits while the subscriber is suspended. It raises an error that
        retrying cannot solve, such as `SUBSCRIBER_TAKEN`. Before it ends, also after Ctrl-C, it sends the last
        acknowledgements for up to 10 s.

        Args:
            handler: Raises `Reject` for an item that it can never use. After any other exception, the item is retried.
            on_late: Handles the messages that come after newer ones. Without it the node sets them aside, and
                after an operator's retry the handler gets them.
            on_expired: Handles the messages whose deadline has passed, which is checked before every attempt. Without
                it the node only counts them.
            on_retired: Handles the messages whose key had been replaced or removed. Without it the node sets them aside.
            on_gap: Learns that items are or may be missing, and accepts that. An exception ends the consumer. Without
                it, gaps are logged, and a loss of the subscriber's own items suspends it until an operator resumes it.
            on_error: Gets each failure of a handler, with the item and the number of the attempt. The default logs a
                warning. An exception ends the consumer.
            on_failure: Says how often and how soon to retry.
        """
        policy = on_failure or FailurePolicy()
        serve_handlers(
            self._loop,
            lambda call: self._consumer.run(
                Handlers(call, handler, on_late, on_expired, on_retired, on_gap, on_error, policy, is_blocking=True)
            ),
        )

    def stop(self) -> None:
        """Makes `consume` return after the running handler. Any thread, handler or signal handler may call this."""
        self._consumer.is_interrupted = True
        if self._loop.is_usable:
            with suppress(PeerError):
                self._loop.call(self._consumer.stop)

    def change_topics(self) -> None:
        """Lets the node's subscriber of this name read these topics from now on. It is safe to call at every start."""
        self._loop.run(self._consumer.subscription.change_topics)
