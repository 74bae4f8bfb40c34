package dev.sorcha.peer.core.trace;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits of traces across peers.
 *
 * @param shares whether peers may learn when and from which peer a transaction arrived; default no,
 *     since that reveals links
 * @param maxKept arrivals remembered for that, and reasons of rejections, oldest forgotten first;
 *     default 5,000, as many as the node's own traces
 * @param maxAnswers answers to one peer per second; further questions are ignored; default 200, a
 *     guess. A node asks half as often, so that its peers ignore none of its questions
 * @param maxOpen questions of operators at the same time; default 8, a guess
 * @param maxAsked peers asked per question; default 400, more than a hub has links
 * @param patience time for peers to answer; default 2 s, a guess
 */
@RecordBuilder
public record TraceConfig(
    boolean shares, int maxKept, int maxAnswers, int maxOpen, int maxAsked, Duration patience)
    implements TraceConfigBuilder.With {

  /** The defaults. */
  public static final TraceConfig DEFAULT =
      new TraceConfig(false, 5_000, 200, 8, 400, Duration.ofSeconds(2));

  public TraceConfig {
    Check.atLeast("maxKept", maxKept, 1);
    Check.atLeast("maxAnswers", maxAnswers, 1);
    Check.atLeast("maxOpen", maxOpen, 1);
    Check.atLeast("maxAsked", maxAsked, 1);
    Check.positive("patience", patience);
  }
}
