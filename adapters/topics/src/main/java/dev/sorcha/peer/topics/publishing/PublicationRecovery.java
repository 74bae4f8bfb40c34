package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeVerifier;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.retry.EnvelopeKeys;
import dev.sorcha.peer.topics.retry.KeyUse;
import dev.sorcha.peer.topics.retry.RequestKey;
import dev.sorcha.peer.topics.retry.RetryWindow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the keys and heads that the database lacks from the log's own envelopes, after a start.
 *
 * <p>Normally these are the envelopes since the last checkpoint. A migrated or damaged database
 * does not say what it lacks. Only the log's times are left then, and it reads the retry window
 * before the newest own envelope, or further back for {@link RetryWindow#MIN_KEYS} keys.
 *
 * <p>The {@link KeyJournal} stands in for the newest envelopes if they are damaged. Older ones may
 * hold the only record of a key when the database is damaged too, so the recovery waits for a
 * repair as readers do, and reads again after one.
 */
final class PublicationRecovery {
  private static final int PAGE_ROWS = 1_024;

  /** A page of the log with own transactions, and the latest of their times. */
  private record Page(long after, Instant newest) {}

  private final TopicContext context;
  private final TransactionStore store;
  private final RetryWindow window;
  private final OwnHeads heads;
  private final EnvelopeVerifier verifier = new EnvelopeVerifier();
  private final ArrayDeque<Page> pages = new ArrayDeque<>();
  private final long after;
  private final long end;
  private boolean isDone;

  /** The store's count of repairs when this pass over the log began. */
  private long repairs;

  private long listedThrough;

  /** The time of the oldest envelope to read; empty until the newest one is found. */
  private Optional<Instant> since;

  /** The pages that the search for older keys has not reached, and what it has found so far. */
  private final ArrayDeque<Page> uncounted = new ArrayDeque<>();

  private int countedKeys;

  /**
   * @param after the sequence up to which the database is complete; negative if that is unknown
   */
  PublicationRecovery(TopicContext context, RetryWindow window, OwnHeads heads, long after) {
    this.context = context;
    this.store = context.store();
    this.window = window;
    this.heads = heads;
    this.end = store.lastSequence();
    this.after = after;
    beginPass();
  }

  private void beginPass() {
    repairs = store.gaps().repairs();
    listedThrough = Math.max(0, after);
    since = after < 0 ? Optional.empty() : Optional.of(Instant.MIN);
  }

  boolean isDone() {
    return isDone;
  }

  /**
   * Reads one page, and returns the pause until the next step. It can be repeated after a failure.
   */
  Duration step() throws StoreException {
    if (listedThrough < end) {
      listPage();
    } else if (pages.isEmpty()) {
      return endPass();
    } else if (since.isEmpty()) {
      seekNewest();
    } else if (!uncounted.isEmpty()) {
      countOlderKeys(since.get());
    } else {
      recoverPage(pages.getFirst(), since.get());
      pages.removeFirst();
    }
    return Duration.ZERO;
  }

  private Duration endPass() {
    KnownGaps gaps = store.gaps();
    if (gaps.blocking(Math.max(0, after), end + 1).filter(gaps::isAwaitingRepair).isPresent()) {
      return KnownGaps.REPAIR_POLL;
    }
    if (gaps.repairs() == repairs) {
      isDone = true;
    } else {
      beginPass();
    }
    return Duration.ZERO;
  }

  private void listPage() throws StoreException {
    List<Delivery> rows = store.deliveriesAfter(listedThrough, PAGE_ROWS);
    rows.stream()
        .filter(row -> row.from().isEmpty())
        .map(Delivery::receivedAt)
        .max(Comparator.naturalOrder())
        .ifPresent(newest -> pages.add(new Page(listedThrough, newest)));
    listedThrough = rows.isEmpty() ? end : rows.getLast().sequence();
  }

  private void seekNewest() throws StoreException {
    for (Delivery row : store.deliveriesAfter(pages.getLast().after(), PAGE_ROWS).reversed()) {
      if (ownEnvelope(row).isPresent()) {
        since = Optional.of(row.receivedAt().minus(context.retryWindow()));
        uncounted.addAll(pages);
        countedKeys = 0;
        return;
      }
    }
    pages.removeLast();
  }

  /** Goes back one page. A transaction without a key counts as one, which bounds the search. */
  private void countOlderKeys(Instant from) throws StoreException {
    Instant oldest = from;
    int keys = countedKeys;
    for (Delivery row : store.deliveriesAfter(uncounted.getLast().after(), PAGE_ROWS).reversed()) {
      if (row.from().isEmpty() && keys < RetryWindow.MIN_KEYS) {
        keys += Math.max(1, ownEnvelope(row).map(Envelope::batchCount).orElse(0));
        oldest = row.receivedAt().isBefore(oldest) ? row.receivedAt() : oldest;
      }
    }
    since = Optional.of(oldest);
    countedKeys = keys;
    uncounted.removeLast();
    if (keys >= RetryWindow.MIN_KEYS) {
      uncounted.clear();
    }
  }

  private void recoverPage(Page page, Instant oldest) throws StoreException {
    if (page.newest().isBefore(oldest)) {
      return;
    }
    for (Delivery row : store.deliveriesAfter(page.after(), PAGE_ROWS)) {
      Optional<Envelope> envelope =
          row.receivedAt().isBefore(oldest) ? Optional.empty() : ownEnvelope(row);
      if (envelope.isPresent()) {
        recover(row.sequence(), keysOf(row, envelope.get()));
      }
    }
  }

  private static EnvelopeKeys keysOf(Delivery row, Envelope envelope) {
    EnvelopeHeader header = envelope.header();
    List<MessageBatch> requests = envelope.batches();
    return EnvelopeKeys.of(
        row.id(),
        envelope.key(),
        header,
        requests,
        i -> RequestKey.of(header.topic(), requests.get(i)));
  }

  /** Recovers those records of the journal that the log has accepted and the database lacks. */
  void replay(List<EnvelopeKeys> journal) throws StoreException {
    var accepted = new TreeMap<Long, EnvelopeKeys>();
    for (EnvelopeKeys keys : journal) {
      store
          .sequenceOf(keys.uses().getFirst().envelope())
          .filter(sequence -> sequence > after && heads.isOwn(keys.signer()))
          .ifPresent(sequence -> accepted.put(sequence, keys));
    }
    for (var entry : accepted.entrySet()) {
      recover(entry.getKey(), entry.getValue());
    }
  }

  private void recover(long sequence, EnvelopeKeys envelope) throws StoreException {
    for (KeyUse use : envelope.uses()) {
      if (!window.find(use.key()).equals(Optional.of(use))) {
        window.add(use);
      }
    }
    heads.recover(sequence, envelope);
  }

  /** An application can submit any bytes, so an own transaction needs the usual checks. */
  private Optional<Envelope> ownEnvelope(Delivery row) throws StoreException {
    if (row.from().isPresent()
        || (row.sizeBytes() > Frame.MAX_WHOLE
            && store.chunk(row.id(), 0).filter(it -> Envelope.hasPrefix(it.toBytes())).isEmpty())) {
      return Optional.empty();
    }
    Optional<byte[]> bytes =
        store.find(row.id()).map(Transaction::bytes).filter(Envelope::hasPrefix);
    if (bytes.isEmpty()) {
      return Optional.empty();
    }
    try {
      Envelope envelope = Envelope.parse(bytes.get());
      var _ = verifier.verify(envelope);
      return Optional.of(envelope)
          .filter(it -> context.acceptedNetworks().contains(it.network()) && heads.isOwn(it.key()));
    } catch (InvalidEnvelopeException plainTransaction) {
      return Optional.empty();
    }
  }
}
