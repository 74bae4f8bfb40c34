package dev.sorcha.peer.topics.ordering;

import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.index.Wait;
import dev.sorcha.peer.topics.index.WaitingTable;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.Uptime;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Asks the neighbours about the holes that last, one batch at a time. */
final class HoleInquiry {
  private static final long MAX_PAUSE_MILLIS = 30_000;

  /** With many waiting strands the pause grows, so that about ten are asked about each second. */
  private static final long PAUSE_MILLIS_PER_STRAND = 100;

  /**
   * What a question and the reads after it have shown about one strand.
   *
   * @param askedAt the end of the log at the question. It says nothing about later envelopes
   * @param passed the highest number of the epoch that a neighbour has delivered or given up
   */
  record Evidence(StrandMark mark, long askedAt, OptionalLong passed) {
    StrandKey strand() {
      return new StrandKey(mark.origin(), mark.topic(), true);
    }

    boolean showsPassed(VerifiedEnvelope envelope) {
      return envelope.header().epoch() == mark.epoch()
          && passed.isPresent()
          && envelope.header().firstNumber() <= passed.getAsLong();
    }
  }

  private final TopicContext context;
  private final WaitingTable waiting;
  private final MessageOrder order;
  private final Runnable onAnswered;
  private Optional<CompletableFuture<List<Evidence>>> open = Optional.empty();

  HoleInquiry(TopicContext context, WaitingTable waiting, MessageOrder order, Runnable onAnswered) {
    this.context = context;
    this.waiting = waiting;
    this.order = order;
    this.onAnswered = onAnswered;
  }

  /** Whether a strand is this node's own, or its origin was removed. */
  boolean hasNoOrigin(StrandKey strand) {
    return strand.origin().equals(context.ownId())
        || context.origins().apply(strand.origin()).standing() == Origin.Standing.REMOVED;
  }

  /** The time until a wait is looked at again, if nothing happens. */
  long pauseMillis(Wait wait, Uptime now) {
    return Math.clamp(
        (now.runningMillis() - wait.progressAt()) / 4,
        WaitingTable.FIRST_QUESTION_MILLIS,
        Math.max(MAX_PAUSE_MILLIS, PAUSE_MILLIS_PER_STRAND * waiting.strands()));
  }

  /** Asks about the strands that are due, unless a question is open. */
  void ask(Uptime now) throws StoreException {
    if (open.isPresent()) {
      return;
    }
    List<StrandMark> marks = new ArrayList<>();
    boolean alwaysReads = false;
    for (Wait wait : waiting.dueForQuestion(now, StrandMark.MAX_PER_QUESTION)) {
      waiting.planQuestion(wait, now.runningMillis() + pauseMillis(wait, now));
      if (wait.strand().isTrusted()) {
        EnvelopeHeader first = order.firstOf(wait).header();
        marks.add(
            new StrandMark(
                wait.strand().origin(),
                first.topic(),
                first.epoch(),
                first.clockSetbacks(),
                first.time(),
                first.firstNumber()));
        alwaysReads |= hasNoOrigin(wait.strand());
      }
    }
    if (!marks.isEmpty()) {
      open = Optional.of(send(marks, alwaysReads));
      var _ = open.get().thenRun(onAnswered);
    }
  }

  private CompletableFuture<List<Evidence>> send(List<StrandMark> marks, boolean alwaysReads) {
    long askedAt = context.store().lastSequence();
    return context
        .neighbours()
        .inquire(marks, alwaysReads)
        .exceptionally(_ -> List.of())
        .thenApply(
            all -> all.stream().map(it -> new Evidence(it.mark(), askedAt, it.passed())).toList());
  }

  /** Ends the open question if it has its result. */
  List<Evidence> takeEvidence() {
    if (open.filter(CompletableFuture::isDone).isEmpty()) {
      return List.of();
    }
    List<Evidence> evidence = open.get().join();
    open = Optional.empty();
    return evidence;
  }
}
