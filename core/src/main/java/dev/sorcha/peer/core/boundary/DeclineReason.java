package dev.sorcha.peer.core.boundary;

import java.util.Arrays;

/** The reason why a peer refuses an announced transaction. Its number is on the wire. */
public enum DeclineReason {
  /** No known reason: from a legacy peer or a newer version. */
  OTHER(0, "without a reason"),
  /** The body exceeds the peer's size limit. */
  TOO_LARGE(1, "larger than it carries"),
  /** The sender is read-only, by its certificate or its own word. */
  READ_ONLY(2, "this node is read-only"),

  /** The sender is a leaf without the right to publish in the envelope's topic. */
  TOPIC_NOT_GRANTED(3, "the leaf may not publish in this topic"),

  /** The sender is a leaf, and the transaction is not an envelope that it has signed. */
  NOT_OWN_ENVELOPE(4, "a leaf may send only its own messages"),
  /** The peer's validator has rejected the transaction. Version 0.5.0 has taken the number 5. */
  INVALID(6, "invalid");

  /** The most characters of a validator's reason. */
  public static final int MAX_DETAIL = 200;

  private final int number;
  private final String words;

  DeclineReason(int number, String words) {
    this.number = number;
    this.words = words;
  }

  /** The number on the wire. */
  public int number() {
    return number;
  }

  /** Text for people, after "refused: ". */
  public String words() {
    return words;
  }

  /** The same with the peer's own text, if there is one. */
  public String words(String detail) {
    return detail.isEmpty() ? words : words + " (" + detail + ")";
  }

  /** The reason with this number. An unknown one is from a newer version. */
  public static DeclineReason ofNumber(int number) {
    return Arrays.stream(values()).filter(one -> one.number == number).findFirst().orElse(OTHER);
  }
}
