package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.FoundAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes the router forward the peer port, by the first {@link PortProtocol} that succeeds.
 *
 * <p>The port is renewed at each look-up of the core, after half of the granted lifetime, and when
 * the router announces a restart. It is removed when the node stops.
 *
 * <p>One thread at a time communicates with the router.
 */
final class PortMapping {

  /** Longest wait for the port's removal while the node stops. A silent router keeps the port. */
  static final Duration GOODBYE = Duration.ofMillis(1_500);

  /** Shortest pause between two renewals, for very short lifetimes. A guess. */
  private static final Duration MIN_PAUSE = Duration.ofSeconds(5);

  /** Three rounds of the core: after that without a look-up, the node needs no router. */
  private static final Duration UNASKED = Duration.ofMinutes(15);

  /**
   * Pause between searches after a loss: a restarting router is silent for a minute or two. A
   * guess.
   */
  private static final Duration AFTER_LOSS = Duration.ofSeconds(30);

  private static final int SEARCHES_AFTER_LOSS = 10;

  private static final Duration NEVER = Duration.ofDays(3_650);

  private final Supplier<Optional<Gateway>> route;
  private final Function<Gateway, List<PortProtocol>> protocols;
  private final Consumer<AddressFindings> changes;
  private final ReentrantLock turn = new ReentrantLock();
  private final Condition another = turn.newCondition();
  private final Thread renewals = Thread.ofVirtual().name("router-renewals").unstarted(this::renew);

  // All fields below are guarded by the lock.
  private Optional<Gateway> gateway = Optional.empty();
  private Optional<PortProtocol> used = Optional.empty();
  private Optional<RestartNotices> notices = Optional.empty();
  private Optional<AddressFindings> told = Optional.empty();
  private long askedAt = System.nanoTime();
  private long lookedAt = System.nanoTime();
  private long dueAt = System.nanoTime();
  private int searchesLeft;

  /**
   * @param route finds the current router; a new router is searched from the first protocol on
   * @param protocols the protocols to try with a router, best first
   * @param changes receives results that a renewal changed; results of {@link #ask} go only to
   *     their caller
   */
  PortMapping(
      Supplier<Optional<Gateway>> route,
      Function<Gateway, List<PortProtocol>> protocols,
      Consumer<AddressFindings> changes) {
    this.route = route;
    this.protocols = protocols;
    this.changes = changes;
  }

  /** Renews the port, or searches for a protocol by which the router forwards one. */
  AddressFindings ask() throws InterruptedException {
    turn.lockInterruptibly();
    try {
      if (renewals.getState() == Thread.State.NEW) {
        renewals.start();
      }
      askedAt = System.nanoTime();
      AddressFindings found = look();
      told = Optional.of(found);
      another.signalAll();
      return found;
    } finally {
      turn.unlock();
    }
  }

  private AddressFindings look() throws InterruptedException {
    follow(route.get());
    boolean lost = used.isPresent();
    List<String> reasons = new ArrayList<>();
    Optional<FoundAddress> found = Optional.empty();
    if (used.isPresent()) {
      found = forwarded(used.get(), reasons);
    }
    if (found.isEmpty()) {
      reasons.clear();
      found = searched(reasons);
    }
    lookedAt = System.nanoTime();
    if (found.isPresent()) {
      searchesLeft = 0;
      return new AddressFindings(AddressSource.MAPPING, List.of(found.get()), List.of());
    }
    searchesLeft = lost ? SEARCHES_AFTER_LOSS : Math.max(0, searchesLeft - 1);
    dueAt = lookedAt + (searchesLeft > 0 ? AFTER_LOSS : NEVER).toNanos();
    return new AddressFindings(AddressSource.MAPPING, List.of(), List.of(inWords(reasons)));
  }

  private String inWords(List<String> reasons) {
    return "no router forwards a port ("
        + gateway
            .map(it -> it.router().getHostAddress() + ": " + String.join("; ", reasons))
            .orElse("no default route")
        + ")";
  }

  /** Ports at the previous router expire by themselves: it cannot be asked from another network. */
  private void follow(Optional<Gateway> current) {
    if (current.equals(gateway)) {
      return;
    }
    used = Optional.empty();
    gateway = current;
    notices.ifPresent(RestartNotices::close);
    notices = current.flatMap(this::notices);
  }

  private Optional<RestartNotices> notices(Gateway from) {
    try {
      return Optional.of(RestartNotices.listen(from.local(), this::onNotice));
    } catch (IOException taken) {
      // Without notices, the core's next look-up finds a restart, up to five minutes later.
      return Optional.empty();
    }
  }

  private Optional<FoundAddress> searched(List<String> reasons) throws InterruptedException {
    for (PortProtocol protocol : gateway.map(protocols).orElse(List.of())) {
      // Set before the answer, so that the end also removes a port granted to an interrupted
      // search.
      used = Optional.of(protocol);
      Optional<FoundAddress> found = forwarded(protocol, reasons);
      if (found.isPresent()) {
        return found;
      }
    }
    used = Optional.empty();
    return Optional.empty();
  }

  private Optional<FoundAddress> forwarded(PortProtocol protocol, List<String> reasons)
      throws InterruptedException {
    try {
      Forwarded made = protocol.forward();
      Duration half = made.lifetime().dividedBy(2);
      Duration pause = half.compareTo(MIN_PAUSE) > 0 ? half : MIN_PAUSE;
      dueAt = System.nanoTime() + (made.isPermanent() ? NEVER : pause).toNanos();
      return Optional.of(
          new FoundAddress(
              AddressSource.MAPPING, Texts.literal(made.outside()), made.port(), protocol.name()));
    } catch (IOException refused) {
      reasons.add(protocol.name() + ": " + refused.getMessage());
      return Optional.empty();
    }
  }

  /** Runs from the first look-up until the node stops. */
  private void renew() {
    try {
      turn.lockInterruptibly();
      try {
        while (true) {
          long left = dueAt - System.nanoTime();
          if (left > 0) {
            another.awaitNanos(left);
          } else if (used.isPresent() && System.nanoTime() - askedAt > UNASKED.toNanos()) {
            remove();
          } else {
            report(look());
          }
        }
      } finally {
        turn.unlock();
      }
    } catch (InterruptedException stopping) {
      return;
    }
  }

  private void report(AddressFindings found) {
    if (!told.equals(Optional.of(found))) {
      told = Optional.of(found);
      changes.accept(found);
    }
  }

  private void onNotice(InetAddress from) {
    turn.lock();
    try {
      if (gateway.filter(it -> it.router().equals(from)).isPresent()) {
        dueAt = Math.min(dueAt, lookedAt + MIN_PAUSE.toNanos());
        another.signalAll();
      }
    } finally {
      turn.unlock();
    }
  }

  private void remove() throws InterruptedException {
    dueAt = System.nanoTime() + NEVER.toNanos();
    if (used.isPresent()) {
      try {
        used.get().remove();
      } catch (IOException refused) {
        // A port with a lifetime expires by itself; a permanent one stays.
      }
      used = Optional.empty();
    }
  }

  /** Removes the port from the router, and returns after {@link #GOODBYE} at the latest. */
  void stop() throws InterruptedException {
    renewals.interrupt();
    Thread goodbye = Thread.ofVirtual().name("router-goodbye").start(this::sayGoodbye);
    if (!goodbye.join(GOODBYE)) {
      goodbye.interrupt();
    }
  }

  private void sayGoodbye() {
    try {
      turn.lockInterruptibly();
      try {
        notices.ifPresent(RestartNotices::close);
        remove();
      } finally {
        turn.unlock();
      }
    } catch (InterruptedException silent) {
      return;
    }
  }
}
