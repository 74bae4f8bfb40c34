package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.faults.FaultInjector;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DemoLedgerTest {

  private static final long ACCEPTED = 1_000_000;

  private final DemoLedger ledger = new DemoLedger(3, 1);

  private static TxId id(String text) {
    return Transaction.of(text.getBytes(StandardCharsets.UTF_8)).id();
  }

  private void deliver(TxId id, int node, int from, double millis) {
    ledger.delivered(id, 100, node, from, ACCEPTED + (long) (millis * 1e6));
  }

  private TxId everywhere() {
    TxId id = id("everywhere");
    ledger.accepted(id, 0, ACCEPTED);
    deliver(id, 0, DemoLedger.NOBODY, 0);
    deliver(id, 1, 0, 2);
    deliver(id, 2, 1, 5);
    return id;
  }

  @Test
  void messageThatTheUserPublishesDoesNotHideAMissingTransaction() {
    ledger.accepted(id("missing"), 0, ACCEPTED);
    for (int node = 0; node < 3; node++) {
      deliver(id("published by the user"), node, 0, 1);
    }
    assertThat(ledger.everywhere()).isZero();

    ledger.killed(2);
    assertThat(ledger.everywhere()).isZero();
  }

  @Test
  void transactionCountsOnceIfItsDeliveriesAreRecordedBeforeItsAcceptance() {
    for (int node = 0; node < 3; node++) {
      deliver(id("quick"), node, 0, 1);
    }
    ledger.accepted(id("quick"), 0, ACCEPTED);
    ledger.accepted(id("quick"), 1, ACCEPTED);

    assertThat(ledger.everywhere()).isOne();
  }

  @Test
  void countsOnlyLivingNodesForEverywhere() {
    TxId id = id("some");
    ledger.accepted(id, 0, ACCEPTED);
    deliver(id, 0, DemoLedger.NOBODY, 0);
    deliver(id, 1, 0, 2);
    assertThat(ledger.everywhere()).isZero();

    ledger.killed(2);

    assertThat(ledger.everywhere()).isOne();
    assertThat(ledger.missing(10)).isEmpty();
    assertThat(ledger.latencies().percentile(1)).isEqualTo(2);
  }

  @Test
  void joinedNodeNeedsEarlierTransactions() {
    TxId id = everywhere();
    assertThat(ledger.everywhere()).isOne();

    ledger.joined(3);
    assertThat(ledger.everywhere()).isZero();
    deliver(id, 3, 0, 900);

    assertThat(ledger.everywhere()).isOne();
    // The joined node does not change the time of the earlier nodes.
    assertThat(ledger.latencies().percentile(1)).isEqualTo(5);
    assertThat(ledger.relayedBytes()).isEqualTo(300);
  }

  @Test
  void transactionsOnlyOnKilledNodesAreStranded() {
    TxId id = id("mine");
    ledger.accepted(id, 2, System.nanoTime());
    ledger.delivered(id, 100, 2, DemoLedger.NOBODY, System.nanoTime());
    assertThat(ledger.open(Duration.ofHours(1), _ -> 1).late()).isZero();
    assertThat(ledger.open(Duration.ofSeconds(-1), _ -> 1).late()).isOne();

    ledger.killed(2);

    assertThat(ledger.stranded()).isOne();
    assertThat(ledger.open(Duration.ofSeconds(-1), _ -> 1)).isEqualTo(DemoLedger.Open.NOTHING);
  }

  @Test
  void transactionsForAnOfflineNodeWait() {
    TxId id = id("some");
    ledger.accepted(id, 0, System.nanoTime());
    deliver(id, 0, DemoLedger.NOBODY, 0);
    deliver(id, 1, 0, 2);
    FaultInjector weather = FaultInjector.immediate();
    weather.offline(2, true);

    DemoLedger.Open open = ledger.open(Duration.ofSeconds(-1), weather::side);

    assertThat(open.waiting()).isOne();
    assertThat(open.late()).isZero();
    assertThat(open.lacking()).containsExactly(2);
  }

  @Test
  void transactionsOfOneHalfWaitDuringAPartition() {
    TxId id = id("some");
    ledger.accepted(id, 0, System.nanoTime());
    deliver(id, 0, DemoLedger.NOBODY, 0);
    deliver(id, 1, 0, 2);
    FaultInjector weather = FaultInjector.immediate();
    weather.partition(2);
    assertThat(ledger.open(Duration.ofSeconds(-1), weather::side).waiting()).isOne();

    weather.heal();

    assertThat(ledger.open(Duration.ofSeconds(-1), weather::side).late()).isOne();
  }

  @Test
  void countsDuplicatesOnlyOnLivingNodes() {
    TxId id = everywhere();
    deliver(id, 1, 0, 7);
    assertThat(ledger.duplicates()).isOne();

    ledger.killed(1);
    deliver(id, 1, 0, 8);

    assertThat(ledger.duplicates()).isOne();
  }

  @Test
  void traceIsATreeOfSendersAndReceivers() {
    everywhere();
    ledger.joined(3);

    assertThat(DemoTrace.lines(ledger.last().orElseThrow(), DemoNetwork::nameOf))
        .containsExactly(
            "trace " + id("everywhere").shortHex() + "  accepted by alder",
            "  birch        +2.0 ms",
            "    cedar        +5.0 ms",
            "  not yet on dogwood");
  }
}
