"""Opens SQLite files. Only `init` creates one, so that a wrong folder is not taken for an empty database."""

import sqlite3
from pathlib import Path


def open_database(file: Path, table: str, schema: str = "") -> sqlite3.Connection:
    """Opens a database that has this table. With a schema, it first creates whatever is missing."""
    try:
        uri = f"{file.absolute().as_uri()}?mode={'rwc' if schema else 'rw'}"
        db = sqlite3.connect(uri, uri=True, timeout=60, isolation_level="IMMEDIATE")
        db.execute("PRAGMA synchronous = EXTRA")  # With the default, a power cut can undo the last commit.
        db.executescript(schema)
        db.execute(f"SELECT 1 FROM {table} LIMIT 1").fetchall()
    except sqlite3.Error as error:
        raise SystemExit(f"{file.absolute()}: {error} (expected: a database that the command init created)") from None
    return db
