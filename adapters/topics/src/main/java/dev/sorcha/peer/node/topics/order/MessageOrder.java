package dev.sorcha.peer.node.topics.order;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Holds each envelope back until those before it were delivered, or are given up as missing.
 *
 * <p>Invariants: no waiting envelope is ready, and at most {@value #MAX_WAITING} wait. Streams do
 * not wait for each other.
 */
public final class MessageOrder {

  /** About 15 MB. Further envelopes are read from the log again later. */
  public static final int MAX_WAITING = 32_768;

  private static final int MAX_WAITING_EPOCHS = 64;

  /** The wait for missing messages. Only time counts in which they could have arrived. */
  public static final Duration GAP_TIMEOUT = Duration.ofSeconds(30);

  /** The same for messages that predate this node, which only catching up can bring. */
  static final Duration PREDATING_TIMEOUT = Duration.ofSeconds(5);

  /** The wait of a node that is never connected, or never catches up. */
  static final Duration MAX_WAIT = Duration.ofDays(1);

  /** An envelope whose turn has come. */
  public record Released(VerifiedEnvelope envelope, Origin origin, Placement placement) {}

  /** A moment: how long this node has run, and how much of that it was up to date. */
  private record Moment(Duration running, Duration upToDate) {
    boolean isOver(Duration timeout, Moment now) {
      return now.upToDate.minus(upToDate).compareTo(timeout) >= 0
          || now.running.minus(running).compareTo(MAX_WAIT) >= 0;
    }
  }

  private record Held(VerifiedEnvelope envelope, Origin origin, Moment since) {}

  /** The waiting envelopes of one stream, by epoch and then in order. */
  private static final class Queue {
    final Map<Long, TreeSet<Held>> epochs = new LinkedHashMap<>();
    Moment progressAt;

    Queue(Moment now) {
      this.progressAt = now;
    }
  }

  private static final Comparator<Held> BY_NUMBER =
      Comparator.<Held>comparingLong(it -> it.envelope().header().firstNumber())
          .thenComparingLong(it -> it.envelope().sequence());

  private final StreamTable streams;
  private final Function<PeerId, Origin> origins;
  private final long knownSince;
  private final Consumer<Released> out;
  private final Map<StreamKey, Queue> queues = new LinkedHashMap<>();

  /** Envelopes that wait for the member list, which may lag behind a new member or key. */
  private final ArrayDeque<Held> unlisted = new ArrayDeque<>();

  /** The identities of all waiting envelopes, and their sequences. */
  private final Set<TxId> identities = new HashSet<>();

  private final TreeSet<Long> sequences = new TreeSet<>();
  private Moment now = new Moment(Duration.ZERO, Duration.ZERO);

  /**
   * @param knownSince messages from before this time, in Unix milliseconds, predate this node
   */
  public MessageOrder(
      StreamTable streams,
      Function<PeerId, Origin> origins,
      long knownSince,
      Consumer<Released> out) {
    this.streams = streams;
    this.origins = origins;
    this.knownSince = knownSince;
    this.out = out;
  }

  /** Takes an envelope that was not delivered before. Returns false if it finds no room to wait. */
  public boolean offer(VerifiedEnvelope envelope) {
    if (identities.contains(envelope.identity())) {
      return true;
    }
    Held held = new Held(envelope, origins.apply(envelope.key()), now);
    if (!held.origin().mayBeNewMember()) {
      return admit(held);
    }
    if (waiting() >= MAX_WAITING) {
      return false;
    }
    unlisted.add(held);
    remember(envelope);
    return true;
  }

  private boolean admit(Held held) {
    VerifiedEnvelope envelope = held.envelope();
    StreamKey key = keyOf(held);
    if (envelope.isLocal() || streams.get(key).isReady(envelope.header())) {
      Queue queue = queues.get(key);
      if (release(key, held) == Placement.Kind.NEXT && queue != null) {
        queue.progressAt = now;
      }
      drain(key);
      return true;
    }
    long epoch = envelope.header().epoch();
    Queue queue = queues.getOrDefault(key, new Queue(now));
    if (waiting() >= MAX_WAITING
        || (queue.epochs.size() >= MAX_WAITING_EPOCHS && !queue.epochs.containsKey(epoch))) {
      return false;
    }
    queues.put(key, queue);
    queue.epochs.computeIfAbsent(epoch, _ -> new TreeSet<>(BY_NUMBER)).add(held);
    remember(envelope);
    return true;
  }

  private static StreamKey keyOf(Held held) {
    return new StreamKey(
        held.origin().id(), held.envelope().header().topic(), held.origin().isTrusted());
  }

  private Placement.Kind release(StreamKey key, Held held) {
    boolean isPredated = followsUnknownPast(key, held);
    Placement placement = streams.deliver(key, held.envelope());
    out.accept(
        new Released(
            held.envelope(),
            held.origin(),
            isPredated ? new Placement(placement.kind(), List.of()) : placement));
    return placement.kind();
  }

  private boolean followsUnknownPast(StreamKey key, Held held) {
    return held.envelope().header().previousTime() < knownSince && streams.get(key).isEmpty();
  }

  /** Releases the waiting envelopes of a stream for as long as one is ready. */
  private void drain(StreamKey key) {
    for (Queue queue = queues.get(key); queue != null; queue = queues.get(key)) {
      OriginStream stream = streams.get(key);
      Optional<Held> ready =
          queue.epochs.values().stream()
              .map(TreeSet::first)
              .filter(it -> stream.isReady(it.envelope().header()))
              .findFirst();
      if (ready.isEmpty()) {
        return;
      }
      take(key, queue, ready.get());
    }
  }

  private void take(StreamKey key, Queue queue, Held held) {
    queue.epochs.computeIfPresent(
        held.envelope().header().epoch(),
        (_, epoch) -> epoch.remove(held) && epoch.isEmpty() ? null : epoch);
    if (queue.epochs.isEmpty()) {
      queues.remove(key);
    }
    forget(held.envelope());
    var _ = release(key, held);
  }

  /**
   * Lets time pass, and ends the waits that are over.
   *
   * @param isUpToDate whether the node was connected, and had nothing left to fetch or to index
   * @return envelopes that have lost their place, and must be offered again
   */
  public List<VerifiedEnvelope> onTick(Duration elapsed, boolean isUpToDate) {
    now =
        new Moment(
            now.running().plus(elapsed),
            isUpToDate ? now.upToDate().plus(elapsed) : now.upToDate());
    List<VerifiedEnvelope> displaced = reviewUnlisted();
    for (StreamKey key : List.copyOf(queues.keySet())) {
      for (Held overdue : overdueOf(key)) {
        while (sequences.contains(overdue.envelope().sequence())) {
          Queue queue = Objects.requireNonNull(queues.get(key));
          take(key, queue, firstBefore(overdue, queue));
          drain(key);
        }
      }
    }
    return displaced;
  }

  private List<VerifiedEnvelope> reviewUnlisted() {
    List<VerifiedEnvelope> displaced = new ArrayList<>();
    Map<PeerId, Origin> known = new HashMap<>();
    for (int left = unlisted.size(); left > 0; left--) {
      Held held = unlisted.remove();
      Origin origin = known.computeIfAbsent(held.envelope().key(), origins);
      if (origin.mayBeNewMember() && !held.since().isOver(GAP_TIMEOUT, now)) {
        unlisted.add(held);
        continue;
      }
      forget(held.envelope());
      if (!admit(new Held(held.envelope(), origin, now))) {
        displaced.add(held.envelope());
      }
    }
    return displaced;
  }

  private List<Held> overdueOf(StreamKey key) {
    Queue queue = Objects.requireNonNull(queues.get(key));
    if (!queue.progressAt.isOver(PREDATING_TIMEOUT, now)) {
      return List.of();
    }
    return queue.epochs.values().stream()
        .flatMap(TreeSet::stream)
        .filter(held -> {
          Duration timeout = followsUnknownPast(key, held) ? PREDATING_TIMEOUT : GAP_TIMEOUT;
          return held.since().isOver(timeout, now) && queue.progressAt.isOver(timeout, now);
        })
        .limit(streams.get(key).isEmpty() ? 1 : Long.MAX_VALUE)
        .toList();
  }

  /**
   * Returns the earliest waiting envelope among this one and its predecessors. Where the chain of
   * epochs is broken, their times decide.
   */
  private static Held firstBefore(Held held, Queue queue) {
    Held first = held;
    for (TreeSet<Held> epoch : queue.epochs.values()) {
      if (epoch.first().envelope().header().time() < first.envelope().header().time()) {
        first = epoch.first();
      }
    }
    first = Objects.requireNonNull(queue.epochs.get(first.envelope().header().epoch())).first();
    // The limit ends a circle of epochs, which only a forger can make.
    for (int i = 0;
        i < MAX_WAITING_EPOCHS && first.envelope().header().followsEarlierEpoch();
        i++) {
      TreeSet<Held> earlier = queue.epochs.get(first.envelope().header().followsEpoch());
      if (earlier == null) {
        break;
      }
      first = earlier.first();
    }
    return first;
  }

  private void remember(VerifiedEnvelope envelope) {
    identities.add(envelope.identity());
    sequences.add(envelope.sequence());
  }

  private void forget(VerifiedEnvelope envelope) {
    identities.remove(envelope.identity());
    sequences.remove(envelope.sequence());
  }

  /** The number of waiting envelopes. */
  public int waiting() {
    return sequences.size();
  }

  /** The lowest sequence of a waiting envelope; the largest number if there is none. */
  public long firstWaiting() {
    return sequences.isEmpty() ? Long.MAX_VALUE : sequences.first();
  }
}
