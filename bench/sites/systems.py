"""The systems that are compared: a node, and a NATS server with a mirrored stream."""

import hashlib
import http.client
import json
import re
import struct
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from lab import ROOT, Lab, background, now, require, until

PROGRAM = str(ROOT / "sorcha-peer")
NO_LOOKUPS = "stun-servers: [], http-lookup-services: [], port-mapping: false"
BATCH = 500


def digest(body: bytes) -> str:
    return hashlib.sha256(body).hexdigest()


class Endpoint(ABC):
    """Takes messages from an application, and notes when it delivers those of others."""

    def __init__(self) -> None:
        self.delivered_at: dict[str, float] = {}

    @abstractmethod
    def send(self, bodies: Sequence[bytes]) -> None: ...

    def submit(self, bodies: Sequence[bytes]) -> list[str]:
        self.send(bodies)
        return [digest(body) for body in bodies]

    def has(self, hashes: Sequence[str]) -> bool:
        return all(one in self.delivered_at for one in reversed(hashes))

    def seconds_until(self, hashes: Sequence[str], start: float, timeout: float) -> float | None:
        """The time from the start to the last delivery, or None if some are missing."""
        if not until(lambda: self.has(hashes), timeout):
            return None
        return max(self.delivered_at[one] for one in hashes) - start


class Node(Endpoint):
    def __init__(
        self,
        lab: Lab,
        host: str,
        settings: str = "",
        address: str = "",
        env: Mapping[str, str] | None = None,
    ) -> None:
        super().__init__()
        self.lab, self.host, self.env = lab, host, env
        self.data = lab.folder / host
        self.launcher = [PROGRAM]
        external = f", external-address: '{address}'" if address else ""
        text = f"network-address: {{{NO_LOOKUPS}{external}}}\n{settings}\n"
        self.config = lab.write(f"{host}.yaml", text)

    def command(self, *arguments: str) -> str:
        folder = ["--data-dir", str(self.data)]
        return self.lab.run(self.host, PROGRAM, *arguments, *folder, env=self.env)

    def found(self, *options: str) -> "Node":
        self.command("network", "create", "acme", "--name", self.host, *options)
        return self.start()

    def invite(self, guest: "Node", address: str, **rights: object) -> str:
        terms = json.dumps({"name": guest.host, "addresses": [address], **rights}).encode()
        return str(self.api("/network/invitations", terms)["invitation"])

    def join(self, authority: "Node", address: str = "", **rights: object) -> "Node":
        address = address or f"{self.lab.addresses[authority.host]}:5001"
        self.start("--join", authority.invite(self, address, **rights))
        require(self.is_linked, 90, f"the link of {self.host}")
        return self

    def start(self, *arguments: str) -> "Node":
        options = ["--config", self.config, "--name", self.host, "--data-dir", str(self.data)]
        command = [*self.launcher, "run", *options, *arguments]
        self.process = self.lab.spawn(self.host, self.host, *command, env=self.env)
        log = self.lab.log(self.host)
        require(lambda: re.search("^ready", log.read_text(), re.MULTILINE), 180, f"ready in {log}")
        background(self._follow)
        return self

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait(60)

    def request(
        self, path: str, body: bytes | None = None, key: str = ""
    ) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("127.0.0.1", 5002)
        connection.sock = self.lab.dial(self.host, "127.0.0.1", 5002, None)
        headers = {"Authorization": "Bearer " + (self.data / "api.token").read_text().strip()}
        if key:
            headers["Idempotency-Key"] = key
        connection.request("GET" if body is None else "POST", "/api/v1" + path, body, headers)
        return connection.getresponse()

    def api(self, path: str, body: bytes | None = None, key: str = "") -> Any:
        response = self.request(path, body, key)
        if response.status >= 400:
            raise ConnectionError(f"{self.host} {path}: {response.read().decode()}")
        return json.load(response)

    def is_linked(self) -> bool:
        return bool(self.api("/status")["peersReachable"])

    def send(self, bodies: Sequence[bytes]) -> None:
        if len(bodies) == 1:
            self.api("/transactions", bodies[0])
            return
        for at in range(0, len(bodies), BATCH):
            batch = b"".join(struct.pack(">I", len(one)) + one for one in bodies[at : at + BATCH])
            self.api("/transactions/batch", batch)

    def _follow(self) -> None:
        with suppress(OSError, ValueError, http.client.HTTPException):  # The node has stopped.
            self._read()

    def _read(self) -> None:
        for line in self.request("/transactions/stream?after=0"):
            if line.startswith(b"data:"):
                self.delivered_at.setdefault(json.loads(line[5:]).get("hash", ""), now())


class Nats(Endpoint):
    """A server with a JetStream stream of its own, and a mirror of the other server's."""

    def __init__(self, lab: Lab, host: str, leafnodes: str) -> None:
        super().__init__()
        self.name = host
        self._replies: list[bytes] = []
        self._lock = threading.Lock()
        config = f"""server_name: {host}
listen: 127.0.0.1:4222
max_payload: 12MB
jetstream {{ store_dir: "{lab.folder / host}", domain: {host} }}
leafnodes {{ {leafnodes} }}
"""
        lab.spawn(host, f"nats-{host}", "nats-server", "-c", lab.write(f"{host}.conf", config))
        lab.command("wait-port", host, "4222", "tcp", "60")
        self._socket = lab.dial(host, "127.0.0.1", 4222, None)
        hello = f'CONNECT {{"verbose":false}}\r\nSUB reply.{host} 1\r\nSUB got.{host} 2\r\n'
        self._write(hello.encode())
        background(self._follow)
        self._ask(f"STREAM.CREATE.OWN{host}", name=f"OWN{host}", subjects=[f"in.{host}"])

    def mirror(self, other: "Nats") -> None:
        source = {"name": f"OWN{other.name}", "external": {"api": f"$JS.{other.name}.API"}}
        self._ask("STREAM.CREATE.COPY", name="COPY", mirror=source)
        reader = {"durable_name": "app", "deliver_subject": f"got.{self.name}"}
        config = {**reader, "ack_policy": "none"}
        self._ask("CONSUMER.DURABLE.CREATE.COPY.app", stream_name="COPY", config=config)

    def add_stream(self, subject: str, kept_seconds: int) -> None:
        """Stores a subject that no other server mirrors."""
        age = kept_seconds * 10**9
        self._ask(f"STREAM.CREATE.{subject}", name=subject, subjects=[subject], max_age=age)

    def send(self, bodies: Sequence[bytes]) -> None:
        self.publish(f"in.{self.name}", bodies)

    def publish(self, subject: str, bodies: Sequence[bytes]) -> None:
        name = subject.encode()
        self._write(b"".join(b"PUB %s %d\r\n%s\r\n" % (name, len(one), one) for one in bodies))

    def _write(self, data: bytes) -> None:
        with self._lock:
            self._socket.sendall(data)

    def _ask(self, subject: str, **request: object) -> None:
        text = json.dumps(request)
        self._write(f"PUB $JS.API.{subject} reply.{self.name} {len(text)}\r\n{text}\r\n".encode())
        require(lambda: self._replies, 30, subject)
        reply = json.loads(self._replies.pop())
        if "error" in reply:
            raise ConnectionError(f"{subject}: {reply['error']}")

    def _follow(self) -> None:
        stream = self._socket.makefile("rb")
        try:
            for words in map(bytes.split, stream):
                if words[0] == b"PING":
                    self._write(b"PONG\r\n")
                elif words[0] == b"MSG":
                    body = stream.read(int(words[-1]) + 2)[:-2]
                    if words[2] == b"1":
                        self._replies.append(body)
                    else:
                        self.delivered_at.setdefault(digest(body), now())
        except OSError:
            pass  # The server has stopped.


Pair = tuple[Endpoint, Endpoint]


def node_pair(lab: Lab, hub_host: str, site_host: str, settings: str = "") -> Pair:
    """Returns a hub and a site of a private network."""
    hub = Node(lab, hub_host).found()
    return hub, Node(lab, site_host, settings).join(hub)


def nats_pair(lab: Lab, hub_host: str, site_host: str) -> tuple[Nats, Nats]:
    """Returns a hub and a leaf node, linked with TLS."""
    key, certificate = lab.certificate(hub_host)
    tls = f'tls {{ cert_file: "{certificate}", key_file: "{key}", timeout: 10 }}'
    listener = f"port: 7422, no_advertise: true, authorization {{ timeout: 10 }}, {tls}"
    hub = Nats(lab, hub_host, listener)
    url = f"tls://{lab.addresses[hub_host]}:7422"
    remote = f'{{ url: "{url}", tls {{ ca_file: "{certificate}", timeout: 10 }} }}'
    leaf = Nats(lab, site_host, f"remotes: [{remote}]")
    time.sleep(4)  # A mirror that is made before the link waits long for its next try.
    hub.mirror(leaf)
    leaf.mirror(hub)
    up, down = leaf.submit([b"up"]), hub.submit([b"down"])
    require(lambda: hub.has(up) and leaf.has(down), 90, "the mirrors of NATS")
    return hub, leaf
