package dev.sorcha.peer.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.store.StoreConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EngineLimitsTest {

  @ParameterizedTest
  @CsvSource({"32, 5000", "128, 8192", "256, 16384", "1024, 65536", "8192, 65536"})
  void announcementsFollowTheHeap(long heapMiB, int expected) {
    assertThat(Engine.fitted(GossipConfig.DEFAULT, heapMiB << 20).announcedTotal())
        .isEqualTo(expected);
  }

  @Test
  void operatorsLimitForOnePeerOutranksTheHeap() {
    GossipConfig config = GossipConfig.DEFAULT.withAnnouncedPerPeer(60_000);

    assertThat(Engine.fitted(config, 256L << 20).announcedTotal()).isEqualTo(60_000);
  }

  /** Peers are told that the node remembers that half, which {@code HeldIds} reads from memory. */
  @Test
  void memoryHoldsHalfOfTheIdsOfTheSmallestStore() {
    assertThat(GossipConfig.DEFAULT.seenCapacity() * 2L)
        .isBetween(StoreConfig.DEFAULT.maxRows(), StoreConfig.DEFAULT.maxRows() * 21 / 20);
  }
}
