"""A Mosquitto broker with one client, and bridges between two brokers with TLS and QoS 1."""

import struct
import threading
from collections.abc import Sequence
from contextlib import suppress

from lab import Lab, background, now, require
from systems import Endpoint, digest

CONNECT, PUBLISH, SUBSCRIBE, SUBACK = 0x10, 0x30, 0x82, 0x90
QOS_1 = 0x02
Message = tuple[str, bytes]


def with_length(text: str) -> bytes:
    return struct.pack(">H", len(text)) + text.encode()


def packet(kind: int, body: bytes) -> bytes:
    header, rest = [kind], len(body)
    while rest > 127:
        header.append(rest & 127 | 128)
        rest >>= 7
    return bytes([*header, rest]) + body


class Broker(Endpoint):
    """The client speaks MQTT 3.1.1, and subscribes to every topic."""

    def __init__(self, lab: Lab, host: str, settings: str) -> None:
        super().__init__()
        self.bridges: dict[bytes, bool] = {}
        self._subscribed = threading.Event()
        common = "user root\nallow_anonymous true\nmax_queued_messages 0\nlistener 1883 127.0.0.1\n"
        config = lab.write(f"{host}.conf", common + settings)
        lab.spawn(host, f"mosquitto-{host}", "mosquitto", "-c", config)
        lab.command("wait-port", host, "1883", "tcp", "60")
        self._socket = lab.dial(host, "127.0.0.1", 1883, None)
        background(self._follow)
        # Protocol level 4, a clean session and no keep-alive.
        hello = packet(CONNECT, with_length("MQTT") + bytes([4, 2, 0, 0]) + with_length("app"))
        self._socket.sendall(hello + packet(SUBSCRIBE, b"\0\1" + with_length("#") + b"\0"))
        require(self._subscribed.is_set, 60, "Mosquitto's subscription")

    def is_linked(self) -> bool:
        """Whether the connection for alarms and commands is up."""
        return self.bridges.get(b"state/alarm", False)

    def send(self, bodies: Sequence[bytes]) -> None:
        self.publish([("data.ship.all", body) for body in bodies])

    def publish(self, messages: Sequence[Message]) -> None:
        """Does not wait for acknowledgements, which the broker delays by about 40 ms."""
        packets = []
        for number, (topic, payload) in enumerate(messages, 1):
            header = with_length(topic.replace(".", "/")) + struct.pack(">H", number)
            packets.append(packet(PUBLISH | QOS_1, header + payload))
        self._socket.sendall(b"".join(packets))

    def _follow(self) -> None:
        stream = self._socket.makefile("rb")
        with suppress(OSError, IndexError):  # The broker has stopped.
            while True:
                kind, digits = stream.read(1)[0] & 0xF0, [stream.read(1)[0]]
                while digits[-1] > 127:
                    digits.append(stream.read(1)[0])
                body = stream.read(sum((one & 127) << 7 * at for at, one in enumerate(digits)))
                if kind == SUBACK:
                    self._subscribed.set()
                elif kind == PUBLISH:
                    end = 2 + int.from_bytes(body[:2], "big")
                    if body.startswith(b"state/", 2):
                        self.bridges[body[2:end]] = body[end:] == b"1"
                    self.delivered_at.setdefault(digest(body[end:]), now())


def bridged_pair(lab: Lab, hub_host: str, site_host: str) -> tuple[Broker, Broker]:
    """Returns a hub and a site. MQTT has no priorities, so alarms get a connection of their own."""
    routes = [("data", "to"), ("alarm", "command")]
    key, certificate = lab.certificate(hub_host)
    hub = Broker(lab, hub_host, f"listener 8883\ncertfile {certificate}\nkeyfile {key}\n")
    bridges = "".join(
        f"""connection {up}
address {lab.addresses[hub_host]}:8883
bridge_cafile {certificate}
keepalive_interval 20
restart_timeout 5
notification_topic state/{up}
topic {up}/# out 1
topic {down}/# in 1
"""
        for up, down in routes
    )
    site = Broker(lab, site_host, bridges)
    require(lambda: sum(site.bridges.values()) == len(routes), 60, "Mosquitto's bridges")
    return hub, site
