package dev.sorcha.peer.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.TxId;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ArrivalMetersTest {

  private static final TxId TX = TxId.hash(new byte[] {1});
  private static final LinkId BIRCH = new LinkId(1);
  private static final LinkId CEDAR = new LinkId(2);
  private static final Frame OFFER = new Frame.Announce(List.of(new Announcement(TX, 1)), true);

  private long nanos = 1;
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ArrivalMeters meters = new ArrivalMeters(new Meters(registry), () -> nanos);

  private void offered() {
    meters.accepted(TX);
    meters.sent(BIRCH, OFFER);
    meters.sent(CEDAR, OFFER);
  }

  private static Frame.Stored stored(int heldMillis) {
    return new Frame.Stored(List.of(TX), List.of(heldMillis));
  }

  @Test
  void arrivesWhenEveryPeerHasAcknowledged() {
    offered();
    meters.stored(BIRCH, stored(0));
    assertThat(meters.arrived()).isZero();
    meters.stored(CEDAR, stored(0));
    assertThat(meters.arrived()).isEqualTo(1);
    meters.stored(CEDAR, stored(0));
    assertThat(meters.arrived()).isEqualTo(1);
  }

  @Test
  void doesNotWaitForALostPeer() {
    offered();
    meters.stored(BIRCH, stored(0));
    meters.down(CEDAR);
    assertThat(meters.arrived()).isEqualTo(1);
  }

  @Test
  void doesNotArriveIfAllPeersAreLost() {
    offered();
    meters.down(BIRCH);
    meters.down(CEDAR);
    assertThat(meters.arrived()).isZero();
  }

  @Test
  void excludesTheDelayOfAcknowledgements() {
    offered();
    nanos += 806_000_000;
    meters.stored(BIRCH, stored(800));

    assertThat(meters.timed()).isEqualTo(1);
    assertThat(registry.get("transaction.arrival.latency").timer().mean(TimeUnit.MILLISECONDS))
        .isCloseTo(6, within(0.1));
  }

  @Test
  void ignoresPeersWithoutAReportedDelay() {
    offered();
    nanos += 806_000_000;
    meters.stored(BIRCH, new Frame.Stored(List.of(TX)));

    assertThat(meters.timed()).isZero();
  }
}
