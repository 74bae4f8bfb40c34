package dev.sorcha.peer.topics.order;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.model.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what a hub wants back from a leaf, and which envelopes the leaf offers for that.
 *
 * <p>Numbers decide where they can: of a known strand, the hub wants whatever it has not delivered.
 * Times decide only at the beginning of a strand, where the hub may have delivered and forgotten
 * messages. The leaf leaves an envelope out only if it is too old by both their clocks.
 */
public final class RecoveryRule {

  /**
   * How far back a hub knows what it has had, in Unix milliseconds.
   *
   * @param strandsSince its index has recorded all of the leaf's messages that it got since then
   * @param rememberedSince when it got the oldest ID that its log has, or its first start if it has
   *     forgotten none
   * @param hasForgottenIds whether it has forgotten any
   */
  public record Memory(long strandsSince, long rememberedSince, boolean hasForgottenIds) {
    private static final Memory COMPLETE = new Memory(0, 0, false);

    /** It would recognise every envelope that it has got since then. */
    long idsSince() {
      return hasForgottenIds ? rememberedSince : 0;
    }
  }

  private RecoveryRule() {}

  public static Comparison.End endOf(String topic, OriginStrand strand) {
    return endOf(topic, strand.head());
  }

  private static Comparison.End endOf(String topic, OriginStrand.Head last) {
    return new Comparison.End(
        topic, last.epoch(), last.number(), last.clockSetbacks(), last.time());
  }

  /**
   * The end of each epoch. A restored origin's next message gives every node the same head, and
   * only the earlier epochs then show who has what it has lost.
   */
  public static List<Comparison.End> endsOf(String topic, OriginStrand strand) {
    return strand.ends().stream().map(last -> endOf(topic, last)).toList();
  }

  /** Whether this node has delivered the message at another node's end. */
  public static boolean hasDelivered(OriginStrand strand, Comparison.End end) {
    return strand.settledAfterOffer().stream()
        .anyMatch(it ->
            it.epoch() == end.epoch() && it.first() <= end.number() && end.number() <= it.last());
  }

  /**
   * Whether a restored origin has the message at another node's end, or one of its own makes that
   * obsolete.
   *
   * @param obsoleteBefore the signed time of that one. It says nothing across a clock's setback
   */
  public static boolean hasReached(OriginStrand own, Comparison.End end, long obsoleteBefore) {
    return hasDelivered(own, end)
        || (end.time() < obsoleteBefore && end.clockSetbacks() <= own.head().clockSetbacks());
  }

  /** The first eight bytes of the SHA-256 of a line for each end. */
  public static long digestOf(List<Comparison.End> ends) {
    StringBuilder lines = new StringBuilder();
    ends.forEach(end -> lines.append(end.topic() + " " + end.epoch() + " " + end.number() + "\n"));
    return Transaction.owning(lines.toString().getBytes(StandardCharsets.UTF_8)).id().a();
  }

  /** Whether a hub may lack messages before its head. */
  public static boolean hasGivenUp(OriginStrand strand) {
    return strand.settled().stream().anyMatch(it -> it.first() > 1);
  }

  /** Compares a hub's strand with the leaf's end. */
  public static Optional<Comparison.Lack> lackOf(
      OriginStrand strand, Comparison.Target target, Memory memory) {
    return lackOf(strand, strand.settled(), target, memory);
  }

  /**
   * Compares a hub's strand with the {@linkplain #endsOf ends} of one that a leaf has received. One
   * offer covers all epochs, so the first lack stands for all.
   */
  public static Optional<Comparison.Lack> lackOfReceived(
      OriginStrand strand, List<Comparison.Target> targets, Memory memory) {
    if (strand.isEmpty()) {
      return lackOf(strand, targets.getLast(), memory);
    }
    List<NumberRange> settled = strand.settledAfterOffer();
    for (Comparison.Target target : targets) {
      Comparison.End end = target.end();
      // An origin that was restored to before its strand began follows none of its lost epochs.
      if (strand.passedThrough(end.epoch()).isEmpty()
          && strand.hasPassed(end.clockSetbacks(), end.time())
          && strand.remembersAllEpochs()
          && end.time() >= memory.strandsSince()) {
        List<Comparison.Range> unwanted =
            settled.stream()
                .map(it -> new Comparison.Range(it.epoch(), it.first(), it.last()))
                .toList();
        return Optional.of(new Comparison.Lack(end, unwanted, true, memory.strandsSince()));
      }
    }
    return targets.stream().flatMap(it -> lackOf(strand, settled, it, memory).stream()).findFirst();
  }

  private static Optional<Comparison.Lack> lackOf(
      OriginStrand strand, List<NumberRange> settled, Comparison.Target target, Memory memory) {
    Comparison.End end = target.end();
    if (strand.isEmpty()) {
      return lackOfUnknown(end, target.passedByMembers(), memory);
    }
    // A restored leaf may end in an epoch that the hub has had and forgotten.
    if (strand.passedThrough(end.epoch()).isEmpty()
        && strand.hasPassed(end.clockSetbacks(), end.time())) {
      return Optional.empty();
    }
    // Newer messages must not change the result, because the hub waits until it stays the same.
    List<Comparison.Range> unwanted = new ArrayList<>();
    for (NumberRange range : settled) {
      long limit = range.epoch() == end.epoch() ? end.number() : Long.MAX_VALUE;
      if (range.first() <= limit) {
        unwanted.add(
            new Comparison.Range(range.epoch(), range.first(), Math.min(range.last(), limit)));
      }
    }
    boolean isComplete =
        covers(unwanted, end.epoch(), end.number())
            && unwanted.stream().allMatch(it -> it.first() == 1);
    if (isComplete) {
      return Optional.empty();
    }
    // The limit is for what precedes the first delivered message. What follows it is always wanted.
    boolean lacksLater =
        !covers(unwanted, end.epoch(), end.number())
            || unwanted.stream()
                .dropWhile(it -> it.first() > it.last())
                .skip(1)
                .anyMatch(it -> it.first() > 1);
    long latest = lacksLater ? strand.endOfFirstEpoch() : Long.MAX_VALUE;
    return Optional.of(
        switch (strand.beginning()) {
          case SETTLED -> new Comparison.Lack(end, unwanted, false, 0);
          case LOST ->
              new Comparison.Lack(end, unwanted, true, Math.min(latest, memory.strandsSince()));
          case UNCONFIRMED ->
              new Comparison.Lack(end, unwanted, true, Math.min(latest, memory.rememberedSince()));
        });
  }

  /** Whether a strand is incomplete although its leaf has supplied what it can. */
  public static boolean staysIncomplete(OriginStrand strand, Comparison.Target target) {
    return lackOf(strand, strand.settledAfterOffer(), target, Memory.COMPLETE).isPresent();
  }

  /**
   * What predates the index is wanted only if no member has passed it, and the hub would recognise
   * it. Only the leaf can then tell its age, because a slow clock may have signed it.
   */
  private static Optional<Comparison.Lack> lackOfUnknown(
      Comparison.End end, long passedByMembers, Memory memory) {
    boolean isPassed = passedByMembers >= end.number();
    long notBefore =
        isPassed ? memory.strandsSince() : Math.min(memory.strandsSince(), memory.idsSince());
    if (isPassed && end.time() < notBefore) {
      return Optional.empty();
    }
    boolean isPartlyPassed = 0 < passedByMembers && passedByMembers < end.number();
    List<Comparison.Range> unwanted =
        isPartlyPassed ? List.of(new Comparison.Range(end.epoch(), 1, passedByMembers)) : List.of();
    return Optional.of(new Comparison.Lack(end, unwanted, !isPartlyPassed, notBefore));
  }

  /** Whether the leaf offers an envelope that lies at or after the beginning of the offer. */
  public static boolean isWanted(
      Comparison.Lack lack, long epoch, long firstNumber, long publishedAt) {
    boolean isAfterEnd = epoch == lack.end().epoch() && firstNumber > lack.end().number();
    return !isAfterEnd
        && publishedAt >= lack.notBefore()
        && !covers(lack.unwanted(), epoch, firstNumber);
  }

  /** The last message of each lacking range, which stays the same while the strand goes on. */
  public static List<NumberRange> lastMessagesOf(Comparison.Lack lack) {
    List<NumberRange> messages = new ArrayList<>();
    lack.unwanted().stream()
        .filter(it -> it.first() > 1)
        .forEach(it -> messages.add(new NumberRange(it.epoch(), it.first() - 1, it.first() - 1)));
    Comparison.End end = lack.end();
    if (!covers(lack.unwanted(), end.epoch(), end.number())) {
      messages.add(new NumberRange(end.epoch(), end.number(), end.number()));
    }
    return messages;
  }

  private static boolean covers(List<Comparison.Range> ranges, long epoch, long number) {
    return ranges.stream()
        .anyMatch(it -> it.epoch() == epoch && it.first() <= number && number <= it.last());
  }
}
