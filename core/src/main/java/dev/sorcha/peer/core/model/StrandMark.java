package dev.sorcha.peer.core.model;

/**
 * An epoch of one origin's messages in one topic, about which a node asks its neighbours. The core
 * reads only {@code needed}.
 *
 * @param clockSetbacks how often the origin's clock had gone back before {@code time}
 * @param time a signed time that places the epoch among the others of its strand
 * @param needed the lowest answer that is of use to the node that asks
 */
public record StrandMark(
    PeerId origin, String topic, long epoch, int clockSetbacks, long time, long needed) {

  public static final int MAX_PER_QUESTION = 512;

  public static final int MAX_TOPIC_BYTES = 128;

  /** An upper bound for the size on the wire. */
  public int sizeBytes() {
    return 78 + topic.length();
  }
}
