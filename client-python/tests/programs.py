"""Runs whole programs, for the cases that depend on how a process forks or ends."""

import os
import signal
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import takewhile
from pathlib import Path

import sorcha_peer
from sorcha_peer import Peer

# A stall of the parent of a fork lasts a minute.
SECONDS = 45

_START = """\
import asyncio, logging, multiprocessing, os, signal, sys, threading, time
from sorcha_peer import AsyncPeer, Peer, PeerError
NODE, TOPIC = os.environ["NODE"], os.environ["TOPIC"]
"""


class Programs:
    """A program finds the node's data folder in `NODE`, and a new topic's name in `TOPIC`."""

    def __init__(self, folder: Path, node: Path, peer: Peer, topic: str) -> None:
        self.folder = folder
        self._topic = peer.topic(topic)
        self._variables = {"NODE": str(node), "TOPIC": topic}
        if "PYTHONPATH" in os.environ:  # It may be relative.
            self._variables["PYTHONPATH"] = str(Path(sorcha_peer.__file__).resolve().parents[1])

    def write(self, source: str, gevent: bool = False) -> None:
        patch = "import gevent.monkey; gevent.monkey.patch_all()\n" if gevent else ""
        (self.folder / "program.py").write_text(patch + _START + textwrap.dedent(source))

    @contextmanager
    def start(self, *arguments: str, descriptors: tuple[int, ...] = ()) -> Iterator["subprocess.Popen[str]"]:
        with subprocess.Popen(
            [sys.executable, *arguments],
            cwd=self.folder,
            env=os.environ | self._variables,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            pass_fds=descriptors,
            start_new_session=True,
        ) as process:
            try:
                yield process
            finally:
                with suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def run(self, source: str, gevent: bool = False) -> tuple[str, str]:
        """Returns the output and the errors of a program that must succeed."""
        self.write(source, gevent)
        # Python 3.12 and later warn of every fork in a process with threads.
        with self.start("-W", "ignore::DeprecationWarning", "program.py") as process:
            output, errors = process.communicate(timeout=SECONDS)
        assert process.returncode == 0, errors
        return output, errors

    def stored(self) -> list[str]:
        """Reads up to a final message, because the node indexes a message only after it has responded."""
        self._topic.publish("end")
        return list(takewhile(lambda text: text != "end", (each.text for each in self._topic.messages(0))))
