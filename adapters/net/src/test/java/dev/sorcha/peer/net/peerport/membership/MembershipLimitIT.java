package dev.sorcha.peer.net.peerport.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.peerport.TwoPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for certificates, which a peer can make without one. */
@Tag("system")
final class MembershipLimitIT {

  private final CountDownLatch signs = new CountDownLatch(1);

  private final MembershipHandler slow =
      new MembershipHandler() {
        @Override
        public Membership join(PublicKey key, String secret, String requestId)
            throws RefusedException, IOException {
          try {
            signs.await();
          } catch (InterruptedException ending) {
            throw new IOException(ending);
          }
          throw new RefusedException("no such invitation");
        }

        @Override
        public Membership renew(X509Certificate shown, PublicKey next, String admission)
            throws RefusedException {
          throw new RefusedException("no member");
        }
      };

  private static void join(TwoPorts ports) {
    assertThatThrownBy(() -> ports.members().join("secret", "")).hasMessage("no such invitation");
  }

  @Test
  void fifthConcurrentRequestIsBusy(@TempDir Path folder) throws Exception {
    try (TwoPorts ports = new TwoPorts(folder)) {
      ports.called.serveMemberships(slow);
      List<Thread> callers = new ArrayList<>();
      for (int i = 0; i < MembershipService.MAX_AT_ONCE; i++) {
        callers.add(Thread.ofVirtual().start(() -> join(ports)));
      }
      await().until(() -> served(ports) == MembershipService.MAX_AT_ONCE);

      assertThatThrownBy(() -> ports.members().locate())
          .hasMessageContaining("too many requests for certificates");
      signs.countDown();
      for (Thread caller : callers) {
        caller.join();
      }
      await().until(() -> served(ports) == 0);
    }
  }

  @Test
  void tenSimultaneousJoinsAllReachTheAuthority(@TempDir Path folder) throws Exception {
    try (TwoPorts ports = new TwoPorts(folder);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      ports.called.serveMemberships(slow);
      List<Future<?>> joins = new ArrayList<>();
      try {
        for (int i = 0; i < 10; i++) {
          joins.add(threads.submit(() -> join(ports)));
        }
        await()
            .during(Duration.ofMillis(500))
            .until(() -> served(ports) == MembershipService.MAX_AT_ONCE);
      } finally {
        signs.countDown();
      }

      assertThat(joins).allSatisfy(join -> assertThat(join).succeedsWithin(Duration.ofMinutes(1)));
    }
  }

  private static long served(TwoPorts ports) {
    return ports.called.resources().stream()
        .filter(one -> one.name().equals("certificate_requests"))
        .mapToLong(one -> one.used().getAsLong())
        .sum();
  }
}
