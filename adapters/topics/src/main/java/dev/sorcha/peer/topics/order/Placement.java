package dev.sorcha.peer.topics.order;

import java.util.List;
import java.util.Locale;

/**
 * Where an envelope stands among those of its origin and topic.
 *
 * @param missing the messages before it that this node has stopped waiting for
 * @param beganEarlier whether it is this node's first of a strand that has older messages
 * @param timeline the sequence in the log at which its timeline of the strand began; 0 if that is
 *     unknown or it is out of order. Along a timeline, each envelope follows all earlier ones
 */
public record Placement(Kind kind, List<NumberRange> missing, boolean beganEarlier, long timeline) {

  /** The name is stored in the index. */
  public enum Kind {
    /** It follows everything that was delivered before. */
    NEXT,
    /** Newer messages were delivered before it. */
    LATE,
    /** Its numbers were delivered before: it is a replay, or comes from a cloned machine. */
    REUSED;

    /** The name in the APIs. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static final Placement LATE = new Placement(Kind.LATE, List.of());
  static final Placement REUSED = new Placement(Kind.REUSED, List.of());

  public Placement {
    missing = List.copyOf(missing);
  }

  public Placement(Kind kind, List<NumberRange> missing) {
    this(kind, missing, false, 0);
  }

  /** The same place for this node's first envelope of a strand that has older messages. */
  public Placement asBegunEarlier() {
    return new Placement(Kind.NEXT, List.of(), true, timeline);
  }
}
