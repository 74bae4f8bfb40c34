package dev.sorcha.peer.sinks;

import dev.sorcha.peer.sinks.MqttReport.Skip;
import dev.sorcha.peer.sinks.packets.MqttArrival;
import dev.sorcha.peer.sinks.packets.MqttArrival.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * The messages that a route has taken from the broker and not yet stored, in their order. It
 * outlives the route's connections, because a broker sends only some of them again.
 *
 * <p>Invariant: a message leaves only if the route has finished it, if the broker has a copy, or if
 * it is counted as skipped. One entry takes the place of each run that it had no room for.
 */
final class MqttBacklog {

  /**
   * The node's client gathers 256 KiB and 1,024 messages. With the overhead of each arrival, only
   * the last message of a batch can reach either limit.
   */
  private static final int BATCH_BYTES = 256 << 10;

  private static final int FULL_BYTES = 4 * BATCH_BYTES;

  /** What survives a connection. It has room for the read that made the backlog full. */
  private static final int KEPT_BYTES = 2 * FULL_BYTES;

  /** Time after which {@link #awaitBatch} returns without a message. */
  private static final Duration IDLE = Duration.ofSeconds(1);

  private final MqttReport report;
  private final Deque<MqttArrival> waiting = new ArrayDeque<>();

  /** The checksums of stored messages whose connection had ended, by their 16-bit packet IDs. */
  private final Map<Integer, Long> unacknowledged = new HashMap<>();

  private long waitingBytes;
  private MqttWindow window = new MqttWindow(System.nanoTime());
  private boolean isConnected;

  MqttBacklog(MqttReport report) {
    this.report = report;
  }

  synchronized void onConnected(boolean isResumed) {
    isConnected = true;
    window = new MqttWindow(System.nanoTime());
    if (!isResumed) {
      unacknowledged.clear();
    }
  }

  /** Ends the lingering, because no batch can grow any more. */
  synchronized void onDisconnected() {
    isConnected = false;
    notifyAll();
  }

  synchronized void add(MqttArrival arrival) {
    if (arrival.needsAcknowledgement()) {
      window.onArrival(arrival.arrivedNanos());
    }
    append(isStored(arrival) ? arrival.withKind(Kind.STORED) : arrival);
    if (waiting.size() == 1 || waitingBytes >= BATCH_BYTES || arrival.needsAcknowledgement()) {
      notifyAll();
    }
  }

  /** A resumed session begins with its unacknowledged packets, under their original IDs. */
  private boolean isStored(MqttArrival arrival) {
    if (arrival.needsAcknowledgement() && !arrival.isResent()) {
      unacknowledged.clear();
    }
    Long checksum = unacknowledged.get(arrival.packetId());
    return checksum != null && checksum == arrival.checksum();
  }

  /** Whether the connection must stop reading. */
  synchronized boolean isFull() {
    return waitingBytes >= FULL_BYTES;
  }

  synchronized int size() {
    return waiting.size();
  }

  synchronized OptionalInt brokerWindow() {
    return window.size();
  }

  /**
   * Returns the oldest messages once they fill a batch or have lingered; none if that takes more
   * than a second. They stay until {@link #remove}.
   */
  synchronized List<MqttArrival> awaitBatch(Duration linger) throws InterruptedException {
    long idleEnd = System.nanoTime() + IDLE.toNanos();
    while (isConnected && waitingBytes < BATCH_BYTES) {
      long now = System.nanoTime();
      long untilDue =
          waiting.isEmpty()
              ? Long.MAX_VALUE
              : Math.min(
                  waiting.getFirst().arrivedNanos() + linger.toNanos() - now, window.untilDue(now));
      if (untilDue <= 0) {
        window.onDue(now, linger);
        break;
      }
      if (idleEnd - now <= 0) {
        return List.of();
      }
      TimeUnit.NANOSECONDS.timedWait(this, Math.min(untilDue, idleEnd - now));
    }
    List<MqttArrival> batch = new ArrayList<>();
    long bytes = 0;
    for (var each = waiting.iterator(); each.hasNext() && bytes < BATCH_BYTES; ) {
      batch.add(each.next());
      bytes += batch.getLast().sizeBytes();
    }
    return Collections.unmodifiableList(batch);
  }

  /** Removes the oldest messages, which are finished, and returns the IDs to acknowledge. */
  synchronized List<Integer> remove(int count) {
    List<Integer> packetIds = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      MqttArrival finished = waiting.remove();
      waitingBytes -= finished.sizeBytes();
      if (finished.needsAcknowledgement() && isConnected) {
        packetIds.add(finished.packetId());
        unacknowledged.remove(finished.packetId());
        window.onAcknowledged(System.nanoTime());
      } else if (finished.needsAcknowledgement()) {
        unacknowledged.put(finished.packetId(), finished.checksum());
      }
    }
    return packetIds;
  }

  /**
   * Gives up a connection whose messages the node has not taken.
   *
   * @param isLasting whether the broker sends the unacknowledged ones again
   */
  synchronized void abandon(boolean isLasting) {
    isConnected = false;
    List<MqttArrival> all = List.copyOf(waiting);
    waiting.clear();
    waitingBytes = 0;
    all.stream().filter(it -> !isLasting || !it.needsAcknowledgement()).forEach(this::keep);
  }

  /** Adds a message of an abandoned connection that the broker does not send again. */
  synchronized void keep(MqttArrival arrival) {
    if (waitingBytes < KEPT_BYTES) {
      append(arrival.withoutPacketId());
      return;
    }
    count(arrival, Skip.OVERFLOW);
    boolean isMissed =
        arrival.kind() != Kind.ECHO
            && arrival.kind() != Kind.FORMER_FILTER
            && arrival.kind() != Kind.STORED;
    if (isMissed && waiting.getLast().kind() != Kind.OVERFLOW) {
      append(arrival.asOverflow());
    }
  }

  private void count(MqttArrival arrival, Skip reason) {
    if (arrival.kind() != Kind.OVERFLOW) {
      report.onSkipped(arrival, reason);
    }
  }

  /** Counts what is left when the route ends. */
  synchronized void discard() {
    waiting.forEach(each -> count(each, Skip.STOPPED));
    waiting.clear();
    waitingBytes = 0;
  }

  private void append(MqttArrival arrival) {
    waiting.add(arrival);
    waitingBytes += arrival.sizeBytes();
  }
}
