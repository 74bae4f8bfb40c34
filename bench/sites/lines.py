"""The rows about long, thin, broken and idle lines. Each system has a line and a hub of its own."""

import json
import os
import random
import time
import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial

from lab import Lab, now, require, together, until
from systems import Node, Pair, nats_pair, node_pair

METERED = "communication: {metered: true}"
DAY = 86_400


@dataclass(frozen=True)
class Result:
    situation: str
    goal: str
    is_met: bool
    node: str
    tcp: str = ""
    nats: str = ""
    mosquitto: str = ""


def seconds(value: float | None) -> str:
    return "did not arrive" if value is None else f"{value:.1f} s"


def records(count: int) -> list[bytes]:
    """JSON records of about 290 bytes, like those of a refrigerated container."""
    pick = random.randint
    return [
        json.dumps(
            {
                "id": str(uuid.uuid4()),
                "type": "container.reading",
                "time": time.strftime("%FT%T.") + f"{pick(0, 999):03}Z",
                "site": f"vessel-{pick(1, 9):03}",
                "container": f"ABCU{pick(1_000_000, 1_000_400)}",
                "temperatureC": pick(-220, -160) / 10,
                "humidity": pick(40, 90),
                "position": {"lat": 51 + pick(0, 9999) / 1e5, "lon": 3 + pick(0, 9999) / 1e5},
                "status": random.choice(["running", "defrost", "standby"]),
                "powerKw": pick(20, 70) / 10,
                "alarms": [],
                "schemaVersion": 3,
            },
            separators=(",", ":"),
        ).encode()
        for _ in range(count)
    ]


def both(lab: Lab) -> tuple[Pair, Pair]:
    """Starts a node at site a and a NATS leaf at site n. Site t is free for plain TCP."""
    lab.up(2, dict.fromkeys("ant", "linux"))
    return node_pair(lab, "pub1", "a1"), nats_pair(lab, "pub2", "n1")


def transfer(pair: Pair, bodies: list[bytes], timeout: float) -> float | None:
    hub, site = pair
    start = now()
    return hub.seconds_until(site.submit(bodies), start, timeout)


def distance(lab: Lab) -> Iterator[Result]:
    ours, nats = both(lab)
    for _ in range(2):  # The JVM compiles its code.
        transfer(ours, [os.urandom(1024) for _ in range(5000)], 120)
    lab.line("ant", "10mbit", 600)
    for name, count, size in (("5,000 of 1 KiB", 5000, 1024), ("one of 10 MiB", 1, 10 << 20)):
        bodies = [os.urandom(size) for _ in range(count)]
        # Each system starts on a new connection. TCP's state on an old one stems from another line.
        for site, pair in (("a", ours), ("n", nats)):
            lab.command("newip", site)
            transfer(pair, records(1), 90)
        time.sleep(5)
        tcp = lab.tcp_seconds("t1", "pub1", count * size)
        took, other = transfer(ours, bodies, 90), transfer(nats, bodies, 40)
        share = tcp / took if took else 0
        yield Result(
            f"10 Mbit/s, 600 ms: {name}",
            "80% of TCP",
            share >= 0.8,
            f"{seconds(took)}, {share:.0%}",
            seconds(tcp),
            seconds(other),
        )


def backlog(lab: Lab) -> Iterator[Result]:
    """A site returns and reads the hub's log. The time counts from its link."""
    count = 30_000
    lab.up(2, dict.fromkeys("at", "linux"))
    hub = Node(lab, "pub1").found()
    site, sender = Node(lab, "a1").join(hub), Node(lab, "pub2").join(hub)
    transfer((site, sender), [os.urandom(1024) for _ in range(10_000)], 120)
    lab.cut("a")
    hashes = sender.submit([os.urandom(1024) for _ in range(count)])
    require(lambda: sender.api("/status")["outbox"] == 0, 300, "the end of the wait for the site")
    lab.line("at", "10mbit", 600)
    tcp = lab.tcp_seconds("t1", "pub1", count * 1024)
    lab.restore("a")
    require(site.is_linked, 90, "the link of the site")
    took = site.seconds_until(hashes, now(), 180)
    share = tcp / took if took else 0
    yield Result(
        f"10 Mbit/s, 600 ms: catching up on {count:,} of 1 KiB",
        "80% of TCP",
        share >= 0.8,
        f"{seconds(took)}, {share:.0%}",
        seconds(tcp),
    )


@dataclass(frozen=True)
class Voyage:
    took: float | None
    bytes_per_byte: float
    slowest_small: float | None

    def __str__(self) -> str:
        return f"{seconds(self.took)}, {self.bytes_per_byte:.2f} per byte"


def voyage(lab: Lab, pair: Pair, site: str, size: int, timeout: float, drops: bool) -> Voyage:
    """Sends one large body, and a small one every 10 s.

    A line that drops is down for the last 10 s of each minute, and returns with a new address.
    Small bodies count if the line stays up for the next 10 s.
    """
    hub, ship = pair
    before, start = lab.wire_bytes(site), now()
    large = ship.submit([os.urandom(size)])
    small: list[tuple[list[str], float]] = []
    tick, is_cut = 0, False
    while tick * 10 < timeout:
        if is_cut:
            lab.restore(site)
        is_cut = drops and tick % 6 == 5
        if is_cut:
            lab.cut(site)
            lab.command("newip", site)
        else:
            small.append((ship.submit(records(1)), now()))
        tick += 1
        if until(lambda: hub.has(large), start + tick * 10 - now()):
            break
    ratio = (lab.wire_bytes(site) - before) / size
    if is_cut:
        lab.restore(site)
    took = hub.seconds_until(large, start, 0)
    until(lambda: all(hub.has(hashes) for hashes, _ in small), 20)
    waits = [hub.seconds_until(hashes, at, 0) for hashes, at in small]
    return Voyage(took, ratio, None if None in waits else max(wait or 0 for wait in waits))


def thin(lab: Lab) -> Iterator[Result]:
    sizes = (500_000, 1_000_000, 3_000_000)
    sites = "abcdef"
    lab.up(len(sites), dict.fromkeys(sites + "t", "linux"))
    makers = [node_pair] * len(sizes) + [nats_pair] * len(sizes)
    pairs = [make(lab, f"pub{i + 1}", f"{sites[i]}1") for i, make in enumerate(makers)]
    lab.line(sites + "t", "64kbit", 600)

    def plain_tcp() -> Voyage:
        before = lab.wire_bytes("t")
        took = lab.tcp_seconds("t1", "pub1", sizes[0])
        return Voyage(took, (lab.wire_bytes("t") - before) / sizes[0], None)

    tcp, *trips = together(
        plain_tcp,
        *(
            partial(voyage, lab, pair, site, size, 60 + size / 4000, True)
            for pair, site, size in zip(pairs, sites, sizes * 2, strict=True)
        ),
    )
    ours, nats = trips[: len(sizes)], trips[len(sizes) :]
    for size, trip, other in zip(sizes, ours, nats, strict=True):
        yield Result(
            f"64 kbit/s, 600 ms, down for 10 s a minute: {size / 1e6:g} MB",
            "1.5 wire bytes per byte",
            trip.took is not None and trip.bytes_per_byte <= 1.5,
            str(trip),
            f"{tcp}, without drops" if size == sizes[0] else "",
            str(other),
        )
    worst, worst_of_nats = slowest_small(ours), slowest_small(nats)
    yield Result(
        "the slowest small transaction meanwhile",
        "10 s",
        worst is not None and worst <= 10,
        seconds(worst),
        nats=seconds(worst_of_nats),
    )


def slowest_small(trips: list[Voyage]) -> float | None:
    waits = [trip.slowest_small for trip in trips]
    return None if None in waits else max(wait or 0 for wait in waits)


def slowest(lab: Lab) -> Iterator[Result]:
    lab.up(1, {"a": "linux"})
    lab.line("a", "32kbit", 2000)
    trip = voyage(lab, node_pair(lab, "pub1", "a1"), "a", 300_000, 240, False)
    yield Result(
        "32 kbit/s, 2 s: join, then 0.3 MB",
        "arrives",
        trip.took is not None,
        f"{trip}; small ones {seconds(trip.slowest_small)}",
    )


def burst(lab: Lab) -> Iterator[Result]:
    ours, nats = both(lab)
    lab.line("ant", "2mbit", 150)
    bodies = records(2000)
    size = sum(map(len, bodies))
    before = {site: lab.wire_bytes(site) for site in "ant"}
    arrived = transfer(ours, bodies, 60) is not None
    time.sleep(3)  # The acknowledgements count too.
    after = {"a": lab.wire_bytes("a")}
    transfer(nats, bodies, 60)
    lab.tcp_seconds("t1", "pub1", size)
    after |= {site: lab.wire_bytes(site) for site in "nt"}
    ratios = [(after[site] - before[site]) / size for site in "atn"]
    is_met = arrived and ratios[0] < 1
    shown = [f"{ratio:.2f} per byte" for ratio in ratios]
    yield Result("a burst of 2,000 JSON records", "below 1 wire byte per byte", is_met, *shown)


def outage(lab: Lab) -> Iterator[Result]:
    pairs = both(lab)
    lab.line("an", "2mbit", 150)
    for site in "an":
        lab.cut(site)
    missed = [hub.submit(records(300)) for hub, _ in pairs]
    time.sleep(600)
    for site in "an":
        lab.restore(site)
    start = now()
    took, other = (
        site.seconds_until(hashes, start, 120)
        for (_, site), hashes in zip(pairs, missed, strict=True)
    )
    yield Result(
        "the line returns after ten minutes: linked and caught up",
        "20 s",
        took is not None and took <= 20,
        seconds(took),
        nats=seconds(other),
    )


def idle(lab: Lab) -> Iterator[Result]:
    lab.up(3, dict.fromkeys("amn", "linux"))
    sites = [node_pair(lab, "pub1", "a1")[1], node_pair(lab, "pub2", "m1", METERED)[1]]
    nats_pair(lab, "pub3", "n1")
    lab.line("amn", "2mbit", 150)
    time.sleep(60)
    start, before = now(), {site: lab.wire_bytes(site) for site in "amn"}
    time.sleep(300)
    days = (now() - start) / DAY
    plain, metered, nats = ((lab.wire_bytes(site) - before[site]) / 1e6 / days for site in "amn")
    linked = all(isinstance(site, Node) and site.is_linked() for site in sites)
    yield Result(
        "idle with one hub",
        "15 MB a day",
        linked and plain <= 15,
        f"{plain:.1f} MB",
        nats=f"{nats:.1f} MB",
    )
    yield Result("the same, metered", "3 MB a day", linked and metered <= 3, f"{metered:.1f} MB")
