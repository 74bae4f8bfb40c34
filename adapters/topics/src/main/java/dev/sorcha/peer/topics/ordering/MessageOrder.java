package dev.sorcha.peer.topics.ordering;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.context.MessageCounter;
import dev.sorcha.peer.topics.index.EnvelopeCopies;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.IndexWriter;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.index.Wait;
import dev.sorcha.peer.topics.index.WaitingTable;
import dev.sorcha.peer.topics.order.OriginStrand;
import dev.sorcha.peer.topics.order.Placement;
import dev.sorcha.peer.topics.order.RecoveryRule;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/**
 * Gives an envelope its positions once those before it have theirs, and otherwise lets it wait.
 * Strands do not wait for each other. {@link HoleJudge} says when a hole is given up.
 */
public final class MessageOrder {

  /** Limits a walk along waiting epochs. Only a forger can make them a circle. */
  private static final int MAX_EPOCH_STEPS = 1_024;

  /** An epoch that has advanced, so that waiting envelopes may be ready. */
  private record Advance(StrandKey strand, long epoch) {}

  private final IndexWriter entries;
  private final StrandTable strands;
  private final WaitingTable waiting;
  private final EnvelopeCopies copies;
  private final TransactionStore store;
  private final MessageCounter counter;
  private final ToLongFunction<String> knownSince;
  private final LinkedHashSet<Advance> advances = new LinkedHashSet<>();

  /**
   * @param knownSince when this node began to receive a topic, in Unix milliseconds
   */
  public MessageOrder(
      IndexTables tables,
      TransactionStore store,
      MessageCounter counter,
      ToLongFunction<String> knownSince) {
    this.entries = tables.entries();
    this.strands = tables.strands();
    this.waiting = tables.waiting();
    this.copies = tables.copies();
    this.store = store;
    this.counter = counter;
    this.knownSince = knownSince;
  }

  /**
   * Takes the next envelope of the log.
   *
   * @param isLocal whether this node has published it, so that nothing older can be on its way
   */
  public void offer(VerifiedEnvelope envelope, boolean isLocal) throws StoreException {
    Optional<Wait> wait = waiting.of(envelope.strand());
    if (!envelope.strand().isTrusted()) {
      strands.noteStranger(envelope);
    }
    if ((!isReady(envelope) && !(isLocal && wait.isEmpty()))
        || (wait.isPresent() && wouldSupersedeReady(wait.get(), envelope))) {
      waiting.add(envelope);
      return;
    }
    boolean isNext = deliver(envelope, false);
    if (wait.isPresent()) {
      advances.add(new Advance(envelope.strand(), envelope.header().epoch()));
      if (isNext) {
        waiting.onArrived(wait.get(), envelope);
      }
    }
  }

  /**
   * Whether a restored origin's first envelope would make earlier arrivals late that only await
   * their turn. {@link #releaseReady} then delivers it after them.
   */
  private boolean wouldSupersedeReady(Wait wait, VerifiedEnvelope envelope) throws StoreException {
    long followed = envelope.header().followsEpoch();
    return envelope.header().firstNumber() == 1
        && advances.contains(new Advance(envelope.strand(), followed))
        && waiting.firstOf(wait, followed).isPresent();
  }

  boolean isReady(VerifiedEnvelope envelope) throws StoreException {
    return strands.read(envelope.strand(), strand -> strand.isReady(envelope));
  }

  /** Whether the message before this envelope was published before this node received its topic. */
  boolean followsEarlierHistory(VerifiedEnvelope envelope) {
    return envelope.header().previousTime() < knownSince.applyAsLong(envelope.strand().topic());
  }

  boolean isFirstOfStrand(VerifiedEnvelope envelope) throws StoreException {
    return strands.read(envelope.strand(), OriginStrand::isEmpty);
  }

  /** Returns whether the envelope is the newest of its strand. */
  private boolean deliver(VerifiedEnvelope envelope, boolean hasLostPast) throws StoreException {
    Optional<IndexEntry> known = entries.find(envelope.identity());
    if (known.isPresent()) {
      if (!envelope.strand().isTrusted()
          || !MessageSelection.isOfStrangers(known.get().listing())) {
        return false;
      }
      entries.delete(List.of(known.get()), false);
    }
    boolean beganEarlier =
        isFirstOfStrand(envelope)
            && !new OriginStrand().isReady(envelope)
            && (hasLostPast
                || followsEarlierHistory(envelope)
                || strands.mayBeForgotten(envelope.strand(), envelope.header().previousTime()));
    boolean isRecognisable = beganEarlier && remembersIdsFrom(envelope.header().previousTime());
    Placement inStrand = strands.deliver(envelope, beganEarlier, isRecognisable);
    if (inStrand.kind() == Placement.Kind.REUSED && store.pages().isRefilled(envelope.sequence())) {
      // The numbers are the envelope's own, so no machine was cloned.
      inStrand = Placement.LATE;
    }
    Placement placement = beganEarlier ? inStrand.asBegunEarlier() : inStrand;
    counter.onIndexed(envelope.count(), placement);
    entries.add(envelope, placement, Math.min(envelope.sequence(), waiting.firstSequence()));
    return placement.kind() == Placement.Kind.NEXT;
  }

  private boolean remembersIdsFrom(long time) throws StoreException {
    return store.oldestRemembered().filter(it -> it.receivedAt().toEpochMilli() > time).isEmpty();
  }

  /**
   * Delivers a waiting envelope, and gives up whatever it lacks.
   *
   * @param hasLostPast whether an earlier index may have delivered that
   */
  void release(Wait wait, VerifiedEnvelope envelope, boolean hasLostPast) throws StoreException {
    waiting.remove(wait, envelope);
    copies.onDelivered(envelope.sequence(), store.lastSequence());
    var _ = deliver(envelope, hasLostPast);
    advances.addLast(new Advance(envelope.strand(), envelope.header().epoch()));
  }

  public boolean mayHaveReady() {
    return !advances.isEmpty();
  }

  /** Delivers one envelope that has become ready, if there is one. Strands take turns. */
  public void releaseReady() throws StoreException {
    Advance advance = advances.removeFirst();
    Optional<Wait> wait = waiting.of(advance.strand());
    if (wait.isPresent()) {
      Optional<VerifiedEnvelope> next = readyAfter(wait.get(), advance.epoch());
      if (next.isPresent()) {
        release(wait.get(), next.get(), false);
      }
    }
  }

  private Optional<VerifiedEnvelope> readyAfter(Wait wait, long epoch) throws StoreException {
    Optional<VerifiedEnvelope> own = waiting.firstOf(wait, epoch);
    if (own.isPresent() && isReady(own.get())) {
      return own;
    }
    Optional<VerifiedEnvelope> follower = waiting.firstFollowing(wait, epoch);
    return follower.isPresent() && isReady(follower.get()) ? follower : Optional.empty();
  }

  /** The envelope behind the first hole. Where the chain of epochs is broken, times decide. */
  VerifiedEnvelope firstOf(Wait wait) throws StoreException {
    long headEpoch = strands.read(wait.strand(), OriginStrand::head).epoch();
    Optional<VerifiedEnvelope> next = waiting.firstOf(wait, headEpoch);
    next = next.isPresent() ? next : waiting.firstFollowing(wait, headEpoch);
    if (next.isPresent()) {
      return next.get();
    }
    VerifiedEnvelope first = waiting.oldest(wait);
    first = waiting.firstOf(wait, first.header().epoch()).orElse(first);
    for (int i = 0; i < MAX_EPOCH_STEPS && first.header().followsEarlierEpoch(); i++) {
      Optional<VerifiedEnvelope> earlier = waiting.firstOf(wait, first.header().followsEpoch());
      if (earlier.isEmpty()) {
        break;
      }
      first = earlier.get();
    }
    return first;
  }

  /** Where a member's strand ends here; empty while later messages of it wait. */
  public Optional<List<Comparison.End>> endsOf(PeerId origin, String topic) throws StoreException {
    StrandKey key = new StrandKey(origin, topic, true);
    return waiting.of(key).isPresent()
        ? Optional.empty()
        : Optional.of(strands.read(key, strand -> RecoveryRule.endsOf(topic, strand)));
  }

  /** See {@link RecoveryRule#hasReached}. A strand that waits for messages has reached nothing. */
  public boolean hasReached(StrandKey key, List<Comparison.End> ends, long obsoleteBefore)
      throws StoreException {
    return waiting.of(key).isEmpty()
        && strands.read(
            key,
            own -> ends.stream().allMatch(it -> RecoveryRule.hasReached(own, it, obsoleteBefore)));
  }

  /**
   * Answers a neighbour: the highest number of an epoch that this node has delivered or given up.
   *
   * @param isFinal whether this node is the origin and is up to date, so that nobody knows more
   */
  public long passed(StrandMark mark, boolean isFinal) throws StoreException {
    StrandKey key = new StrandKey(mark.origin(), mark.topic(), true);
    OptionalLong known = strands.read(key, strand -> strand.passedThrough(mark.epoch()));
    if (waiting.of(key).isPresent() || (known.isPresent() && !isFinal)) {
      return known.orElse(0);
    }
    return isFinal || strands.read(key, it -> it.hasPassed(mark.clockSetbacks(), mark.time()))
        ? Long.MAX_VALUE
        : 0;
  }
}
