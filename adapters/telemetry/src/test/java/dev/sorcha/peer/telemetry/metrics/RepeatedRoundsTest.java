package dev.sorcha.peer.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import org.junit.jupiter.api.Test;

final class RepeatedRoundsTest {

  private static final PeerId BIRCH = new PeerId("b".repeat(64));
  private static final PeerId CEDAR = new PeerId("c".repeat(64));

  private final RepeatedRounds rounds = new RepeatedRounds();

  private boolean knows(PeerId peer, int lacking, int told) {
    return rounds.knows(
        new NodeEvent.Reconciled(peer, NodeEvent.RoundResult.DECODED, 32, lacking, told));
  }

  @Test
  void refusedTransactionsAreReportedOnce() {
    assertThat(knows(BIRCH, 0, 2)).isFalse();
    assertThat(knows(BIRCH, 0, 2)).isTrue();
    // Each peer counts separately, and any other result is new.
    assertThat(knows(CEDAR, 0, 2)).isFalse();
    assertThat(knows(BIRCH, 1, 2)).isFalse();
    assertThat(knows(BIRCH, 0, 2)).isFalse();
  }

  @Test
  void otherEventsAreAlwaysReported() {
    NodeEvent up = new NodeEvent.PeerUp(BIRCH, "stream out");

    assertThat(rounds.knows(up)).isFalse();
    assertThat(rounds.knows(up)).isFalse();
  }
}
