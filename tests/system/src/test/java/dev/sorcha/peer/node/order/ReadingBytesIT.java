package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.ThrottledProxy;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the bytes on a vessel's line, both ways and with TLS, when each sensor has a topic. */
@Tag("system")
final class ReadingBytesIT {
  private static final int SENSORS = 50;

  /** Two and a half times what a bridge of Mosquitto needs for an unsigned reading. */
  private static final long MAX_BYTES = 245;

  private final Random random = new Random(1);
  private final Uplink uplink = new Uplink();
  private boolean isLeaf;
  private long published;

  @Test
  void readingsOfALeafShareTheirOverhead(@TempDir Path folder) throws Exception {
    isLeaf = true;
    measure(folder, 5, 12);
  }

  /** Full members also compare their logs when they link, and only a longer run evens that out. */
  @Test
  @Tag("long")
  void readingsOfAFullMemberShareTheirOverhead(@TempDir Path folder) throws Exception {
    measure(folder, 20, 160);
  }

  private void measure(Path folder, long liveRequests, long backlogRequests) throws Exception {
    try (Site shore = new Site(folder, "shore", new Uplink());
        Site ship = new Site(folder, "ship", uplink);
        ThrottledProxy line = new ThrottledProxy(shore.address, 250_000)) {
      shore.found();
      shore.start();
      String rights = ",'role':'leaf','receive':['shore.*'],'publish':['ship.*']";
      String terms = ("{'name':'ship'" + (isLeaf ? rights : "") + "}").replace('\'', '"');
      ship.redeem(
          shore
              .post("/network/invitations", terms.getBytes(UTF_8))
              .required("invitation")
              .asString());
      ship.configure(it -> it.membership = it.membership.withMetered(true));
      uplink.connect(shore.address, line.address());
      ship.start();
      publish(ship);
      awaitAll(ship, shore);

      awaitQuiet(line);

      Map<String, Long> costs = new LinkedHashMap<>();
      for (Site origin : List.of(ship, shore)) {
        long before = line.carriedBytes();
        for (int i = 0; i < liveRequests; i++) {
          publish(origin);
          awaitArrival(ship, shore);
        }
        awaitAll(ship, shore);
        costs.put(
            "live from " + origin.name, (line.carriedBytes() - before) / (liveRequests * SENSORS));
      }
      for (Site origin : List.of(ship, shore)) {
        uplink.cut();
        ship.waitUntil("loses its link", () -> ship.status("peersReachable") == 0);
        for (int i = 0; i < backlogRequests; i++) {
          publish(origin);
        }
        // After a restart, the ship dials at once, and reads its backlog from the disk.
        ship.stop();
        long before = line.carriedBytes();
        uplink.connect(shore.address, line.address());
        ship.start();
        awaitAll(ship, shore);
        awaitQuiet(line);
        costs.put(
            "backlog from " + origin.name,
            (line.carriedBytes() - before) / (backlogRequests * SENSORS));
      }

      System.out.println("bytes for a reading: " + costs);
      assertThat(costs.values()).as("%s", costs).allMatch(bytes -> bytes <= MAX_BYTES);
    }
  }

  /** Publishes a reading of 29 bytes for each sensor, in one bulk request. */
  private void publish(Site origin) throws Exception {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(request);
    for (int sensor = 0; sensor < SENSORS; sensor++) {
      String reading =
          "{\"t\":%d,\"v\":%d.%02d}"
              .formatted(
                  1_798_000_000_000L + 20 * published++ + random.nextInt(1_000),
                  random.nextInt(10, 100),
                  random.nextInt(100));
      out.writeUTF("%s.data.s%02d".formatted(origin.name, sensor));
      // One batch without a key, which has one message without headers.
      out.write(new byte[] {0, 1, 0, 0, 0, 1, 0, 0});
      out.writeInt(reading.length());
      out.writeBytes(reading);
    }
    assertThat(origin.post("/messages", request.toByteArray()).required("topics"))
        .hasSize(SENSORS)
        .noneMatch(it -> it.hasNonNull("problem"));
  }

  private void awaitArrival(Site ship, Site shore) {
    for (Site site : List.of(ship, shore)) {
      site.waitUntil(
          "has every reading",
          () ->
              site.get("/topics?limit=1000")
                      .path("topics")
                      .valueStream()
                      .mapToLong(it -> it.required("messages").asLong())
                      .sum()
                  == published);
    }
  }

  private void awaitAll(Site ship, Site shore) {
    awaitArrival(ship, shore);
    // A leaf acknowledges nothing, so its hub's outbox may wait for ever.
    for (Site site : isLeaf ? List.of(ship) : List.of(ship, shore)) {
      site.waitUntil("empties its outbox", () -> site.status("outbox") == 0);
    }
  }

  /** The pages of the logs follow the last acknowledgement, and count too. */
  private void awaitQuiet(ThrottledProxy line) {
    AtomicLong last = new AtomicLong();
    await()
        .atMost(Site.TIMEOUT)
        .during(Duration.ofMillis(isLeaf ? 200 : 3_000))
        .until(() -> {
          long carried = line.carriedBytes();
          return carried - last.getAndSet(carried) < 1_000;
        });
  }
}
