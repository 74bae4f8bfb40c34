"""A launched node, and a job that an interface carries out on it."""

import json
import os
import subprocess
import time
from dataclasses import dataclass
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

HERE = Path(__file__).resolve().parent
PROGRAM = os.environ["SORCHA_PEER"]
TABLE = "table"


class Node:
    """A node without peers, on free ports of 127.0.0.1. Its log lies beside its folder."""

    def __init__(self, folder: Path, validates: bool = False) -> None:
        self.folder = folder
        command = [PROGRAM, "run", f"--config={HERE / 'node.yaml'}", f"--data-dir={folder}"]
        command += [f"--{port}=0" for port in ("port", "api-port", "api-grpc-port", "telemetry-port")]
        setting = {"PeerService__TransactionDistribution__Validate": str(validates).lower()}
        with folder.with_suffix(".log").open("wb") as log:
            self._process = subprocess.Popen(command, env=os.environ | setting, stdout=log, stderr=log)

    def await_start(self) -> None:
        addresses = self.folder / "node.json"
        while not addresses.exists():
            if self._process.poll() is not None:
                raise RuntimeError(f"the node has ended: see {self.folder}.log")
            time.sleep(0.1)
        self._address = urlsplit(json.loads(addresses.read_text())["api"]).netloc
        self._headers = {"Authorization": "Bearer " + (self.folder / "api.token").read_text().strip()}

    def call(self, method: str, path: str, body: bytes | None = None) -> bytes:
        connection = HTTPConnection(self._address)
        try:
            connection.request(method, "/api/v1" + path, body, self._headers)
            response = connection.getresponse()
            if response.status >= 300:
                raise RuntimeError(f"{method} {path}: {response.read().decode()}")
            return response.read()
        finally:
            connection.close()

    def json(self, method: str, path: str, body: bytes | None = None) -> Any:
        return json.loads(self.call(method, path, body))

    def last_sequence(self) -> int:
        newest = self.json("GET", "/transactions?last=1")["transactions"]
        return int(newest[0]["sequence"]) if newest else 0

    def cpu_seconds(self) -> float:
        fields = Path(f"/proc/{self._process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def close(self) -> None:
        self._process.kill()
        self._process.wait()


@dataclass(frozen=True)
class Job:
    """An interface returns how many items it has seen succeed, which must be `count`."""

    node: Node
    name: str  # of the topic and the subscriber
    file: Path  # an item on each line, a table as JSON, an export or a backup
    count: int
    size: int
    after: int = 0  # the sequences of the transactions to read
    through: int = 0
