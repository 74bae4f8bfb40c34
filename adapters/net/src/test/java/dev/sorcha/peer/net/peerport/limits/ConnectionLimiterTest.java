package dev.sorcha.peer.net.peerport.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ConnectionLimiterTest {

  private static final PortLimits LIMITS = PortLimits.forBodies(1 << 20);

  private long nanos;
  private final ConnectionLimiter limiter = new ConnectionLimiter(LIMITS, () -> nanos, true);

  @Test
  void limitsConnectionsPerAddress() {
    int taken = 0;
    while (limiter.tryEnter("192.0.2.1")) {
      taken++;
    }
    assertThat(taken).isEqualTo(LIMITS.connectionsPerAddress());
    assertThat(limiter.tryEnter("192.0.2.2")).isTrue();
    limiter.leave("192.0.2.1", /* beganTls= */ true);
    assertThat(limiter.tryEnter("192.0.2.1")).isTrue();
  }

  @Test
  void limitsRateOfNewConnections() {
    int taken = 0;
    while (limiter.tryEnter("192.0.2.1")) {
      taken++;
      limiter.leave("192.0.2.1", /* beganTls= */ true);
    }
    assertThat(taken).isEqualTo(LIMITS.connectionBurst());
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(limiter.tryEnter("192.0.2.1")).isTrue();
    assertThat(limiter.tryEnter("192.0.2.1")).isTrue();
    assertThat(limiter.tryEnter("192.0.2.1")).isFalse();
  }

  @Test
  void abusiveAddressMayOpenFewerNewConnections() {
    for (int i = 0; i < 8; i++) {
      if (limiter.tryEnter("192.0.2.1")) {
        limiter.charge("192.0.2.1");
        limiter.leave("192.0.2.1", /* beganTls= */ true);
      }
    }
    assertThat(limiter.tryEnter("192.0.2.1")).isFalse();
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(limiter.tryEnter("192.0.2.1")).isFalse();
    assertThat(limiter.tryEnter("192.0.2.2")).isTrue();
    // However often its connections were closed, the address may open another within a minute.
    nanos += TimeUnit.SECONDS.toNanos(59);
    assertThat(limiter.tryEnter("192.0.2.1")).isTrue();
  }

  @Test
  void membersBehindOneAddressAreLimitedByTheirKeys() {
    for (int member = 0; member < 4 * LIMITS.connectionBurst(); member++) {
      assertThat(limiter.tryEnter("192.0.2.1")).isTrue();
      assertThat(limiter.tryMove("192.0.2.1", "member-" + member)).isTrue();
    }
    int taken = 0;
    while (limiter.tryEnter("192.0.2." + taken) && limiter.tryMove("192.0.2." + taken, "greedy")) {
      taken++;
    }
    assertThat(taken).isEqualTo(LIMITS.connectionsPerAddress());
  }

  @Test
  void limitsConnectionsInAll() {
    int taken = 0;
    while (limiter.tryOpen()) {
      taken++;
    }
    assertThat(taken).isEqualTo(LIMITS.connections());
  }

  /** The control: all nodes of a machine share the loopback address. */
  @Test
  void loopbackHasNoLimitPerAddress() {
    ConnectionLimiter usual = new ConnectionLimiter(LIMITS);
    for (int i = 0; i < LIMITS.connections(); i++) {
      assertThat(usual.tryOpen() && usual.tryEnter("127.0.0.1")).isTrue();
    }
    assertThat(usual.tryOpen() && usual.tryEnter("127.0.0.1")).isFalse();
  }
}
