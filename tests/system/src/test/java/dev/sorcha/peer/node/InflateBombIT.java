package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.peerport.wiring.LimitedPort;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sorcha.peer.transaction.TransactionDistributionGrpc;

/**
 * Compression bombs: inflating stops one byte above the largest message, and the call is refused
 * within a second. {@link RestRoutesIT} tests the same over REST.
 */
@Tag("system")
final class InflateBombIT {

  private static final int BOMB = 64 << 20;

  private static final Logger EXECUTOR =
      Logger.getLogger("io.grpc.internal.SerializeReentrantCallsDirectExecutor");

  @TempDir Path root;
  private final List<LogRecord> logged = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          logged.add(line);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void begin() {
    EXECUTOR.addHandler(handler);
  }

  @AfterEach
  void end() {
    EXECUTOR.removeHandler(handler);
  }

  @Test
  void compressionBombClosesTheConnection() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode node = nodes.start("alder");
      try (LegacyPeer attacker = new LegacyPeer(root.resolve("attacker"), node.peerAddress())) {
        assertThat(statusOf(attacker, 1 << 20)).as("control").isEqualTo(read());
        Future<?> call = send(attacker, BOMB);
        long began = System.nanoTime();
        assertThat(statusOf(call)).isEqualTo(refused());
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        System.out.printf(
            Locale.ROOT, "64 MiB of the same letter refused after %d ms%n", took.toMillis());
        assertThat(took).isLessThan(Duration.ofSeconds(5));
        await().atMost(Duration.ofSeconds(1)).until(() -> node.abusiveConnections() == 1);
        await("goes on serving")
            .atMost(Duration.ofSeconds(5))
            .until(() -> statusOf(attacker, 100) == read());
        assertThat(logged).as("a line for each would fill the log").isEmpty();
        EXECUTOR.severe("control");
        assertThat(logged).hasSize(1);
      }
    }
  }

  /** The control: a port with a larger limit has the whole message in memory. */
  @Test
  void compressionBombIsInflatedBelowTheLimit() throws Exception {
    try (PeerPort open = LimitedPort.forMessages(root.resolve("open"), BOMB + (1 << 10));
        LegacyPeer attacker = new LegacyPeer(root.resolve("attacker"), LimitedPort.at(open))) {
      assertThat(statusOf(attacker, BOMB)).isEqualTo(read());
      assertThat(open.abusiveConnections()).isZero();
    }
  }

  /** Status of a call that was inflated completely, but has an invalid hash. */
  private static Status.Code read() {
    return Status.Code.INVALID_ARGUMENT;
  }

  /** Status that gRPC returns if inflating fails. */
  private static Status.Code refused() {
    return Status.Code.UNKNOWN;
  }

  /** Returns the status of a notification with a meaningless hash of this length. */
  private static Status.Code statusOf(LegacyPeer from, int length) throws InterruptedException {
    return statusOf(send(from, length));
  }

  private static Status.Code statusOf(Future<?> call) throws InterruptedException {
    try {
      call.get();
      return Status.Code.OK;
    } catch (ExecutionException refused) {
      return Status.fromThrowable(refused).getCode();
    }
  }

  /** Returns when the notification is compressed, which takes seconds for a bomb. */
  private static Future<?> send(LegacyPeer from, int length) {
    return TransactionDistributionGrpc.newFutureStub(from.transactions.getChannel())
        .withDeadline(from.transactions.getCallOptions().getDeadline())
        .withCompression("gzip")
        .notifyTransaction(from.notification("a".repeat(length), 1));
  }
}
