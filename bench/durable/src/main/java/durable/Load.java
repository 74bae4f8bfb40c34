package durable;

/**
 * A way of sending messages, written as {@code HOW:N}, {@code HOW@R} or {@code HOW~R}.
 *
 * @param how the kind of call and of acknowledgement; systems that have only one ignore it
 * @param amount messages in flight, or per second
 */
record Load(String how, Pace pace, int amount) {

  static final int MANY_TOPICS = 200;

  /** Prefixes for plain transactions where the other loads are messages. */
  static final String JAVA = "java-";

  static final String GRPC = "grpc-";

  /** What decides when the next message is sent. */
  enum Pace {
    /** A fixed number of messages is in flight. */
    IN_FLIGHT(':'),
    /** Messages are sent at a fixed rate, whether or not the system keeps up. */
    RATE('@'),
    /** Messages are offered at a fixed rate, and dropped while the system pushes back. */
    OFFER('~');

    private final char sign;

    Pace(char sign) {
      this.sign = sign;
    }
  }

  /** The size of a message: 100 bytes with the prefix {@code small-}. */
  int messageBytes() {
    return how.startsWith("small-") ? 100 : Messages.SIZE;
  }

  /** Whether the messages go to {@link #MANY_TOPICS} topics in turn. */
  boolean isSpread() {
    return how.startsWith("spread-");
  }

  static Load parse(String text) {
    for (Pace pace : Pace.values()) {
      int at = text.indexOf(pace.sign);
      if (at > 0) {
        return new Load(text.substring(0, at), pace, Integer.parseInt(text.substring(at + 1)));
      }
    }
    throw new IllegalArgumentException(text + " (expected: HOW:N, HOW@RATE or HOW~RATE)");
  }

  @Override
  public String toString() {
    return how + pace.sign + amount;
  }
}
