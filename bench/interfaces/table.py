"""Gives every interface the same jobs, checks their counts, and prints the median rates as a table."""

import argparse
import base64
import json
import os
import shutil
import signal
import statistics
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import replace
from itertools import count as count_from

import by_command
import by_http
from jobs import HERE, Job, Node

ROOT = HERE.parents[1]
WORK = ROOT / "target/interfaces"
MAX_JOB_SECONDS = 120
TABLE_BYTES = 7_000_000  # A table of values has at most 8 MiB, with its keys.

# The size of an item, and the number of items in a job.
SMALL, LARGE = 300, 700_000
COUNTS = {SMALL: 20_000, LARGE: 30}
UNITS = {SMALL: ("300 bytes, thousands a second", 1e-3), LARGE: ("700 KB, MB/s", LARGE / 1e6)}

FEATURES = {
    "submit": "submit",
    "publish": "publish",
    "consume_transactions": "consume transactions",
    "consume_messages": "consume messages",
    "validate": "submit and validate",
    "replace_values": "replace a table of values",
    "read_values": "read a table of values",
    "export": "export",
    "import_": "import",
    "backup": "back up",
}
MODULES = {"command": by_command, "HTTP": by_http}
LIBRARIES = {
    "Java": [os.environ["JAVA"], "-cp", f"{ROOT}/app/target/lib/*", f"{HERE}/ByLibrary.java"],
    "Python": [sys.executable, "-B", f"{HERE}/by_library.py"],
    "TypeScript": ["node", f"{HERE}/by_library.mjs"],
}
INTERFACES = [*MODULES, *LIBRARIES]


class Library:
    """A program that stays up between its jobs, as an application does."""

    def __init__(self, command: list[str]) -> None:
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def carry_out(self, feature: str, job: Job) -> int:
        assert self._process.stdin and self._process.stdout
        fields = (feature, job.node.folder, job.name, job.file, job.count, job.size, job.after)
        print(*fields, sep="\t", file=self._process.stdin, flush=True)
        return int(self._process.stdout.readline() or -1)

    def close(self) -> None:
        self._process.kill()
        self._process.wait()


class Benchmark:
    def __init__(self, interfaces: list[str], cleanup: ExitStack) -> None:
        def launch(name: str, validates: bool = False) -> Node:
            return cleanup.enter_context(closing(Node(WORK / name, validates)))

        self.interfaces = interfaces
        self.node = launch("node")
        self.validating = launch("validating", validates=True)
        # Each of these holds items of one size, which is what a backup of it measures.
        self.importing = {size: launch(f"importing-{size}") for size in COUNTS}
        self.imported = dict.fromkeys(COUNTS, 0)
        self.libraries = {
            name: cleanup.enter_context(closing(Library(LIBRARIES[name]))) for name in interfaces if name in LIBRARIES
        }
        self.names = (f"job-{number}" for number in count_from())
        self.rates: dict[tuple[str, int, str], list[float]] = defaultdict(list)
        for node in (self.node, self.validating, *self.importing.values()):
            node.await_start()

    def measure(self, interface: str, feature: str, job: Job) -> None:
        function: Callable[[Job], int] | None = getattr(MODULES.get(interface), feature, None)
        if function is None and interface in MODULES:
            return
        what = f"{FEATURES[feature]} by {interface}, {job.count} of {job.size} bytes"
        signal.signal(signal.SIGALRM, lambda *_: sys.exit(f"{what}: not done after {MAX_JOB_SECONDS} s"))
        signal.alarm(MAX_JOB_SECONDS)
        cpu, began = job.node.cpu_seconds(), time.perf_counter()
        done = function(job) if function else self.libraries[interface].carry_out(feature, job)
        seconds = time.perf_counter() - began
        signal.alarm(0)
        if done != job.count:
            sys.exit(f"{what}: the count is {done}")
        print(f"{what}: {seconds:.2f} s, node's CPU {job.node.cpu_seconds() - cpu:.2f} s", file=sys.stderr)
        self.rates[feature, job.size, interface].append(job.count / seconds)

    def new_job(self, node: Node, count: int, size: int, as_json: bool = False) -> Job:
        """Writes random items of text that no node has seen."""
        items = [base64.urlsafe_b64encode(os.urandom(size * 3 // 4)).decode() for _ in range(count)]
        file = WORK / ("input.json" if as_json else "input.txt")
        file.write_text(json.dumps({f"key-{i}": it for i, it in enumerate(items)}) if as_json else "\n".join(items))
        return Job(node, next(self.names), file, count, size)

    def write_and_read(self, interface: str, count: int, size: int) -> Job:
        """Measures what applications do, and returns the job with the submitted transactions."""
        node = self.node
        submitted = replace(self.new_job(node, count, size), after=node.last_sequence())
        self.measure(interface, "submit", submitted)
        submitted = replace(submitted, through=node.last_sequence())
        self.measure(interface, "consume_transactions", submitted)

        published = self.new_job(node, count, size)
        self.measure(interface, "publish", published)
        self.measure(interface, "consume_messages", published)
        for subscriber in node.json("GET", "/subscribers")["subscribers"]:
            node.call("DELETE", f"/subscribers/{subscriber['name']}")

        validated = self.new_job(self.validating, count, size)
        # A node refuses submissions if no validator has called lately.
        self.validating.call("POST", "/validation?limit=0", b"{}")
        self.measure(interface, "validate", validated)

        table = self.new_job(node, min(count, TABLE_BYTES // size), size, as_json=interface in MODULES)
        self.measure(interface, "replace_values", table)
        self.measure(interface, "read_values", table)
        return submitted

    def round(self, count: int, size: int) -> None:
        submitted = {interface: self.write_and_read(interface, count, size) for interface in self.interfaces}
        # Only now have the transactions left the node's cache of recent ones.
        for interface in MODULES:
            if interface in submitted:
                exported = replace(submitted[interface], file=WORK / "export")
                self.measure(interface, "export", exported)
                self.measure(interface, "import_", replace(exported, node=self.importing[size]))
                self.imported[size] += count
                exported.file.unlink()
        if "command" in submitted:
            backup = Job(self.importing[size], "", WORK / "backup", self.imported[size], size)
            self.measure("command", "backup", backup)
            shutil.rmtree(backup.file)

    def print_table(self) -> None:
        print("| feature | items | " + " | ".join(self.interfaces) + " |")
        print("|---|---|" + "--:|" * len(self.interfaces))
        for size, (unit, factor) in UNITS.items():
            for feature, title in FEATURES.items():
                samples = [self.rates[feature, size, interface] for interface in self.interfaces]
                rates = [factor * statistics.median(it) if it else 0 for it in samples]
                cells = [f"{rate:,.{0 if rate >= 10 else 1}f}" if rate else "" for rate in rates]
                print(f"| {title} | {unit} | " + " | ".join(cells) + " |")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/interfaces/run")
    parser.add_argument("interfaces", nargs="*", help=f"any of {', '.join(INTERFACES)}; by default all")
    parser.add_argument("--rounds", type=int, default=3, help="measured rounds, after one to warm up (default: 3)")
    parser.add_argument("--scale", type=float, default=1, help="a factor for the number of items (default: 1)")
    options = parser.parse_args()
    if not set(options.interfaces) <= set(INTERFACES) or options.rounds < 1 or options.scale <= 0:
        parser.error(f"expected: any of {', '.join(INTERFACES)}, at least one round, and a scale above 0")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    with ExitStack() as cleanup:
        benchmark = Benchmark([it for it in INTERFACES if it in (options.interfaces or INTERFACES)], cleanup)
        for number in range(options.rounds + 1):
            if number == 1:
                benchmark.rates.clear()
            for size, count in COUNTS.items():
                benchmark.round(max(1, round(options.scale * count)), size)
        benchmark.print_table()
    shutil.rmtree(WORK)


main()
