package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Supplier;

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

  private Optional<GzipSections> lastResult = Optional.empty();

  /**
   * Returns the sections in which to compress this message, or empty if that is not worth it.
   *
   * @param sections asked only if the message is tested
   */
  @SuppressWarnings("ReferenceEquality") // A copy with the same bytes may be tested again.
  public Optional<GzipSections> decide(ByteString message, Supplier<GzipSections> sections) {
    if (!Gzip.isWorthTrying(message.size())) {
      return Optional.empty();
    }
    if (message != last) {
      last = message;
      lastResult = tryIt(message, sections);
    }
    return lastResult;
  }

  /** Decides for a message that goes to one peer, and keeps no reference to it. */
  Optional<GzipSections> tryIt(ByteString message, Supplier<GzipSections> sections) {
    if (left > 0) {
      left--;
      return Optional.empty();
    }
    GzipSections divided = sections.get();
    boolean worth = Gzip.isWorthIt(message, divided);
    passes = worth ? 0 : Math.min(MAX_PASSED, Math.max(1, 2 * passes));
    left = passes;
    return worth ? Optional.of(divided) : Optional.empty();
  }
}
