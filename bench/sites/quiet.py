"""The rows about a leaf on a small machine: the wear of its flash, its CPU time and its memory."""

import json
import os
import re
import struct
import subprocess
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from lab import ROOT, Lab, now, require, together, until
from lines import Result
from systems import Node

ROWS = {
    "sale": "a keyed sale",
    "price": "a price that is received and acknowledged",
    "rest": "an idle leaf",
}
PAUSE_SECONDS = 5
SETTLING_SECONDS = 90
PAYLOAD_BYTES, ENVELOPE_BYTES, SECTOR_BYTES = 100, 375, 512
MAX_APPENDS, MAX_FSYNCS, MAX_CPU_SHARE = 5, 3, 0.25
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
        self.hub, self.row, self.topic = hub, row, f"{row}.{host}"
        self.sent = self.acknowledged = 0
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
        if self.row != "rest":  # Tracing would add to the CPU time.
            strace = f"strace -f -qq -tt -y -e trace=fsync,fdatasync -p {self.process.pid} -o"
            self.lab.spawn(self.host, f"{self.host}-strace", *strace.split(), str(self.trace))

    def step(self) -> None:
        if self.row != "rest":
            self.sent += 1
            origin = self if self.row == "sale" else self.hub
            origin.api(f"/topics/{self.topic}/messages", payload(), f"{self.host}-{self.sent}")

    def await_messages(self) -> None:
        def arrived() -> int:
            return self.acknowledged if self.row == "price" else self.hub.stored(self.topic)

        require(lambda: arrived() == self.sent, 60, f"the messages in {self.topic}")

    def cost(self) -> Cost:
        files = re.findall(r"sync\(\d+<[^>]*/([^>]*)>", self.trace.read_text())
        return Cost(self.volume.written_bytes(), Counter(files), self.cpu_seconds())

    def _read(self) -> None:
        if self.row != "price":
            return
        for line in self.request("/messages/stream?topics=price.*&after=0&subscriber=till"):
            if line.startswith(b"data:") and "text" in (message := json.loads(line[5:])):
                body = json.dumps({"sequence": message["position"]}).encode()
                self.api("/subscribers/till/ack", body)
                self.acknowledged += 1


def run(rows: Sequence[str], minutes: float, beside: Path | None, lab: Lab) -> Iterator[Result]:
    """Measures the rows at the same time, each on a leaf of its own."""
    plan = [(row, checkout) for row in rows for checkout in (ROOT, beside) if checkout]
    lab.up(1 + len(plan), {})
    hub = MeasuredNode(lab, "pub1")
    hub.found()
    tills = [Till(hub, f"pub{number}", *each) for number, each in enumerate(plan, 2)]
    plain = Volume(lab, "plain")
    plain.append()
    together(*(till.open for till in tills))
    time.sleep(SETTLING_SECONDS)

    count = round(minutes * 60 / PAUSE_SECONDS)
    before, plain_before = {till: till.cost() for till in tills}, plain.written_bytes()
    start = now()
    for step in range(1, count + 1):
        together(plain.append, *(till.step for till in tills))
        time.sleep(max(0, start + step * PAUSE_SECONDS - now()))
    together(*(till.await_messages for till in tills))
    minutes = (now() - start) / 60
    costs = {till: till.cost().since(before[till]) for till in tills}
    appended = plain.written_bytes() - plain_before

    for row in rows:
        pair = {till: cost for till, cost in costs.items() if till.row == row}
        if row == "rest":
            yield rest(pair, minutes)
        else:
            yield from wear(ROWS[row], list(pair.values()), appended, count)


def side_by_side(texts: Iterator[str]) -> str:
    return "; the release: ".join(texts)


def wear(what: str, costs: Sequence[Cost], appended: int, count: int) -> Iterator[Result]:
    def written(cost: Cost) -> str:
        size = cost.device_bytes
        return f"{size / count / 1000:.0f} kB, {size / appended:.1f} appends"

    def flushed(cost: Cost) -> str:
        files = (f"{name} {calls / count:.2f}" for name, calls in cost.fsyncs.most_common(5))
        return f"{cost.fsyncs.total() / count:.2f} ({', '.join(files)})"

    yield Result(
        f"device bytes for {what}",
        f"{MAX_APPENDS} flushed appends of {appended / count / 1000:.1f} kB",
        costs[0].device_bytes <= MAX_APPENDS * appended,
        side_by_side(map(written, costs)),
    )
    yield Result(
        f"fsyncs for {what}",
        f"1 to {MAX_FSYNCS}",
        count <= costs[0].fsyncs.total() <= MAX_FSYNCS * count,
        side_by_side(map(flushed, costs)),
    )


def rest(costs: dict[Till, Cost], minutes: float) -> Result:
    ours, *released = (cost.cpu_seconds for cost in costs.values())
    return Result(
        f"a minute of {ROWS['rest']}",
        f"{MAX_CPU_SHARE:.0%} of the release's CPU time" if released else "none without --beside",
        all(ours <= MAX_CPU_SHARE * theirs for theirs in released),
        side_by_side(
            f"{cost.cpu_seconds / minutes:.2f} s of CPU time, "
            f"{cost.device_bytes / minutes / 1000:.0f} kB written, "
            f"{till.memory_mib('VmRSS')} MiB resident"
            for till, cost in costs.items()
        ),
    )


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


def memory(lab: Lab) -> Iterator[Result]:
    lab.up(2, {})
    hub, leaf = MeasuredNode(lab, "pub1"), MeasuredNode(lab, "pub2")
    leaf.launcher[:0] = memory_limit(lab)
    hub.found()
    publish_backlog(hub, BACKLOG)
    require(lambda: hub.stored("price.*") == BACKLOG, 600, "the backlog at the hub")
    try:
        leaf.join(hub, role="leaf", receive=["price.*"], publish=[])
        until(lambda: leaf.stored("price.*") == BACKLOG, 1200, PAUSE_SECONDS)
        time.sleep(SETTLING_SECONDS)
        envelopes = min(leaf.stored("price.*"), leaf.api("/status")["lastSequence"])
        peak, resident = leaf.memory_mib("VmHWM"), leaf.memory_mib("VmRSS")
        outcome = f"{envelopes:,} arrived, at most {peak} MiB resident, then {resident} MiB"
    except OSError:
        envelopes, outcome = 0, f"the leaf ended with status {leaf.process.wait(60)}"
    situation = f"a leaf catches up on {BACKLOG:,} envelopes"
    yield Result(situation, f"within {LIMIT_MIB} MiB", envelopes == BACKLOG, outcome)
