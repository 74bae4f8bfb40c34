package dev.sorcha.peer.topics.order;

/** Consecutive messages of one origin and topic, including both ends. */
public record NumberRange(long epoch, long first, long last) {
  /** Returns {@code 7}, or {@code 7-9}. */
  public String numbers() {
    return first == last ? Long.toString(first) : first + "-" + last;
  }
}
