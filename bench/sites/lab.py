"""A network lab with processes in its hosts, and lines that can be slowed, cut and metered."""

import ctypes
import json
import os
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import TypeVar

ROOT = Path(__file__).resolve().parents[2]
ETHERNET_HEADER = 14
T = TypeVar("T")
now = time.monotonic


def until(test: Callable[[], object], seconds: float, pause: float = 0.1) -> bool:
    """Waits until the test holds, and returns whether it did in time."""
    deadline = now() + seconds
    while not test():
        if now() > deadline:
            return False
        time.sleep(pause)
    return True


def require(test: Callable[[], object], seconds: float, what: str) -> None:
    if not until(test, seconds, 0.3):
        raise TimeoutError(f"{what}: not within {seconds:.0f} s")


def together(*jobs: Callable[[], T]) -> list[T]:
    with ThreadPoolExecutor(len(jobs)) as pool:
        return [future.result() for future in [pool.submit(job) for job in jobs]]


def background(job: Callable[[], object]) -> None:
    threading.Thread(target=job, daemon=True).start()


class Lab:
    """The hosts are pub1, pub2 and so on, and one named like a1 in each site."""

    def __init__(self, logs: Path) -> None:
        self.name = f"sites{os.getpid()}"
        self.folder = Path(tempfile.mkdtemp(prefix="sites-"))
        self.logs = logs
        self.addresses: dict[str, str] = {}
        self.cleanup = ExitStack()  # Runs when the processes have ended.
        self._children: list[subprocess.Popen[bytes]] = []
        self._env = {k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")}
        # Nodes take these addresses for public ones. No packet leaves the machine.
        self._env.update(LAB=self.name, LAB_NET="44.18", SORCHA_PEER_BUILD="never")
        logs.mkdir(parents=True, exist_ok=True)

    def up(self, public_hosts: int, sites: Mapping[str, str]) -> None:
        options = [word for site, kind in sites.items() for word in ("-s", f"{site}={kind}")]
        self.command("up", "-p", str(public_hosts), *options)
        for words in map(str.split, self.command("hosts").splitlines()):
            self.addresses[words[1]] = words[0]

    def close(self) -> None:
        for child in self._children:
            child.terminate()
        until(lambda: all(child.poll() is not None for child in self._children), 10)
        self.command("down")
        self.cleanup.close()
        shutil.rmtree(self.folder, ignore_errors=True)

    def command(self, *arguments: str) -> str:
        script = str(ROOT / "build/netlab/lab.sh")
        return subprocess.check_output([script, *arguments], env=self._env, text=True)

    def _inside(self, host: str) -> list[str]:
        return ["ip", "netns", "exec", f"{self.name}-{host}"]

    def run(self, host: str, *command: str, env: Mapping[str, str] | None = None) -> str:
        done = subprocess.run(
            [*self._inside(host), *command],
            env={**self._env, **(env or {})},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=180,
            check=False,
        )
        if done.returncode != 0:
            raise ChildProcessError(f"{' '.join(command)}: {done.stdout}{done.stderr}")
        return done.stdout

    def spawn(
        self,
        host: str,
        name: str,
        *command: str,
        env: Mapping[str, str] | None = None,
        stdin: int = subprocess.DEVNULL,
    ) -> subprocess.Popen[bytes]:
        with self.log(name).open("w") as log:
            child = subprocess.Popen(
                [*self._inside(host), *command],
                env={**self._env, **(env or {})},
                stdin=stdin,
                stdout=log,
                stderr=subprocess.STDOUT,
            )
        self._children.append(child)
        return child

    def log(self, name: str) -> Path:
        return self.logs / f"{name}.log"

    def write(self, name: str, text: str) -> str:
        (self.folder / name).write_text(text)
        return str(self.folder / name)

    def certificate(self, host: str) -> tuple[str, str]:
        """Returns the files of a new key and a self-signed certificate for a host."""
        key, certificate = (str(self.folder / f"{host}.{kind}") for kind in ("key", "crt"))
        options = "-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hub"
        names = f"subjectAltName=IP:{self.addresses[host]}"
        files = ["-keyout", key, "-out", certificate]
        self.run(host, "openssl", "req", *options.split(), "-addext", names, *files)
        return key, certificate

    def socket_in(self, host: str) -> socket.socket:
        def enter_and_open() -> socket.socket:
            with open(f"/run/netns/{self.name}-{host}") as namespace:
                if ctypes.CDLL(None).setns(namespace.fileno(), 0) != 0:
                    raise OSError(f"cannot enter {host}")
            return socket.socket()

        # Only this short-lived thread enters the namespace.
        return together(enter_and_open)[0]

    def dial(self, host: str, address: str, port: int, timeout: float | None) -> socket.socket:
        connection = self.socket_in(host)
        connection.settimeout(timeout)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.connect((address, port))
        return connection

    def line(self, sites: str, rate: str, round_trip_ms: int) -> None:
        self.command("link", ",".join(sites), f"delay={round_trip_ms // 2}ms", f"rate={rate}")

    def cut(self, site: str) -> None:
        """Makes the site's router drop everything silently."""
        chain = "{ type filter hook forward priority -10; policy drop; }"
        self.run(f"{site}-gw", "nft", f"add table inet cut; add chain inet cut blocked {chain}")

    def restore(self, site: str) -> None:
        self.run(f"{site}-gw", "nft", "delete table inet cut")

    def wire_bytes(self, site: str) -> int:
        return self.traffic(site)[0]

    def traffic(self, site: str) -> tuple[int, int]:
        """The IP bytes and the packets on the site's line so far, in both directions."""
        shown = self.run("bb", "ip", "-s", "-j", "link", "show", f"l-{site}")
        counts = json.loads(shown)[0]["stats64"]
        size, packets = (counts["rx"][unit] + counts["tx"][unit] for unit in ("bytes", "packets"))
        return size - ETHERNET_HEADER * packets, packets

    def tcp_seconds(self, source: str, target: str, size: int) -> float:
        """The time for so many bytes on a connection that is open already."""
        address = self.addresses[target]
        with self.socket_in(target) as server:
            server.bind((address, 0))
            server.listen()
            sender = self.dial(source, address, server.getsockname()[1], 600)
            with sender, server.accept()[0] as receiver:
                receiver.settimeout(600)
                start = now()
                background(lambda: sender.sendall(bytes(size)))
                if len(receiver.makefile("rb").read(size)) != size:
                    raise ConnectionError("the plain TCP connection ended early")
                return now() - start
