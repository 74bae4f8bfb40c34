package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The steps in which a hub and a leaf compare the strands of one origin. An empty {@code origin}
 * stands for the leaf itself. Of any other, only the topics count that the leaf receives.
 */
public final class Comparison {

  /** The strands of one page, which are in the order of their topics. */
  public static final int MAX_STREAMS = 64;

  /** A received strand has an end for each of its eight epochs. */
  public static final int MAX_ENDS = 8 * MAX_STREAMS;

  /** The full members that a leaf names, which takes 8 KiB. */
  public static final int MAX_ORIGINS = 256;

  /** A strand remembers eight epochs, each with up to 16 holes. */
  public static final int MAX_RANGES = 8 * 17;

  /** As many announcements as a hub reserves for each leaf. */
  public static final int MAX_OFFERED = 128;

  private Comparison() {}

  /** The last message of an origin in a topic or in one of its epochs, with its signed time. */
  public record End(String topic, long epoch, long number, int clockSetbacks, long time) {}

  /** Message numbers, including both limits. */
  public record Range(long epoch, long first, long last) {}

  /**
   * What a hub wants of a strand: everything up to the end, apart from the unwanted numbers.
   *
   * @param fromStart whether that includes the epochs before all those that have unwanted numbers
   * @param notBefore the hub does not want what was published before this time, in Unix
   *     milliseconds
   */
  public record Lack(End end, List<Range> unwanted, boolean fromStart, long notBefore) {
    public Lack {
      unwanted = List.copyOf(unwanted);
    }
  }

  /** What the core asks of its own topic index. */
  public sealed interface Task {}

  /** The index's reply to a task. */
  public sealed interface Result {}

  /** What a hub asks of a leaf, which passes it to its index. */
  public sealed interface Question extends Task {}

  /** The leaf's reply to a question. */
  public sealed interface Answer extends Result {}

  /** Summarises the hub's page after a topic as an {@link AskEnds}. */
  public record Summarise(Optional<PeerId> origin, String afterTopic) implements Task {}

  /** Asks for the {@link Ends} of the page after a topic, which is empty for the first page. */
  public record AskEnds(Optional<PeerId> origin, String afterTopic, long digest)
      implements Question, Result {}

  /**
   * One page of the leaf's strands.
   *
   * @param ends empty if they have the hub's digest
   * @param nextAfter the topic after which the next page begins; empty on the last page
   * @param origins the full members whose messages the leaf stores. Only the last page of its own
   *     strands has them, and a leaf without them understands no other origin
   */
  public record Ends(List<End> ends, String nextAfter, Optional<List<PeerId>> origins)
      implements Answer {
    public Ends {
      ends = List.copyOf(ends);
      origins = origins.map(List::copyOf);
    }

    /** A page without origins. */
    public Ends(List<End> ends, String nextAfter) {
      this(ends, nextAfter, Optional.empty());
    }
  }

  /** Tells a hub, without a question, that the leaf has lost the link to another one. */
  public record OtherHubGone() implements Answer {}

  /** A leaf's end, and the highest number of its epoch that a linked member has passed, or 0. */
  public record Target(End end, long passedByMembers) {}

  /**
   * Finds the hub's {@link Lacks}.
   *
   * @param isFinal whether the leaf has supplied what it can, so that the rest is reported
   * @param firstStart when the hub first started, which a restore does not change
   */
  public record FindLacks(
      Optional<PeerId> origin, List<Target> targets, boolean isFinal, OptionalInstant firstStart)
      implements Task {
    public FindLacks {
      targets = List.copyOf(targets);
    }
  }

  /**
   * The incomplete strands, and the ID under which their messages are delivered.
   *
   * @param indexAge how far back the index knows what the hub has had; negative if the clock has
   *     been set back to before that
   * @param hasDamage whether the log has damaged records, which may be what the index lacks
   * @param undelivered the ends of received strands that the hub lacks, even if it wants none
   */
  public record Lacks(
      PeerId origin, List<Lack> lacks, Duration indexAge, boolean hasDamage, List<End> undelivered)
      implements Result {
    public Lacks {
      lacks = List.copyOf(lacks);
      undelivered = List.copyOf(undelivered);
    }
  }

  /**
   * How far back a hub knows what it has had. It could not tell an older envelope that it lacks
   * from one that it has delivered and forgotten.
   *
   * @param sentAt the hub's clock
   */
  public record AgeLimit(Duration maxAge, Instant sentAt) {

    /** The oldest wanted date. If the two clocks differ, the earlier one excludes less. */
    public Instant oldestAt(Instant now) {
      return (now.isBefore(sentAt) ? now : sentAt).minus(maxAge);
    }

    /** How far a clock is behind the hub's, in milliseconds. */
    public long lagOf(Instant now) {
      return Math.max(0, Duration.between(now, sentAt).toMillis());
    }
  }

  /**
   * Asks for an {@link Offer} after a position of the leaf's index, which is 0 at first.
   *
   * @param limit a hub of version 0.5.0 that has forgotten nothing sends none
   */
  public record AskOffer(Optional<PeerId> origin, Lack lack, long after, Optional<AgeLimit> limit)
      implements Question {}

  /**
   * Envelopes that the hub lacks, oldest first.
   *
   * @param nextAfter the position after which the next offer begins; 0 if there is none
   */
  public record Offer(List<Announcement> envelopes, long nextAfter) implements Answer {
    public Offer {
      envelopes = List.copyOf(envelopes);
    }
  }
}
