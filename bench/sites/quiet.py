"""The rows about a leaf on a small machine: the wear of its flash, its CPU time and its memory."""

import json
import os
import re
import statistics
import struct
import subprocess
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from lab import ROOT, Lab, now, require, together
from lines import Result
from systems import Node

ROWS = {
    "sale": "a keyed sale",
    "price": "a price that is received and acknowledged",
    "rest": "an idle leaf",
    "cold": "a new leaf with a message a second",
}
PAUSE_SECONDS = 5
SETTLING_SECONDS = 45
PAYLOAD_BYTES, ENVELOPE_BYTES, SECTOR_BYTES = 100, 375, 512
MAX_APPENDS, MAX_FSYNCS = 5, 3
ROUNDS = 3
BACKLOG, BACKLOG_TOPICS, LIMIT_MIB = 100_000, 100, 320


def payload() -> bytes:
    return os.urandom(PAYLOAD_BYTES // 2).hex().encode()


class Volume:
    """An ext4 file system on a loop device, whose counters include the journal."""

    def __init__(self, lab: Lab, name: str) -> None:
        self.path, image = lab.folder / f"{name}-volume", lab.folder / f"{name}.img"
        self.path.mkdir()
        # Otherwise the kernel would initialise the volume during the measurement.
        eager = "lazy_itable_init=0,lazy_journal_init=0"
        subprocess.check_output(["mkfs.ext4", "-q", "-E", eager, image, "8G"])
        subprocess.check_call(["mount", "-o", "loop", image, self.path])
        lab.cleanup.callback(subprocess.call, ["umount", "--lazy", self.path])

    def written_bytes(self) -> int:
        """Flushes the volume first, so that postponed writes count too."""
        subprocess.check_call(["sync", "--file-system", self.path])
        device = self.path.stat().st_dev
        counters = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
        return int(counters.read_text().split()[6]) * SECTOR_BYTES

    def append(self) -> None:
        with (self.path / "log").open("ab", buffering=0) as file:
            file.write(os.urandom(ENVELOPE_BYTES))
            os.fdatasync(file)


class MeasuredNode(Node):
    def cpu_seconds(self) -> float:
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")")[-1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def memory_mib(self, field: str) -> int:
        words = Path(f"/proc/{self.process.pid}/status").read_text().split()
        return int(words[words.index(f"{field}:") + 1]) // 1024

    def stored(self, topics: str) -> int:
        rows = self.api(f"/topics?topics={topics}&limit={BACKLOG_TOPICS}")["topics"]
        return sum(row["messages"] for row in rows)

    def _read(self) -> None:
        """Opens no stream, because that would be measured too."""


@dataclass(frozen=True)
class Cost:
    device_bytes: int
    fsyncs: Counter[str]
    cpu_seconds: float

    def since(self, start: "Cost") -> "Cost":
        return Cost(
            self.device_bytes - start.device_bytes,
            self.fsyncs - start.fsyncs,
            self.cpu_seconds - start.cpu_seconds,
        )


class Till(MeasuredNode):
    """A leaf with a volume and a topic of its own, which does the work of one row."""

    def __init__(self, hub: MeasuredNode, host: str, row: str, checkout: Path) -> None:
        super().__init__(hub.lab, host)
        self.hub, self.row, self.checkout = hub, row, checkout
        self.sent: Counter[str] = Counter()
        self.acknowledged = 0
        self.volume = Volume(self.lab, host)
        self.data = self.volume.path / "data"
        self.trace = self.lab.log(f"{host}-fsyncs")
        self.trace.write_text("")
        self.launcher = [str(checkout.resolve() / "sorcha-peer")]

    def open(self) -> None:
        receive, publish = [f"price.{self.host}"], [f"sale.{self.host}"]
        self.join(self.hub, role="leaf", receive=receive, publish=publish)
        self.step()
        self.await_messages()
        if self.row in ("sale", "price"):  # Tracing would add to the CPU time.
            strace = f"strace -f -qq -tt -y -e trace=fsync,fdatasync -p {self.process.pid} -o"
            self.lab.spawn(self.host, f"{self.host}-strace", *strace.split(), str(self.trace))

    def step(self) -> None:
        if self.row != "rest":
            kind = ("sale", "price")[self.sent.total() % 2] if self.row == "cold" else self.row
            self.sent[kind] += 1
            origin, key = self if kind == "sale" else self.hub, str(self.sent.total())
            origin.api(f"/topics/{kind}.{self.host}/messages", payload(), key)

    def work(self, minutes: float) -> None:
        for _ in ticks(minutes, 1 if self.row == "cold" else PAUSE_SECONDS):
            self.step()
        self.await_messages()

    def await_messages(self) -> None:
        def arrived() -> int:
            return self.acknowledged + self.hub.stored(f"sale.{self.host}")

        require(lambda: arrived() == self.sent.total(), 60, f"the messages of {self.host}")

    def cost(self) -> Cost:
        files = re.findall(r"sync\(\d+<[^>]*/([^>]*)>", self.trace.read_text())
        return Cost(self.volume.written_bytes(), Counter(files), self.cpu_seconds())

    def _read(self) -> None:
        if self.row not in ("price", "cold"):
            return
        for line in self.request("/messages/stream?topics=price.*&after=0&subscriber=till"):
            if line.startswith(b"data:") and "text" in (message := json.loads(line[5:])):
                body = json.dumps({"sequence": message["position"]}).encode()
                self.api("/subscribers/till/ack", body)
                self.acknowledged += 1


def ticks(minutes: float, pause: float) -> Iterator[None]:
    start = now()
    for step in range(1, round(minutes * 60 / pause) + 1):
        yield
        time.sleep(max(0, start + step * pause - now()))


def run(rows: Sequence[str], minutes: float, beside: Path | None, lab: Lab) -> Iterator[Result]:
    """Measures all rows and rounds at the same time, each on a leaf of its own."""
    plan = [(row, ROOT) for row in rows]
    plan += [(row, beside) for row in rows if beside and row in ("rest", "cold")]
    lab.up(1 + ROUNDS * len(plan), {})
    hub = MeasuredNode(lab, "pub1")
    hub.found()
    tills = [Till(hub, f"pub{number}", *each) for number, each in enumerate(ROUNDS * plan, 2)]
    plain = Volume(lab, "plain")
    plain.append()
    for till in tills:
        if till.row != "cold":
            till.open()
    time.sleep(SETTLING_SECONDS)
    for till in tills:
        if till.row == "cold":
            till.open()

    def measure(till: Till) -> Cost:
        time.sleep(PAUSE_SECONDS * tills.index(till) / len(tills))  # The leaves take turns.
        before = till.cost()
        till.work(minutes)
        return till.cost() if till.row == "cold" else till.cost().since(before)

    def append() -> Cost:
        before = plain.written_bytes()
        for _ in ticks(minutes, PAUSE_SECONDS):
            plain.append()
        return Cost(plain.written_bytes() - before, Counter(), 0)

    appended, *costs = together(append, *(partial(measure, till) for till in tills))
    for row in rows:
        chosen = {till: cost for till, cost in zip(tills, costs, strict=True) if till.row == row}
        if row in ("sale", "price"):
            count = round(minutes * 60 / PAUSE_SECONDS)
            yield from wear(ROWS[row], list(chosen.values()), appended.device_bytes, count)
        else:
            yield from footprint(row, chosen, minutes)


def medians(what: str, rounds: Sequence[tuple[Path, float]]) -> Result:
    """Compares this checkout's rounds with those of the release, if it was measured."""

    def text(values: Sequence[float]) -> str:
        return f"{statistics.median(values):.3g} ({min(values):.3g} to {max(values):.3g})"

    ours = [value for checkout, value in rounds if checkout == ROOT]
    theirs = [value for checkout, value in rounds if checkout != ROOT]
    outcome = "; the release: ".join(text(values) for values in (ours, theirs) if values)
    return Result(what, "none", True, outcome)


def wear(what: str, costs: Sequence[Cost], appended: int, count: int) -> Iterator[Result]:
    size = statistics.median(cost.device_bytes for cost in costs)
    fsyncs = sorted((cost.fsyncs for cost in costs), key=Counter.total)[len(costs) // 2]
    files = (f"{name} {calls / count:.2f}" for name, calls in fsyncs.most_common(5))
    yield Result(
        f"device bytes for {what}",
        f"{MAX_APPENDS} flushed appends of {appended / count / 1000:.1f} kB",
        size <= MAX_APPENDS * appended,
        f"{size / count / 1000:.0f} kB, {size / appended:.1f} appends",
    )
    yield Result(
        f"fsyncs for {what}",
        f"1 to {MAX_FSYNCS}",
        count <= fsyncs.total() <= MAX_FSYNCS * count,
        f"{fsyncs.total() / count:.2f} ({', '.join(files)})",
    )


def footprint(row: str, costs: dict[Till, Cost], minutes: float) -> Iterator[Result]:
    what, is_cold = f"{ROWS[row]}, in {minutes:g} minutes", row == "cold"
    cpu = [(till.checkout, cost.cpu_seconds) for till, cost in costs.items()]
    written = [(till.checkout, cost.device_bytes / 1000) for till, cost in costs.items()]
    resident = [(till.checkout, till.memory_mib("VmRSS")) for till in costs]
    yield medians(f"{what}: seconds of CPU time", cpu)
    yield medians(f"{what}: MiB resident", resident)
    yield medians(f"{what}: peak MiB", [(it.checkout, it.memory_mib("VmHWM")) for it in costs])
    if not is_cold:
        yield medians(f"{what}: kB written", written)


def memory_limit(lab: Lab) -> list[str]:
    """Returns a command that runs its arguments under the memory limit, without swap."""
    # A host of the lab has its own /sys, in which the launcher would not find the limit.
    outside = ["nsenter", f"--mount=/proc/{os.getpid()}/ns/mnt"]
    version1 = re.search(":memory:(.*)", Path("/proc/self/cgroup").read_text())
    if not version1:
        limits = ["-p", f"MemoryMax={LIMIT_MIB}M", "-p", "MemorySwapMax=0"]
        return [*outside, "systemd-run", "--quiet", "--scope", *limits]
    group = Path(f"/sys/fs/cgroup/memory{version1[1]}") / lab.name
    group.mkdir()
    lab.cleanup.callback(group.rmdir)
    (group / "memory.limit_in_bytes").write_text(f"{LIMIT_MIB}M")
    (group / "memory.swappiness").write_text("0")
    return [*outside, "sh", "-c", 'echo $$ >"$0" && exec "$@"', str(group / "cgroup.procs")]


def publish_backlog(hub: Node, envelopes: int) -> None:
    """Each topic of a request gets an envelope of its own."""
    topics = [b"price.%d" % number for number in range(BACKLOG_TOPICS)]
    one_message = struct.pack(">HHHHI", 1, 0, 1, 0, PAYLOAD_BYTES)
    for _ in range(envelopes // BACKLOG_TOPICS):
        parts = (struct.pack(">H", len(name)) + name + one_message + payload() for name in topics)
        hub.api("/messages", b"".join(parts))


def memory(beside: Path | None, lab: Lab) -> Iterator[Result]:
    """New leaves take turns to catch up. One that exceeds the memory limit ends the run."""
    plan = [checkout for checkout in (ROOT, beside) if checkout] * ROUNDS
    lab.up(1 + len(plan), {})
    hub, limited = MeasuredNode(lab, "pub1"), memory_limit(lab)
    hub.found()
    publish_backlog(hub, BACKLOG)

    def await_backlog(node: MeasuredNode) -> None:
        require(lambda: node.stored("price.*") == BACKLOG, 1200, f"the backlog at {node.host}")

    await_backlog(hub)
    times, peaks = [], []
    for number, checkout in enumerate(plan, 2):
        leaf = MeasuredNode(lab, f"pub{number}")
        leaf.launcher = [*limited, str(checkout.resolve() / "sorcha-peer")]
        leaf.join(hub, role="leaf", receive=["price.*"], publish=[])
        start = now()
        await_backlog(leaf)
        times.append((checkout, now() - start))
        peaks.append((checkout, leaf.memory_mib("VmHWM")))
        leaf.stop()
    what = f"a leaf catches up on {BACKLOG:,} envelopes within {LIMIT_MIB} MiB"
    yield medians(f"{what}: seconds", times)
    yield medians(f"{what}: peak MiB", peaks)
