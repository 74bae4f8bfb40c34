"""The rows about a vessel with fifty sensors on a thin line, beside a bridge of Mosquitto."""

import itertools
import os
import random
import struct
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from lab import Lab, now, require, together, until
from leaves import TopicNode
from lines import METERED, Result, seconds
from mqtt import Broker, Message, bridged_pair, with_length
from systems import digest

SENSORS, WINDOW_SECONDS = 50, 40
BACKLOG, FILE_BYTES = 50_000, 5_000_000
MAX_DELAY_SECONDS = 10
PRIORITY = "topics: {priority: ['alarm.*', 'command.*']}"
SITES = "am"

# IPv4, and TCP with timestamps.
HEADER_BYTES = 52


class BulkNode(TopicNode):
    def publish(self, messages: Sequence[Message]) -> None:
        """Publishes one message in each topic with one request."""
        request = b"".join(
            with_length(topic) + struct.pack(">HHHHI", 1, 0, 1, 0, len(payload)) + payload
            for topic, payload in messages
        )
        for result in self.api("/messages", request)["topics"]:
            if result.get("problem"):
                raise ConnectionError(f"{self.host}: {result['problem']}")


End = BulkNode | Broker


class Vessels:
    """A ship and a shore for each system. The metered leaf is at site a, and Mosquitto at m."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self._seconds = itertools.count(int(time.time()))
        lab.up(2, dict.fromkeys(SITES, "linux"))
        self.hub = BulkNode(lab, "pub1", settings=PRIORITY)
        self.hub.found()
        self.leaf = BulkNode(lab, "a1", settings=f"{METERED}\n{PRIORITY}")
        up, down = ["data.*", "alarm.*"], ["to.*", "command.*"]
        self.leaf.join(self.hub, role="leaf", publish=up, receive=down)
        self.far_broker, self.broker = bridged_pair(lab, "pub2", "m1")
        self.ships: list[End] = [self.leaf, self.broker]
        self.shores: list[End] = [self.hub, self.far_broker]
        lab.line(SITES, "64kbit", 600)
        self.await_ashore(publish(self.ships, self.readings("data")))

    def readings(self, prefix: str) -> list[Message]:
        """The next second's readings of 29 bytes, each in the topic of its sensor."""
        start = next(self._seconds) * 1000
        return [
            (
                f"{prefix}.ship-1.s{sensor:02}",
                b'{"t":%d,"v":%.2f}' % (start + millis, random.uniform(10, 99)),
            )
            for sensor, millis in enumerate(random.sample(range(1000), SENSORS))
        ]

    def await_ashore(self, hashes: Sequence[str]) -> None:
        for shore in self.shores:
            require(partial(shore.has, hashes), 600, "the readings ashore")
        require(lambda: not self.leaf.api("/status")["outbox"], 60, "the empty outbox")
        time.sleep(2)  # Mosquitto's last acknowledgements are still on their way.

    def cut(self) -> None:
        for site in SITES:
            self.lab.cut(site)
        require(lambda: not self.leaf.is_linked(), 180, "the end of the link")
        # Only the far broker reports that a bridge has timed out.
        require(lambda: not any(self.far_broker.bridges.values()), 180, "the end of the bridges")
        self.broker.bridges.clear()

    def restore(self) -> None:
        for site in SITES:
            self.lab.restore(site)

    def cost(self, situation: str, max_ratio: float, action: Callable[[], list[str]]) -> Result:
        """Counts both directions until the readings that an action returns are acknowledged."""
        before = [self.lab.traffic(site) for site in SITES]
        hashes = action()
        self.await_ashore(hashes)
        payloads, texts = [], []
        for site, (earlier_bytes, earlier_packets) in zip(SITES, before, strict=True):
            total_bytes, packets = self.lab.traffic(site)
            whole = (total_bytes - earlier_bytes) / len(hashes)
            payloads.append(whole - HEADER_BYTES * (packets - earlier_packets) / len(hashes))
            texts.append(f"{payloads[-1]:.0f} ({whole:.0f} with TCP/IP)")
        ratio = payloads[0] / payloads[1]
        return Result(
            f"bytes for a reading, {situation}",
            f"{max_ratio} times Mosquitto's",
            ratio <= max_ratio,
            f"{texts[0]}, {ratio:.2f} times",
            mosquitto=texts[1],
        )

    def delay(
        self, situation: str, receivers: Sequence[End], hashes: Sequence[str], start: float = 0
    ) -> Result:
        """Measures from the start, or else from the moment at which each ship is linked again."""

        def measure(ship: End, receiver: End) -> float | None:
            is_linked = until(ship.is_linked, 180)
            return receiver.seconds_until(hashes, start or now(), 60) if is_linked else None

        pairs = zip(self.ships, receivers, strict=True)
        ours, other = together(*(partial(measure, *pair) for pair in pairs))
        is_met = ours is not None and ours <= MAX_DELAY_SECONDS
        goal = f"{MAX_DELAY_SECONDS} s, once linked"
        return Result(situation, goal, is_met, seconds(ours), mosquitto=seconds(other))


def publish(senders: Sequence[End], messages: Sequence[Message]) -> list[str]:
    for sender in reversed(senders):
        sender.publish(messages)
    return [digest(payload) for _, payload in messages]


def ticks(count: int, pause: float) -> Iterator[int]:
    start = now()
    for tick in range(count):
        time.sleep(max(0, start + tick * pause - now()))
        yield tick


def readings(lab: Lab) -> Iterator[Result]:
    vessels = Vessels(lab)

    def sense(pause: float) -> list[str]:
        requests = (vessels.readings("data") for _ in ticks(WINDOW_SECONDS, pause))
        return [one for request in requests for one in publish(vessels.ships, request)]

    yield vessels.cost("a topic for each sensor, a bulk request a second", 2.5, partial(sense, 1))
    vessels.cut()
    backlog = sense(0)

    def reconnect() -> list[str]:
        vessels.restore()
        return backlog

    yield vessels.cost("a topic for each sensor, as a backlog", 2.5, reconnect)


def gathered(lab: Lab) -> Iterator[Result]:
    vessels = Vessels(lab)
    leaf = vessels.leaf
    options = ["data.ship.all", "--lines", "--linger", "1s", "--data-dir", str(leaf.data)]
    command = [*leaf.launcher, "publish", *options]
    pipe = lab.spawn(leaf.host, "publish", *command, stdin=subprocess.PIPE).stdin

    def sense(duration: int) -> list[str]:
        assert pipe is not None
        payloads = [one for _ in range(duration) for _, one in vessels.readings("data")]
        for tick in ticks(len(payloads), 1 / SENSORS):
            os.write(pipe.fileno(), payloads[tick] + b"\n")
            vessels.broker.send([payloads[tick]])
        return [digest(one) for one in payloads]

    vessels.await_ashore(sense(1))  # Lines would pile up while the command starts.
    yield vessels.cost("one topic, gathered for a second", 0.5, partial(sense, WINDOW_SECONDS))


def behind_backlog(lab: Lab, prefix: str, kind: str) -> Iterator[Result]:
    vessels = Vessels(lab)
    ends = [vessels.ships, vessels.shores]
    senders, receivers = ends if kind == "alarm" else reversed(ends)
    vessels.cut()
    for _ in range(BACKLOG // SENSORS):
        publish(senders, vessels.readings(prefix))
    first = publish(senders, [(f"{kind}.ship-1", b"first")])
    vessels.restore()
    situation = f"{kind} behind {BACKLOG:,} envelopes"
    yield vessels.delay(f"{situation}, published offline", receivers, first)
    time.sleep(20)  # The backlog fills the line.
    start = now()
    second = publish(senders, [(f"{kind}.ship-1", b"second")])
    yield vessels.delay(f"{situation}, published while they travel", receivers, second, start)


def behind_file(lab: Lab) -> Iterator[Result]:
    """A leaf cannot publish a file of this size, so there is no such row for alarms."""
    vessels = Vessels(lab)
    topic, content = "to.ship-1.files", os.urandom(FILE_BYTES)
    vessels.hub.api(f"/topics/{topic}/messages", content)
    vessels.far_broker.publish([(topic, content)])
    time.sleep(20)  # The file fills the line.
    start = now()
    command = publish(vessels.shores, [("command.ship-1", b"stop")])
    yield vessels.delay("command behind a file of 5 MB", vessels.ships, command, start)


ROWS: dict[str, Callable[[Lab], Iterator[Result]]] = {
    "alarm": partial(behind_backlog, prefix="data", kind="alarm"),
    "command": partial(behind_backlog, prefix="to", kind="command"),
    "file": behind_file,
    "readings": readings,
    "gathered": gathered,
}
