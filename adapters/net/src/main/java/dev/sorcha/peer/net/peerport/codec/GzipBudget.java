package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits how many bytes of requested bodies are compressed in a second. Gzip takes about 20 MB a
 * second, so it would hold a fast line back, and that line would then never show its speed.
 *
 * <p>Used only by the loop's thread.
 */
public final class GzipBudget {

  /** Enough to fill a line of 3 Mbit/s with envelopes. */
  static final int LINK_BYTES = 1 << 20;

  /** A fifth of a processor. */
  static final int NODE_BYTES = 4 << 20;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Usage ofNode = new Usage();

  /** The bytes of the present second. */
  private static final class Usage {
    long beganAtNanos;
    long bytes;

    long at(long nowNanos) {
      if (bytes == 0 || nowNanos - beganAtNanos >= SECOND_NANOS) {
        beganAtNanos = nowNanos;
        bytes = 0;
      }
      return bytes;
    }
  }

  /** One link's part of the budget. */
  public final class Share {
    private final Usage ofLink = new Usage();

    /** Leaves get different topics, so one link's bodies say nothing about another's. */
    private final GzipTrial trial = new GzipTrial();

    private Share() {}

    /** Decides as {@link GzipTrial#decide} does, and counts a message that is compressed. */
    public Optional<GzipSections> decide(
        ByteString message, Supplier<GzipSections> sections, long nowNanos) {
      if (ofLink.at(nowNanos) >= LINK_BYTES
          || ofNode.at(nowNanos) >= NODE_BYTES
          || !Gzip.isWorthTrying(message.size())) {
        return Optional.empty();
      }
      Optional<GzipSections> decision = trial.tryIt(message, sections);
      if (decision.isPresent()) {
        ofLink.bytes += message.size();
        ofNode.bytes += message.size();
      }
      return decision;
    }
  }

  public Share newShare() {
    return new Share();
  }
}
