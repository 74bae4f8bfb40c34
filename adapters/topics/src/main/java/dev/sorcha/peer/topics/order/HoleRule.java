package dev.sorcha.peer.topics.order;

import java.time.Duration;
import java.util.Set;

/**
 * Decides whether the first hole of a strand is given up. An origin's numbers have no holes, so a
 * message is on its way unless somebody knows better. The caller has indexed what the log has.
 */
public final class HoleRule {

  /** The wait where nobody can be asked. Only time counts in which messages could have arrived. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The same for the beginning of a strand that predates this node. */
  public static final Duration PREDATING_TIMEOUT = Duration.ofSeconds(5);

  /** What is known about the hole, and about the envelope that waits behind it. */
  public enum Fact {
    /** A neighbour has said that it delivered the strand beyond the hole. */
    PASSED_BY_NEIGHBOUR,
    /** The linked logs were read after the question, and what they had is indexed. */
    LOGS_READ,
    /** The strand is this node's own, or its origin was removed. */
    NO_ORIGIN,
    /** The hole predates this node, which has yet to fetch the history of an archive. */
    AWAITS_ARCHIVE,
    /** An import has ended since the envelope was stored, and the node has had no link since. */
    IMPORTED_OFFLINE,
    /** Pruning is about to reach a waiting envelope, and there is no room for a copy. */
    NO_ROOM,
    RELEASED_BY_OPERATOR,
    MAX_WAIT_OVER,
    /** It is the oldest stored envelope of a strand whose past was lost with an earlier index. */
    OLDEST_AFTER_REBUILD,
    /**
     * This node has published it, and a rebuild has read the whole log without filling the hole.
     */
    LOCAL_AFTER_REBUILD,
    /**
     * A subscriber's bookmark shows that a lost index had delivered it at this point of the log.
     */
    DELIVERED_BY_LOST_INDEX,
    /** Nobody could be asked for the whole timeout, and the node is up to date. */
    NOBODY_TO_ASK
  }

  /** Whether the wait goes on, or why it ends. */
  public enum Verdict {
    WAIT,
    SETTLED,
    NO_ORIGIN_TO_ASK,
    FILES,
    NO_ROOM,
    RELEASED,
    REBUILT,
    TIMED_OUT
  }

  private HoleRule() {}

  public static Verdict decide(Set<Fact> facts) {
    if (facts.contains(Fact.RELEASED_BY_OPERATOR) || facts.contains(Fact.MAX_WAIT_OVER)) {
      return Verdict.RELEASED;
    }
    if (facts.contains(Fact.NO_ROOM)) {
      return Verdict.NO_ROOM;
    }
    if (facts.contains(Fact.OLDEST_AFTER_REBUILD)) {
      return Verdict.REBUILT;
    }
    if (facts.contains(Fact.DELIVERED_BY_LOST_INDEX)) {
      return Verdict.SETTLED;
    }
    if (facts.contains(Fact.LOCAL_AFTER_REBUILD)) {
      return Verdict.NO_ORIGIN_TO_ASK;
    }
    if (facts.contains(Fact.IMPORTED_OFFLINE)) {
      return Verdict.FILES;
    }
    if (facts.contains(Fact.AWAITS_ARCHIVE)) {
      return Verdict.WAIT;
    }
    if (facts.contains(Fact.LOGS_READ) && facts.contains(Fact.PASSED_BY_NEIGHBOUR)) {
      return Verdict.SETTLED;
    }
    if (facts.contains(Fact.LOGS_READ) && facts.contains(Fact.NO_ORIGIN)) {
      return Verdict.NO_ORIGIN_TO_ASK;
    }
    return facts.contains(Fact.NOBODY_TO_ASK) ? Verdict.TIMED_OUT : Verdict.WAIT;
  }
}
