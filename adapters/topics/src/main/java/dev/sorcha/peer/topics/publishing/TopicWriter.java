package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.MessageCounter;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import dev.sorcha.peer.topics.retry.EnvelopeKeys;
import dev.sorcha.peer.topics.retry.KeyUse;
import dev.sorcha.peer.topics.retry.RequestKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/**
 * Packs, numbers and signs the requests of one topic. Only the publisher's thread uses it.
 *
 * <p>Invariant: at most one envelope is neither accepted nor certainly refused, so the accepted
 * numbers of an epoch have no holes. Requests gather meanwhile, and share the next envelope.
 *
 * <p>The outbox charges an envelope to one application. So several share one only while the outbox
 * is nearly empty, and try again separately if it is refused.
 */
final class TopicWriter {

  private static final Duration RESUBMIT_INTERVAL = Duration.ofSeconds(1);

  /** Applications share envelopes until this fraction of the outbox's bytes is used. A guess. */
  private static final int SHARING_FRACTION = 16;

  /** A request on its way. */
  record Request(
      String topic,
      MessageBatch batch,
      long sizeBytes,
      Optional<RequestKey> key,
      boolean isUrgent,
      RequestChain chain,
      CompletableFuture<PublishResult> result) {

    String application() {
      return batch.application();
    }

    int count() {
      return batch.messages().size();
    }

    void end(PublishResult outcome) {
      if (!(outcome instanceof PublishResult.Published)) {
        chain.fail();
      }
      result.complete(outcome);
    }
  }

  /** A signed envelope whose outcome is not known. */
  private static final class Sealed {
    final Transaction transaction;
    final EnvelopeKeys keys;
    final List<Request> requests;
    Optional<CompletableFuture<Report.OfSubmission>> attempt = Optional.empty();

    /** When an attempt last ended with an unknown outcome; the log may have the envelope since. */
    OptionalLong failedAt = OptionalLong.empty();

    /** The log does not have the envelope up to this sequence. */
    long absentThrough;

    boolean isInJournal;

    Sealed(Transaction transaction, EnvelopeKeys keys, List<Request> requests, long absentThrough) {
      this.transaction = transaction;
      this.keys = keys;
      this.absentThrough = absentThrough;
      this.requests = requests;
    }
  }

  private final String topic;
  private final boolean isLeaf;
  private final boolean hasPriority;
  private final TopicContext context;
  private final EnvelopeOutbox outbox;
  private final PublicationHistory history;
  private final MessageCounter counter;
  private final Runnable onOutcome;
  private final PackingLimit packing = new PackingLimit();
  private final ArrayDeque<Request> queue = new ArrayDeque<>();
  private Optional<Sealed> sealed = Optional.empty();
  private OwnHeads.Place place;

  /** The requests of a refused envelope of several applications, until all have ended. */
  private List<Request> retried = List.of();

  TopicWriter(
      String topic,
      TopicContext context,
      EnvelopeOutbox outbox,
      PublicationHistory history,
      MessageCounter counter,
      Runnable onOutcome)
      throws StoreException {
    this.topic = topic;
    this.isLeaf = context.ownRights().isPresent();
    this.hasPriority = context.priority().matches(topic);
    this.context = context;
    this.outbox = outbox;
    this.history = history;
    this.counter = counter;
    this.onOutcome = onOutcome;
    this.place = history.heads().placeOf(topic);
  }

  void add(Request request) {
    queue.add(request);
  }

  /** The topic's next writer must not continue an epoch that a refusal has ended. */
  void onEvicted() {
    if (place.head().number() > 0 && place.head().epoch() != place.epoch()) {
      history.heads().put(topic, place);
    }
  }

  boolean isIdle() {
    return queue.isEmpty() && sealed.isEmpty();
  }

  /** Handles the outcome of the last envelope if there is one, and signs the next. */
  void advance(long now) {
    sealed.ifPresent(
        it -> it.attempt.filter(Future::isDone).ifPresent(done -> settle(it, done, now)));
    if (sealed.isEmpty()) {
      if (retried.stream().allMatch(request -> request.result().isDone())) {
        retried = List.of();
      }
      sealed = pack(now);
    }
  }

  void submitIfDue(long now) {
    sealed.filter(it -> isDue(it, now)).ifPresent(this::submit);
  }

  private boolean isDue(Sealed envelope, long now) {
    return envelope.attempt.isEmpty()
        && (!queue.isEmpty()
            || envelope.failedAt.isEmpty()
            || now - envelope.failedAt.getAsLong() >= RESUBMIT_INTERVAL.toNanos());
  }

  /** An envelope that the disk keeps refusing must not keep the log from being pruned. */
  private void renewHold(Sealed envelope) {
    long last = context.store().lastSequence();
    try {
      if (!context.store().isKnown(envelope.transaction.id())) {
        envelope.absentThrough = last;
      }
    } catch (StoreException unreadable) {
      // The hold stays where it is until the next attempt.
    }
  }

  /** The sequence up to which the history has all envelopes of this topic. */
  long recordedThrough() {
    return sealed.isPresent() ? sealed.get().absentThrough : Long.MAX_VALUE;
  }

  private void submit(Sealed envelope) {
    if (envelope.failedAt.isPresent()) {
      renewHold(envelope);
    }
    // A low disk will refuse the envelope, and its keys must not take the last space.
    if (!context.store().isDiskLow()) {
      history.journal().add(envelope.keys, envelope.absentThrough);
      envelope.isInJournal = true;
    }
    CompletableFuture<Report.OfSubmission> attempt =
        outbox.submit(
            envelope.transaction,
            envelope.requests.getFirst().application(),
            envelope.requests.stream().anyMatch(Request::isUrgent),
            hasPriority && envelope.transaction.size() <= PriorityTopics.MAX_ENVELOPE_BYTES);
    envelope.attempt = Optional.of(attempt);
    var _ = attempt.whenComplete((_, _) -> onOutcome.run());
  }

  /** The limit for the requests that share an envelope. */
  private long maxPackedBytes(long now) {
    // Each request may fit the limit of another node, although all of them together do not.
    int limit =
        Math.min(
            context.maxTransactionBytes(),
            queue.size() > 1 ? outbox.sizeLimit() : Integer.MAX_VALUE);
    return Math.min(
        hasPriority ? PackingLimit.PRIORITY_BYTES : packing.bytes(now),
        limit - Envelope.MAX_OVERHEAD_BYTES);
  }

  private boolean mayMixApplications() {
    return retried.isEmpty()
        && context.store().outboxBytes() < context.store().maxOutboxBytes() / SHARING_FRACTION;
  }

  private Optional<Sealed> pack(long now) {
    long maxBytes = maxPackedBytes(now);
    boolean mayMix = mayMixApplications();
    List<Request> passedOver = new ArrayList<>();
    List<Request> taken = new ArrayList<>();
    Set<UUID> keys = new HashSet<>();
    long bytes = 0;
    int count = 0;
    for (Request next = queue.peek(); next != null; next = queue.peek()) {
      if (!mayMix
          && !taken.isEmpty()
          && !next.application().equals(taken.getFirst().application())) {
        passedOver.add(queue.remove());
        continue;
      }
      Optional<PublishResult> known =
          next.chain().isBroken() || next.result().isDone()
              ? Optional.of(new PublishResult.Skipped())
              : responseWithoutPublishing(next);
      if (known.isPresent()) {
        queue.remove().end(known.get());
        continue;
      }
      bytes += next.sizeBytes();
      count += next.count();
      boolean isRepeated = next.key().isPresent() && !keys.add(next.key().get().id());
      if (!taken.isEmpty()
          && (bytes > maxBytes || count > TopicLimits.MAX_MESSAGES || isRepeated)) {
        break;
      }
      taken.add(queue.remove());
    }
    passedOver.reversed().forEach(queue::addFirst);
    return taken.isEmpty() ? Optional.empty() : Optional.of(seal(taken));
  }

  /** Returns the response to a retry, or to a request that could not be remembered. */
  private Optional<PublishResult> responseWithoutPublishing(Request request) {
    if (request.key().isPresent()) {
      RequestKey key = request.key().get();
      try {
        Optional<KeyUse> earlier = history.window().find(key);
        if (earlier.isPresent()) {
          return earlier.map(it ->
              it.key().fingerprint() == key.fingerprint()
                      || it.key().fingerprint() == request.batch().releasedFingerprint()
                  ? new PublishResult.Published(
                      it.envelope(), it.epoch(), it.firstNumber(), it.count(), true)
                  : new PublishResult.IdReused(request.batch().requestId()));
        }
      } catch (StoreException unreadable) {
        return Optional.of(
            new PublishResult.Refused(Report.Refusal.STORAGE_ERROR, Errors.messageOf(unreadable)));
      }
      if (!(hasPriority
          ? history.window().hasPriorityRoomFor(key)
          : history.window().hasRoomFor(key))) {
        return Optional.of(
            new PublishResult.Refused(
                Report.Refusal.QUEUE_FULL,
                "the node has no room for more idempotency keys of this application; try again when"
                    + " some have expired, or publish in batches"));
      }
    }
    Optional<PublishResult> refusal = isLeaf ? refusalAtLeaf(request) : Optional.empty();
    if (refusal.isPresent()) {
      return refusal;
    }
    return history.isFull()
        ? Optional.of(
            new PublishResult.Busy("too many publications wait for the database; try again"))
        : Optional.empty();
  }

  /** Refuses what the hubs would decline, before it takes a number. */
  private Optional<PublishResult> refusalAtLeaf(Request request) {
    LeafRights rights = context.ownRights().orElse(LeafRights.NONE);
    Optional<PublishResult> unauthorized = PublishResult.refusalOfLeaf(rights, topic);
    if (unauthorized.isPresent()) {
      return unauthorized;
    }
    int maxBytes = Frame.MAX_WHOLE - Envelope.MAX_OVERHEAD_BYTES;
    return request.sizeBytes() > maxBytes
        ? Optional.of(
            new PublishResult.Refused(
                Report.Refusal.TOO_LARGE,
                "messages: %d bytes with their headers (expected at a leaf: at most %d)"
                    .formatted(request.sizeBytes(), maxBytes)))
        : Optional.empty();
  }

  private Sealed seal(List<Request> requests) {
    long time = context.wallClock().millis();
    var header =
        new EnvelopeHeader(
            topic,
            place.epoch(),
            place.nextNumber(),
            place.follows().epoch(),
            place.follows().number(),
            time,
            place.head().time(),
            place.head().clockSetbacks() + (time < place.head().time() ? 1 : 0));
    List<MessageBatch> batches = requests.stream().map(Request::batch).toList();
    Transaction envelope = Envelope.seal(context.network(), header, batches, context.signer());

    EnvelopeKeys keys =
        EnvelopeKeys.of(
            envelope.id(), context.signer().id(), header, batches, i -> requests.get(i).key());
    return new Sealed(envelope, keys, requests, history.hold());
  }

  private void settle(Sealed envelope, CompletableFuture<Report.OfSubmission> attempt, long now) {
    envelope.attempt = Optional.empty();
    if (attempt.isCompletedExceptionally()) {
      envelope.failedAt = OptionalLong.of(now);
      fail(new PublishResult.Busy(Errors.rootMessageOf(attempt.exceptionNow())));
    } else if (attempt.resultNow() instanceof Report.Refused(_, var code, var detail)) {
      if (envelope.failedAt.isPresent()
          || code == Report.Refusal.STORAGE_ERROR
          || code == Report.Refusal.SHUTTING_DOWN) {
        envelope.failedAt = OptionalLong.of(now);
        fail(new PublishResult.Refused(code, detail));
      } else {
        refuse(envelope.requests, new PublishResult.Refused(code, detail));
        // Its numbers were signed once, and are never signed again.
        sealed = Optional.empty();
        place = history.heads().newEpochAfter(place.head());
      }
    } else {
      packing.onAccepted(envelope.transaction.size(), now);
      onAccepted(envelope);
    }
  }

  /** Ends the requests of one application, including its later ones, which must not overtake. */
  private void refuse(List<Request> requests, PublishResult refusal) {
    String application = requests.getFirst().application();
    Predicate<Request> isMeant = request -> request.application().equals(application);
    requests.reversed().forEach(queue::addFirst);
    if (requests.stream().allMatch(isMeant)) {
      queue.stream().filter(isMeant).forEach(request -> request.end(refusal));
      queue.removeIf(isMeant);
    } else {
      retried = requests;
    }
  }

  private void onAccepted(Sealed envelope) {
    if (!envelope.isInJournal) {
      history.journal().add(envelope.keys, envelope.absentThrough);
      history.journal().flush();
    }
    sealed = Optional.empty();
    place = OwnHeads.Place.after(envelope.keys.header(), envelope.keys.count());
    history.heads().put(topic, place);
    history.advanceClock();
    envelope.keys.uses().forEach(history.window()::add);
    counter.onPublished(envelope.keys.count());
    TxId id = envelope.transaction.id();
    long number = envelope.keys.header().firstNumber();
    OptionalLong time = OptionalLong.of(envelope.keys.header().time());
    for (Request request : envelope.requests) {
      int count = request.count();
      request.end(new PublishResult.Published(id, place.epoch(), number, count, false, time));
      number += count;
    }
  }

  /** Ends all open requests. Those in the queue must not overtake the retry of a failed one. */
  void fail(PublishResult outcome) {
    sealed.ifPresent(envelope -> envelope.requests.forEach(request -> request.end(outcome)));
    queue.forEach(request -> request.end(outcome));
    queue.clear();
  }

  /** The memory of an envelope whose requests have ended, but whose outcome is unknown. */
  long unresolvedBytes() {
    return sealed
        .filter(it -> it.failedAt.isPresent())
        .map(it -> 2L * it.transaction.size())
        .orElse(0L);
  }
}
