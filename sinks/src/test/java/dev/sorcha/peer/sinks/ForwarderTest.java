package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Verdict;
import dev.sorcha.peer.client.internal.RetryAfter;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.sinks.DestinationException.Kind;
import dev.sorcha.peer.test.SinkNodes;
import dev.sorcha.peer.test.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The failure policy, with a real node and a destination that takes whole batches or nothing. */
@Timeout(120)
@Tag("system")
final class ForwarderTest {

  private interface Check {
    void accept(List<String> batch) throws IOException;
  }

  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();
  @TempDir Path root;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<String> stored = new CopyOnWriteArrayList<>();
  private final List<Forwarder> started = new CopyOnWriteArrayList<>();
  private PeerClient client;
  private String poison;

  @BeforeEach
  void submitThree() throws Exception {
    client = PeerClient.builder().dataFolder(network.node(0).dataFolder()).build();
    submit("first");
    poison = submit("poison");
    submit("last");
  }

  @AfterEach
  void stop() {
    started.forEach(Forwarder::stop);
    threads.close();
    client.close();
  }

  private String submit(String text) {
    return client.submit(text.getBytes(UTF_8)).toCompletableFuture().join().hash();
  }

  private Future<?> forward(OptionalInt maxAttempts, Check check) throws Exception {
    Sink sink =
        new Sink() {
          @Override
          public int maxBatchSize() {
            return Written.MAX;
          }

          @Override
          public void write(List<Item> transactions, Written after) throws IOException {
            List<String> batch =
                transactions.stream().map(it -> new String(it.bytes(), UTF_8)).toList();
            check.accept(batch);
            stored.addAll(batch);
          }

          @Override
          public void close() {}
        };
    Path file = Files.writeString(root.resolve("sink.yaml"), "token: hunter2");
    Secrets secrets = Secrets.of(new SettingsFile(file).read(Map.of()));
    Forwarder forwarder =
        new Forwarder(
            client.subscriber("sink"),
            new Forwarder.Terms(Set.of(), false),
            () -> sink,
            new RejectionPolicy(maxAttempts, 2, Optional.empty()),
            secrets);
    started.add(forwarder);
    return threads.submit(() -> {
      forwarder.run();
      return null;
    });
  }

  private Optional<String> rejection() {
    return client.status(poison).toCompletableFuture().join().orElseThrow().verdicts().stream()
        .filter(verdict -> verdict.subscriber().equals("sink") && !verdict.accepted())
        .map(Verdict::reason)
        .findFirst();
  }

  private static Check refusingPoison(AtomicInteger attempts) {
    return batch -> {
      if (batch.contains("poison")) {
        attempts.addAndGet(batch.size() == 1 ? 1 : 0);
        throw DestinationException.refused("no\naccount hunter2" + ".".repeat(300));
      }
    };
  }

  @Test
  void refusedTransactionIsRejectedAfterItsAttemptsAndTheOthersArriveOnce() throws Exception {
    AtomicInteger attempts = new AtomicInteger();

    var _ = forward(OptionalInt.of(2), refusingPoison(attempts));

    await().until(() -> stored.contains("last"));
    assertThat(stored).containsExactly("first", "last");
    assertThat(attempts).hasValue(2);
    assertThat(rejection().orElseThrow()).startsWith("no account ***.");
  }

  @Test
  void destinationThatRefusesEverythingLosesOnlyAFewTransactions() throws Exception {
    submit("later");
    AtomicInteger attemptsAtLast = new AtomicInteger();

    var _ =
        forward(
            OptionalInt.of(1),
            batch -> {
              if (attemptsAtLast.addAndGet(batch.equals(List.of("last")) ? 1 : 0) < 3) {
                throw DestinationException.refused("wrong signature");
              }
            });

    await().until(() -> stored.contains("later"));
    assertThat(stored).containsExactly("last", "later");
  }

  @Test
  void unfitTransactionsAreRejectedAtOnceAndDoNotHideABrokenDestination() throws Exception {
    List.of("poison 2", "poison 3", "refused 1", "poison 4", "refused 2", "poison 5", "refused 3")
        .forEach(this::submit);
    List<String> attempts = new CopyOnWriteArrayList<>();

    var _ =
        forward(
            OptionalInt.of(2),
            batch -> {
              attempts.add(String.join(",", batch));
              if (batch.stream().anyMatch(text -> text.startsWith("poison"))) {
                throw DestinationException.unfit("too large");
              } else if (batch.stream().anyMatch(text -> text.startsWith("refused"))) {
                throw DestinationException.refused("wrong signature");
              }
            });

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> attempts.stream().filter("refused 3"::equals).count() > 2);
    assertThat(stored).containsExactly("first", "last");
    assertThat(attempts).containsOnlyOnce("poison", "poison 2", "poison 3", "poison 4", "poison 5");
    assertThat(rejection()).hasValue("too large");
  }

  @Test
  void writtenTransactionEndsARunOfRejections() throws Exception {
    List.of("poison 2", "poison 3", "end").forEach(this::submit);

    var _ =
        forward(
            OptionalInt.of(1),
            batch -> {
              if (batch.stream().anyMatch(text -> text.startsWith("poison"))) {
                throw DestinationException.refused("invalid");
              }
            });

    await().until(() -> stored.contains("end"));
    assertThat(stored).containsExactly("first", "last", "end");
  }

  @Test
  void byDefaultARefusedTransactionHoldsUpOnlyLaterOnes() throws Exception {
    AtomicInteger attempts = new AtomicInteger();

    var _ = forward(OptionalInt.empty(), refusingPoison(attempts));

    await().until(() -> attempts.get() >= 3);
    assertThat(stored).containsExactly("first");
    assertThat(rejection()).isEmpty();
  }

  @Test
  void subscriberThatIsRemovedDuringAnOutageEndsTheSink() throws Exception {
    Future<?> forwarding =
        forward(
            OptionalInt.empty(),
            _ -> {
              client.removeSubscriber("sink").toCompletableFuture().join();
              throw new IOException("connection refused");
            });

    assertThatThrownBy(forwarding::get).hasCauseInstanceOf(PeerException.NoSuchSubscriber.class);
    assertThat(client.subscribers().toCompletableFuture().join()).isEmpty();
  }

  @Test
  void outageRejectsNothing() throws Exception {
    AtomicInteger attempts = new AtomicInteger();

    var _ =
        forward(
            OptionalInt.of(1),
            batch -> {
              int attempt = batch.contains("poison") ? attempts.incrementAndGet() : 0;
              if (attempt == 1) {
                throw new IOException("connection refused");
              } else if (attempt == 2) {
                throw new DestinationException(Kind.OUTAGE, "status 503", Duration.ZERO);
              }
            });

    await().until(() -> stored.contains("last"));
    assertThat(stored).containsExactly("first", "poison", "last");
    assertThat(rejection()).isEmpty();
  }

  @Test
  void nextAttemptWaitsAsLongAsTheDestinationAsks() throws Exception {
    AtomicBoolean asked = new AtomicBoolean();

    var _ =
        forward(
            OptionalInt.empty(),
            batch -> {
              if (!asked.getAndSet(true)) {
                throw new DestinationException(Kind.OUTAGE, "status 429", RetryAfter.MAX);
              }
            });

    await().untilTrue(asked);
    await().during(Duration.ofSeconds(1)).until(stored::isEmpty);
  }

  @Test
  void destinationThatIsGoneEndsTheSinkAndRejectsNothing() throws Exception {
    DestinationException gone = new DestinationException(Kind.GONE, "status 410", Duration.ZERO);

    Future<?> run =
        forward(
            OptionalInt.of(1),
            batch -> {
              throw gone;
            });

    assertThatThrownBy(run::get).cause().isSameAs(gone);
    var _ = forward(OptionalInt.empty(), batch -> {});
    await().until(() -> stored.equals(List.of("first", "poison", "last")));
  }

  @Test
  void rewindReachesASinkWhoseDestinationFails() throws Exception {
    AtomicBoolean hasFailed = new AtomicBoolean();
    var _ =
        forward(
            OptionalInt.empty(),
            batch -> {
              if (batch.contains("outage") && !hasFailed.getAndSet(true)) {
                stored.clear();
                NodeServices.of(SinkNodes.running(network.node(0)))
                    .subscriberControl()
                    .move("sink", new StartPoint.After(0, ""));
                throw new IOException("the database is lost");
              }
            });
    await().until(() -> stored.contains("last"));

    submit("outage");

    await().until(() -> stored.contains("outage"));
    assertThat(stored).containsExactly("first", "poison", "last", "outage");
  }
}
