package dev.sorcha.peer.net.peerport.codec;

/** Checks a number in a peer's message. Each refusal names the field, the value and the range. */
public final class FieldRange {

  private FieldRange() {}

  public static void atMost(String field, long value, long max) throws MalformedMessageException {
    if (value > max) {
      throw new MalformedMessageException(field + ": " + value + " (expected: <= " + max + ")");
    }
  }

  static void within(String field, long value, long min, long max)
      throws MalformedMessageException {
    if (value < min || value > max) {
      throw new MalformedMessageException(
          field + ": " + value + " (expected: " + min + ".." + max + ")");
    }
  }
}
