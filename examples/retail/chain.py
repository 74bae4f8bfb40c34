"""Starts and stops the demo's nodes and programs, which all run in one folder and only on loopback."""

import os
import secrets
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from sorcha_peer import Peer

HERE = Path(__file__).resolve().parent
TIMEOUT_SECONDS = 180
CONFIG = """\
listen-address: 127.0.0.1
listen-port: 0
api-port: 0
api-grpc-port: 0
telemetry-port: 0
network-address: {stun-servers: [], http-lookup-services: [], port-mapping: false}
Topics: {Values: [all.prices]}
"""


def find_program() -> str:
    """Returns the launcher of this checkout or tarball, or else the one on the path."""
    for place in (HERE / "../../sorcha-peer", HERE / "../../../../../bin/sorcha-peer", "sorcha-peer"):
        if found := shutil.which(str(place)):
            return os.path.abspath(found)
    raise SystemExit("sorcha-peer was not found: add its folder to PATH")


class Chain:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.program = find_program()
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.clients: dict[str, Peer] = {}

    def command(self, *arguments: str) -> None:
        result = subprocess.run([self.program, *arguments], cwd=self.folder, stdout=subprocess.DEVNULL, check=False)
        if result.returncode != 0:
            raise SystemExit(f"sorcha-peer {' '.join(arguments)} failed")

    def add_token(self, node: str, name: str, rights: str) -> str:
        """Does what `sorcha-peer token add` does, for a node that has not started yet."""
        token = secrets.token_urlsafe(32)
        file = self.folder / node / "api.tokens"
        file.parent.mkdir(mode=0o700, exist_ok=True)
        file.touch(mode=0o600)
        with file.open("a") as tokens:
            tokens.write(f"{name} {rights} {token}\n")
        return token

    def start_node(self, node: str, invitation: str = "") -> None:
        (self.folder / f"{node}.yaml").write_text(CONFIG)
        command = [self.program, "run", "--config", f"{node}.yaml", "--data-dir", node, "--name", node]
        self._start(node, command, {"PeerService__Security__Invitation": invitation} if invitation else {})
        log = self.folder / f"{node}.log"
        self.wait(f"{node} is ready", lambda: b"\nready " in log.read_bytes())

    def start_script(self, name: str, token: str, script: str, *arguments: str) -> None:
        self._start(name, [sys.executable, "-B", str(HERE / script), *arguments], {"RETAIL_TOKEN": token})

    def operator(self, node: str) -> Peer:
        if node not in self.clients:
            self.clients[node] = Peer(self.folder / node)
        return self.clients[node]

    def application(self, node: str, token: str) -> Peer:
        client = self.clients[token] = Peer(self.folder / node, token=token)
        return client

    def wait(self, description: str, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not condition():
            for name, process in self.processes.items():
                if process.poll() is not None:
                    log = (self.folder / f"{name}.log").read_text(errors="replace")
                    raise SystemExit(f"{name} ended with exit code {process.returncode}:\n{log[-2000:]}")
            if time.monotonic() > deadline:
                raise SystemExit(f"timed out after {TIMEOUT_SECONDS} s of waiting until {description}")
            time.sleep(0.25)

    def kill(self, *names: str) -> None:
        for name in names:
            process = self.processes.pop(name)
            process.kill()
            process.wait()

    def close(self) -> None:
        self.kill(*self.processes)
        for client in self.clients.values():
            client.close(timeout=0)

    def _start(self, name: str, command: list[str], variables: dict[str, str]) -> None:
        with (self.folder / f"{name}.log").open("wb") as log:
            self.processes[name] = subprocess.Popen(
                command, cwd=self.folder, env=os.environ | variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
