package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.envelope.Payload;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot or a change from an origin that may publish in its topic.
 *
 * @param generation the rank of the signing key among those of the origin
 * @param isRetired whether that key was retired when the message arrived
 * @param time the signed time, in Unix milliseconds
 */
public record TableMessage(
    TableId table,
    PeerId signer,
    int generation,
    boolean isRetired,
    MessageMarks marks,
    long time,
    Map<String, String> headers,
    Payload payload) {

  /** Only nodes write the messages of tables, so no application's header can collide with these. */
  private static final String REPEAT = "sorcha-repeat-millis";

  private static final String DROPPED = "sorcha-dropped";

  /** The headers of the empty snapshot with which an owner drops its table. */
  static final Map<String, String> DROPPING = Map.of(DROPPED, "true");

  /** Returns the headers of a snapshot whose owner repeats it at this interval, or never. */
  static Map<String, String> repeating(Optional<Duration> interval) {
    return interval.map(it -> Map.of(REPEAT, Long.toString(it.toMillis()))).orElse(Map.of());
  }

  /** How often the owner repeats this snapshot; 0 if it does not say. */
  long repeatMillis() {
    String text = headers.getOrDefault(REPEAT, "");
    return text.matches("[0-9]{1,15}") ? Long.parseLong(text) : 0;
  }

  boolean dropsTable() {
    return isSnapshot() && headers.containsKey(DROPPED);
  }

  boolean isSnapshot() {
    return marks.tableBase() == 0;
  }

  long version() {
    return marks.tableVersion();
  }
}
