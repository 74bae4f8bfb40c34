"""A table of messages that are committed together with an application's own data, and published afterwards."""

import json
import sqlite3
import uuid

from fields import Json
from sorcha_peer import PeerError, Topic

SCHEMA = "CREATE TABLE IF NOT EXISTS outbox (id INTEGER PRIMARY KEY, key TEXT NOT NULL, payload TEXT NOT NULL);"
POLL_SECONDS = 0.2


def add(db: sqlite3.Connection, payload: Json) -> None:
    """Queues a message in the caller's database transaction."""
    db.execute("INSERT INTO outbox (key, payload) VALUES (?, ?)", (str(uuid.uuid4()), json.dumps(payload)))


def flush(db: sqlite3.Connection, topic: Topic) -> None:
    """Publishes the queued messages in order, and waits for a node that is down. Only one process may do this."""
    while row := db.execute("SELECT id, key, payload FROM outbox ORDER BY id LIMIT 1").fetchone():
        number, key, payload = row
        try:
            topic.publish(payload, key=key)
        except PeerError as error:
            if error.is_temporary:
                continue  # The client has retried for two minutes. The key makes further attempts safe.
            raise
        with db:
            db.execute("DELETE FROM outbox WHERE id = ?", (number,))
