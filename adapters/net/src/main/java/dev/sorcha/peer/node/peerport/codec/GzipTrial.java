package dev.sorcha.peer.node.peerport.codec;

import com.google.protobuf.ByteString;

/**
 * Decides which messages of a node to compress. Bodies of one network are alike. After a body that
 * does not shrink, the next is skipped, then the next two, and so on up to {@value #MAX_PASSED}. A
 * body that shrinks resets this.
 *
 * <p>Rationale: testing each body of 1 KiB that did not shrink took a fifth of the processor time
 * of a flush.
 *
 * <p>Used only by the loop's thread.
 */
public final class GzipTrial {

  /** A guess. */
  private static final int MAX_PASSED = 64;

  private int passes;
  private int left;

  /** The last tested message: the same message goes to many peers. */
  private ByteString last = ByteString.EMPTY;

  private boolean lastWasWorthIt;

  /** Whether to compress this message. */
  @SuppressWarnings("ReferenceEquality") // A copy with the same bytes may be tested again.
  public boolean isWorthIt(ByteString message) {
    if (!Gzip.isWorthTrying(message.size())) {
      return false;
    }
    if (message != last) {
      last = message;
      lastWasWorthIt = tryIt(message);
    }
    return lastWasWorthIt;
  }

  /** Decides for a message that goes to one peer, and keeps no reference to it. */
  boolean tryIt(ByteString message) {
    if (left > 0) {
      left--;
      return false;
    }
    boolean worth = Gzip.isWorthIt(message);
    passes = worth ? 0 : Math.min(MAX_PASSED, Math.max(1, 2 * passes));
    left = passes;
    return worth;
  }
}
