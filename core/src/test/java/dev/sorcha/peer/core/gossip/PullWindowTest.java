package dev.sorcha.peer.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PullWindowTest {

  private record Request(double askedAt, double servedAt) {}

  /** Fetches 5,000 bodies from a peer that serves so many a second, and returns the last window. */
  private static int windowOn(int perSecond, double roundTrip) {
    PullWindow window = new PullWindow(GossipConfig.DEFAULT);
    ArrayDeque<Request> owed = new ArrayDeque<>();
    double now = 0;
    double freeAt = 0;
    for (int served = 0; served < 5_000; served++) {
      while (owed.size() < window.size()) {
        freeAt = Math.max(freeAt, now) + 1.0 / perSecond;
        owed.add(new Request(now, freeAt + roundTrip));
      }
      now = owed.element().servedAt();
      Duration took = Duration.ofNanos((long) ((now - owed.element().askedAt()) * 1e9));
      window.onServed(took, owed.size(), GossipConfig.DEFAULT);
      owed.remove();
    }
    return window.size();
  }

  @ParameterizedTest
  @CsvSource({"1200, 0.6, 720, 768", "1200, 0.15, 180, 600", "100000, 2, 768, 768"})
  void growsToFillALongLine(int perSecond, double roundTrip, int min, int max) {
    assertThat(windowOn(perSecond, roundTrip)).isBetween(min, max);
  }

  @ParameterizedTest
  @CsvSource({"100000, 0.001", "8, 0.6", "5, 0.001"})
  void staysAtTheLimitForANearPeerAThinLineOrABusyPeer(int perSecond, double roundTrip) {
    assertThat(windowOn(perSecond, roundTrip)).isEqualTo(GossipConfig.DEFAULT.inFlightPerPeer());
  }
}
