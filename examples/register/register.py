"""A Register service, which validates signed records and stores each of them once.

    register.py sign KEY TEXT            prints a record, signed with an Ed25519 key in PEM
    register.py serve FOLDER DATABASE    validates and stores what reaches the node in FOLDER
    register.py list DATABASE            prints the stored records

A record is one line with an account's public key, its signature and the text. The environment variable REGISTER_TOKEN
can hold a token with the rights `read,validate`.
"""

import asyncio
import os
import sqlite3
import sys
from contextlib import closing
from pathlib import Path

# mypy: disable-error-code="import-not-found"
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import (
    Ed25519PrivateKey,
    Ed25519PublicKey,
)
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    PublicFormat,
    load_pem_private_key,
)
from sorcha_peer import AsyncPeer, Candidate, Delivery, Invalid, PeerError

SCHEMA = """
PRAGMA journal_mode = WAL;
CREATE TABLE IF NOT EXISTS records (hash TEXT PRIMARY KEY, account TEXT NOT NULL, text TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS cursor (id INTEGER PRIMARY KEY, sequence INTEGER NOT NULL, hash TEXT);
INSERT OR IGNORE INTO cursor VALUES (1, 0, NULL);
"""


def sign(key_file: str, text: str) -> str:
    key = load_pem_private_key(Path(key_file).read_bytes(), None)
    if not isinstance(key, Ed25519PrivateKey):
        raise SystemExit(f"{key_file} is not an Ed25519 key")
    account = key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)
    return f"{account.hex()} {key.sign(text.encode()).hex()} {text}"


def parse(record: bytes) -> tuple[str, str]:
    """Returns the account and the text. It looks only at the bytes, so every organisation gets the same result."""
    try:
        account, signature, text = record.decode().split(" ", 2)
        key, signed = bytes.fromhex(account), bytes.fromhex(signature)
        Ed25519PublicKey.from_public_bytes(key).verify(signed, text.encode())
    except ValueError:
        raise Invalid("not a record") from None
    except InvalidSignature:
        raise Invalid("bad signature") from None
    # Another spelling has another hash, so anyone could have a record stored twice.
    if (account, signature) != (key.hex(), signed.hex()):
        raise Invalid("not in lower-case hex")
    return account, text


def check(transaction: Candidate) -> None:
    parse(transaction.data)


def store(db: sqlite3.Connection, delivery: Delivery) -> None:
    """Commits a record together with the cursor. The node may have stored it before it had a validator."""
    with db:
        try:
            db.execute("INSERT OR IGNORE INTO records VALUES (?, ?, ?)", (delivery.hash, *parse(delivery.data or b"")))
        except Invalid as invalid:
            print(f"skipped {delivery.hash}: {invalid}", file=sys.stderr)
        db.execute("UPDATE cursor SET sequence = ?, hash = ?", (delivery.sequence, delivery.hash))


async def follow(peer: AsyncPeer, db: sqlite3.Connection) -> None:
    sequence, last_hash = db.execute("SELECT sequence, hash FROM cursor").fetchone()
    while True:
        try:
            async for delivery in peer.transactions(sequence, after_hash=last_hash):
                store(db, delivery)
        except PeerError as error:
            if error.code not in ("CURSOR_AHEAD", "CURSOR_TOO_OLD"):
                raise
            # The node has lost data. An archive fetches it again, and the primary key stops the repeats.
            print(error, file=sys.stderr)
            sequence, last_hash = error.gap.through if error.gap else 0, None


async def serve(folder: str, database: str) -> None:
    with closing(sqlite3.connect(database)) as db:
        db.executescript(SCHEMA)
        async with AsyncPeer(folder, token=os.environ.get("REGISTER_TOKEN")) as peer:
            await asyncio.gather(peer.validate(check), follow(peer, db))


def print_records(database: str) -> None:
    with closing(sqlite3.connect(f"{Path(database).absolute().as_uri()}?mode=ro", uri=True)) as db:
        for account, text in db.execute("SELECT account, text FROM records ORDER BY text"):
            print(account[:8], repr(text))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["sign", key_file, text]:
            print(sign(key_file, text))
        case ["serve", folder, database]:
            asyncio.run(serve(folder, database))
        case ["list", database]:
            print_records(database)
        case _:
            sys.exit(__doc__)
