"""Connects a program to the node on its machine."""

import os
from pathlib import Path

from sorcha_peer import Peer


def connect(folder: Path) -> Peer:
    """Insists on the program's own token, because the default one has all rights."""
    try:
        return Peer(folder, token=os.environ.get("RETAIL_TOKEN", ""))
    except ValueError as error:
        raise SystemExit(f"RETAIL_TOKEN or FOLDER is wrong: {error}") from None
