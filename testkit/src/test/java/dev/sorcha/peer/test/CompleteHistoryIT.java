package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.service.reading.DeliveryFeed;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.base.config.RetentionSettings;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.core.health.ArchiveAgreement;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.node.NodeServices;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** A node says {@code complete} only if it has the history, and has a finding if it lacks it. */
@Tag("system")
final class CompleteHistoryIT {
  private static final Duration BRIEFLY = Duration.ofSeconds(1);
  private static final RetentionSettings PRUNING = RetentionSettings.DEFAULT.withOwnAge(BRIEFLY);
  private static final RetentionSettings ARCHIVE = PRUNING.withArchive(true);

  private final Map<Integer, RetentionSettings> retention = new HashMap<>(Map.of(0, ARCHIVE));

  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(2)
          .with((number, changes) -> {
            changes.retention = retention.getOrDefault(number, PRUNING);
            changes.cacheTtl = BRIEFLY;
            changes.shareSummary = Optional.of(true);
          });

  @Test
  void nodeThatBecomesAnArchiveFetchesWhatItHadPruned() throws Exception {
    TestNode late = network.node(1);
    List<String> history = new ArrayList<>(network.node(0).submitAll(RandomBytes.some(50, 100, 1)));
    history.add(network.node(0).submit(RandomBytes.of(2 << 20, 2)));
    network.node(0).publish("stock", "seven");
    awaitPruned(late, 52);

    retention.put(1, ARCHIVE);
    network.restart(1);
    awaitPhase(late, "complete");

    assertThat(readerOf(late).list(0, 0, 100))
        .hasSize(52)
        .extracting(row -> row.id().hex())
        .containsAll(history);
    try (DeliveryFeed feed = readerOf(late).feed(1)) {
      assertThat(feed.next(Duration.ZERO)).hasSize(52).allMatch(row -> row.gap().isEmpty());
    }
    assertThat(late.awaitMessages("stock", 1).getFirst().order())
        .isNotEqualTo(Message.Order.REUSED);

    network.await(() ->
        agreementAt(late)
            .equals(Optional.of(new ArchiveAgreement(ArchiveAgreement.State.SAME, 52))));

    // Its log lists each ID twice, the first time without a body.
    network.kill(0);
    retention.put(2, RetentionSettings.DEFAULT.withArchive(true));
    TestNode third = network.join();
    awaitPhase(third, "complete");
    assertThat(readerOf(third).list(0, 0, 100)).hasSize(52);
  }

  @Test
  void nodesThatLackTheHistoryHaveAFindingUntilItTurnsUp() {
    TestNode late = network.node(1);
    network.node(0).submitAll(RandomBytes.some(50, 100, 1));
    awaitPruned(late, 50);
    bringUpToDate(0, 1);
    network.kill(0);

    retention.put(2, PRUNING.withHistory(true));
    TestNode member = network.join();
    awaitPhase(member, "waiting");
    network.await(() -> lacksHistory(member));

    retention.put(1, ARCHIVE);
    network.restart(1);
    awaitPhase(late, "partial");
    awaitPhase(member, "partial");

    network.restart(0);
    awaitPhase(late, "complete");
    awaitPhase(member, "complete");
    network.await(() -> !lacksHistory(late) && !lacksHistory(member));
  }

  private void awaitPruned(TestNode node, int count) {
    network.await(() -> readerOf(node).firstSequence() > count);
  }

  /**
   * A node that was last up to date before something that a newcomer passes over reports a possible
   * gap. With a real retention it would have to be away for hours, but here a second is enough. A
   * restart makes the nodes read each other's logs and save the time of that at once.
   */
  private void bringUpToDate(int... numbers) {
    long since = System.currentTimeMillis();
    IntStream.of(numbers).forEach(network::restart);
    network.await(
        () -> IntStream.of(numbers).allMatch(it -> completeUntil(network.node(it)) > since));
  }

  private static long completeUntil(TestNode node) {
    return JsonMapper.shared()
        .readTree(node.dataFolder().resolve("history.json"))
        .at("/catchUp/completeUntil")
        .asLong();
  }

  private void awaitPhase(TestNode node, String phase) {
    network.await(() -> node.status().history().phase().word().equals(phase));
  }

  private static Optional<ArchiveAgreement> agreementAt(TestNode node) {
    var services = NodeServices.of(node.peer());
    return ArchiveAgreement.of(
        NetworkOverview.of(
                node.status(),
                services.admin().summaries(),
                List.of(),
                List.of(),
                services.monitor().names(),
                Instant.now())
            .members());
  }

  private static boolean lacksHistory(TestNode node) {
    return NodeServices.of(node.peer()).monitor().health().findings().stream()
        .anyMatch(it -> it.finding().code().word().equals("history.incomplete"));
  }

  private static DeliveryReader readerOf(TestNode node) {
    return NodeServices.of(node.peer()).reader();
  }
}
