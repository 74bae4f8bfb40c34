package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.wire.communication.PeerMessage;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the limits of the original services for each peer, on real sockets. */
@Timeout(120)
@Tag("system")
final class PeerLimitsIT {

  /** The defaults, with a period that no slow machine exceeds during a test. */
  private static final LimitsConfig LIMITS =
      LimitsConfig.DEFAULT.withWindow(Duration.ofMinutes(10));

  /** Limits that no test reaches. */
  private static final LimitsConfig NONE =
      LimitsConfig.DEFAULT.withRequests(1_000_000).withBytes(1L << 40).withTransactions(1_000_000);

  @TempDir Path root;
  @AutoClose private Nodes nodes = new Nodes(Path.of(""));

  /** Ways to call a node. */
  enum Way {
    GRPC,
    REST,
    BOTH,
    RECONNECTING
  }

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  private PeerNode node(String name, LimitsConfig limits) throws StartException {
    return nodes.start(nodes.settings(name).with(changes -> changes.limits = limits));
  }

  private Outsider strangerTo(PeerNode node) throws Exception {
    return new Outsider(root.resolve("stranger"), node.peerAddress());
  }

  private static Optional<Duration> ping(Outsider stranger, Way way, int number) throws Exception {
    if (way == Way.RECONNECTING && number % 200 == 199) {
      stranger.reconnect();
    }
    boolean rest = way == Way.REST || (way != Way.GRPC && number % 2 == 1);
    return rest ? stranger.pingOverRest() : stranger.pingOverGrpc();
  }

  private static int answered(Outsider stranger, Way way, int calls) throws Exception {
    int answered = 0;
    for (int i = 0; i < calls; i++) {
      answered += ping(stranger, way, i).isEmpty() ? 1 : 0;
    }
    return answered;
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void thousandCallsAreAnswered(Way way) throws Exception {
    PeerNode node = node("alder", LIMITS);
    try (Outsider stranger = strangerTo(node)) {
      assertThat(answered(stranger, way, 1_100)).isEqualTo(1_000);
      assertThat(ping(stranger, way, 0).orElseThrow())
          .isBetween(Duration.ZERO, Duration.ofSeconds(605));
      assertThat(Nodes.status(node).limitsOf(stranger.id())).containsExactly(Limit.REQUESTS);
    }
  }

  @Test
  void withoutLimitEveryCallIsAnswered() throws Exception {
    try (Outsider stranger = strangerTo(node("alder", NONE))) {
      assertThat(answered(stranger, Way.BOTH, 1_100)).isEqualTo(1_100);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Way.class,
      names = {"GRPC", "REST"})
  void callIsAnsweredAfterTheGivenPause(Way way) throws Exception {
    LimitsConfig limits = LimitsConfig.DEFAULT.withWindow(Duration.ofSeconds(3)).withRequests(20);
    try (Outsider stranger = strangerTo(node("alder", limits))) {
      assertThat(answered(stranger, way, 20)).isEqualTo(20);
      Duration pause = ping(stranger, way, 0).orElseThrow();

      await()
          .pollDelay(pause)
          .atMost(pause.plusSeconds(10))
          .untilAsserted(() -> assertThat(ping(stranger, way, 0)).isEmpty());
    }
  }

  private static List<Transaction> some(int count, int sizeBytes) {
    List<Transaction> bodies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      bodies.add(Nodes.transaction(sizeBytes, i));
    }
    return bodies;
  }

  @Test
  void furtherTransactionsCountAsAnnouncements() throws Exception {
    PeerNode node = node("alder", LIMITS);
    List<Transaction> bodies = some(130, 500);
    try (Outsider stranger = strangerTo(node)) {
      StreamObserver<PeerMessage> link = stranger.link();
      bodies.forEach(body -> link.onNext(stranger.body(body)));
      Nodes.awaitHeld(bodies.get(99), node);

      // The node fetches at most ten at a time from a new peer.
      await().atMost(Nodes.SOON).until(() -> stranger.asked.size() >= 10);
      assertThat(stranger.asked)
          .isSubsetOf(bodies.stream().skip(100).map(body -> body.id().base64()).toList())
          .contains(bodies.get(100).id().base64());
      // A transaction counts as seen only after its fsync.
      await().atMost(Nodes.SOON).until(() -> Nodes.status(node).seen() >= 100);
      assertThat(Nodes.status(node).seen()).isEqualTo(100);
      await()
          .atMost(Nodes.SOON)
          .until(() -> {
            stranger.serve(link);
            return Nodes.status(node).seen() == bodies.size();
          });
      assertThat(Nodes.status(node).limitsOf(stranger.id())).containsExactly(Limit.TRANSACTIONS);
    }
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void bytesAboveTheLimitAreReadAtItsRate(Way way) throws Exception {
    long max = 10_000_000;
    // The sender must exceed this rate on a busy machine too.
    Duration window = Duration.ofSeconds(6);
    LimitsConfig limits = LimitsConfig.DEFAULT.withBytes(max).withWindow(window);
    PeerNode node = node("alder", limits);
    try (Outsider stranger = strangerTo(node)) {
      long began = System.nanoTime();
      long sent = 0;
      int calls = 0;
      while (sent < 3 * max) {
        sent += send(stranger, way, calls++);
      }
      // On the connection of the last bytes the answer waits for the pause after them.
      ping(stranger, way, calls - 1);
      double seconds = (System.nanoTime() - began) / 1e9;
      double permitted = max * (1 + seconds / window.toSeconds());

      assertThat(sent / permitted).isLessThan(1.01);
      assertThat(Nodes.status(node).limitsOf(stranger.id())).contains(Limit.BYTES);
    }
    PeerNode control = node("birch", NONE.withWindow(window));
    try (Outsider stranger = strangerTo(control)) {
      for (long sent = 0; sent < 3 * max; ) {
        sent += send(stranger, way, 0);
      }
      assertThat(Nodes.status(control).limited()).isEmpty();
    }
  }

  private static long send(Outsider stranger, Way way, int number) throws Exception {
    if (way == Way.RECONNECTING && number % 10 == 9) {
      stranger.reconnect();
    }
    boolean rest = way == Way.REST || (way != Way.GRPC && number % 2 == 1);
    return rest ? stranger.fillOverRest() : stranger.fillOverGrpc();
  }
}
