package dev.sorcha.peer.net.peerport.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.NetGroup;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GuestLimitsTest {

  private final AtomicLong nanos = new AtomicLong();
  private final GuestLimits limits = new GuestLimits(nanos::get);

  private int visits(String group, int attempts) {
    int admitted = 0;
    for (int i = 0; i < attempts; i++) {
      if (limits.tryEnter(new NetGroup(group))) {
        limits.leave(new NetGroup(group));
        admitted++;
      }
    }
    return admitted;
  }

  @Test
  void oneNetGroupCannotUseUpTheMinuteOfOthers() {
    assertThat(visits("a", 1_000)).isEqualTo(30);
    assertThat(visits("b", 1)).isOne();
  }

  @Test
  void allGuestsTogetherAreLimitedUntilTheNextMinute() {
    assertThat(IntStream.range(0, 10).map(i -> visits("group " + i, 30)).sum()).isEqualTo(120);

    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    assertThat(visits("group 0", 1)).isOne();
  }

  @Test
  void sixteenGuestsAreOpenAtMost() {
    assertThat(
            IntStream.range(0, 20).filter(i -> limits.tryEnter(new NetGroup("group " + i))).count())
        .isEqualTo(16);
  }
}
