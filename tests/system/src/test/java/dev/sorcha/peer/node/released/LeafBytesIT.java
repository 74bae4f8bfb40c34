package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.node.ThrottledProxy;
import dev.sorcha.peer.node.released.Program.Node;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the bytes on a metered leaf's line against those of 0.3.0. A hub and a leaf of each
 * version run side by side. The count includes TLS and the opening of the link.
 */
@Tag("long")
final class LeafBytesIT {
  private static final int SALES = 30;
  private static final int SALES_PER_PRICE = 3;
  private static final int MESSAGE_BYTES = 290;
  private static final Duration SALE_INTERVAL = Duration.ofSeconds(3);
  private static final int LINE_BYTES_PER_SECOND = 250_000;

  private final NodeApi api = new NodeApi();

  @Test
  void goodDayCostsUnderATenthMoreThanInTheFirstReleaseWithLeaves(
      @TempDir Path ofReleased, @TempDir Path ofCurrent) throws Exception {
    try (Program released = Program.released("c70fece", ofReleased);
        Program current = Program.shortLived(ofCurrent);
        Shop before = new Shop(released);
        Shop now = new Shop(current)) {
      List<Shop> shops = List.of(before, now);
      for (Shop shop : shops) {
        shop.open();
      }
      for (int round = 0; round < SALES; round++) {
        for (Shop shop : shops) {
          shop.trade(round);
        }
        // The pause is part of the load: it lets periodic traffic count.
        Thread.sleep(SALE_INTERVAL);
      }

      double growth = (double) now.bytes() / before.bytes() - 1;
      System.out.printf(
          Locale.ROOT,
          "a leaf's line carried %,d bytes with 0.3.0, and %,d with this version: %+.1f%%%n",
          before.bytes(),
          now.bytes(),
          100 * growth);
      assertThat(List.of(before.bytes(), now.bytes()))
          .as("the sales have crossed the measured lines")
          .allMatch(it -> it > SALES * MESSAGE_BYTES);
      assertThat(growth).isLessThan(0.1);
    }
  }

  /** A leaf that has joined its hub, and the line between them. */
  @SuppressWarnings("NullAway.Init")
  private final class Shop implements AutoCloseable {
    private final Program program;
    private final ThrottledProxy line;
    private final Node hub;
    private Node leaf;
    private long bytesOfJoining;

    Shop(Program program) throws Exception {
      this.program = program;
      int port = Ports.unused();
      line = new ThrottledProxy(new PeerAddress("127.0.0.1", port), LINE_BYTES_PER_SECOND);
      program.output("network create acme --data-dir hub");
      String advertised = "  external-address: " + line.address() + "\n";
      hub = program.startNodeWith(advertised, "hub", port, "").awaitReady(1);
      String terms =
          """
          {"name":"shop","role":"leaf","receive":["prices"],"publish":["sales"],"addresses":["%s"]}
          """
              .formatted(line.address());
      String invitation =
          api.post(hub, "/network/invitations", terms).required("invitation").asString();
      program.output("network join " + invitation + " --data-dir shop");
    }

    void open() throws IOException {
      bytesOfJoining = line.carriedBytes();
      leaf = program.startNodeWith("communication: {metered: true}\n", "shop", 0, "");
    }

    void trade(int round) throws Exception {
      leaf.awaitReady(1);
      send(leaf, hub, "sales", round + 1);
      if (round % SALES_PER_PRICE == 0) {
        send(hub, leaf, "prices", round / SALES_PER_PRICE + 1);
      }
    }

    private void send(Node from, Node to, String topic, int number) throws Exception {
      byte[] message = new byte[MESSAGE_BYTES];
      new Random(number).nextBytes(message);
      api.post(from, "/topics/" + topic + "/messages", message);
      String all = "/messages?after=0&limit=1000&topics=" + topic;
      await()
          .atMost(NodeApi.TIMEOUT)
          .until(() -> api.get(to, all).path("messages").size() == number);
    }

    long bytes() {
      return line.carriedBytes() - bytesOfJoining;
    }

    @Override
    public void close() throws IOException {
      line.close();
    }
  }
}
