package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

final class InterfaceMonitorTest {

  private Set<String> addresses = Set.of("192.0.2.1");
  private int changes;
  private final InterfaceMonitor watch = new InterfaceMonitor(() -> addresses, () -> changes++);

  @Test
  void reportsOnlyANewAddress() {
    watch.poll();
    assertThat(changes).isZero();
    addresses = Set.of();
    watch.poll();
    assertThat(changes).isZero();
    addresses = Set.of("198.51.100.1");
    watch.poll();
    watch.poll();
    assertThat(changes).isEqualTo(1);
  }
}
