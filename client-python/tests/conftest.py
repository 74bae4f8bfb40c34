"""Starts one real node for all tests. The variable SORCHA_PEER names another launcher than the checkout's."""

import os
import subprocess
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest
from programs import Programs
from support import FakeNode, wait_until

from sorcha_peer import Peer

CONFIG = """\
listen-address: 127.0.0.1
listen-port: 0
api-port: 0
api-grpc-port: 0
telemetry-port: 0
network-address: {stun-servers: [], http-lookup-services: [], port-mapping: false}
TransactionDistribution: {MaxTransactionSize: 2097152}
Topics: {Values: ['values.*']}
"""


@pytest.fixture(scope="session")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Returns the data folder."""
    folder = tmp_path_factory.mktemp("node")
    (folder / "peer.yaml").write_text(CONFIG)
    launcher = os.environ.get("SORCHA_PEER", str(Path(__file__).resolve().parents[2] / "sorcha-peer"))
    log = folder / "log"
    command = [launcher, "run", "--config", "peer.yaml", "--data-dir", "data"]
    with log.open("wb") as output, subprocess.Popen(command, cwd=folder, stdout=output, stderr=output) as process:
        try:
            wait_until(lambda: process.poll() is not None or b"\nready " in log.read_bytes(), seconds=600)
            assert process.poll() is None, log.read_text()
            yield folder / "data"
        finally:
            process.kill()


@pytest.fixture
def peer(node: Path) -> Iterator[Peer]:
    with Peer(node) as client:
        yield client


@pytest.fixture
def name() -> str:
    """Returns a new name for a topic and a subscriber."""
    return uuid.uuid4().hex


@pytest.fixture
def fake() -> Iterator[FakeNode]:
    with FakeNode() as server:
        yield server


@pytest.fixture
def programs(tmp_path: Path, node: Path, peer: Peer, name: str) -> Programs:
    return Programs(tmp_path, node, peer, name)
