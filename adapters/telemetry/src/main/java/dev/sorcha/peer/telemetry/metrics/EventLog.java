package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Writes events as log lines: the message is the event's stable name, followed by key-value pairs.
 * Events of single transactions are DEBUG; those of a peer or the node are INFO or above.
 *
 * <p>Text from peers is escaped, so that an event is always one line (threat L3). TRACE logs every
 * input and effect of the core.
 */
public final class EventLog {

  /** The manual shows this name, and operators filter their logs by it. */
  private static final Logger log =
      LoggerFactory.getLogger("dev.sorcha.peer.node.metrics.EventLog");

  /** Longest text of a field; longer ones only serve to fill the disk. */
  private static final int MAX_TEXT = 300;

  /** Longest input or effect at TRACE; longer ones are lists of IDs or peers. */
  private static final int MAX_TRACE = 4_000;

  private volatile Supplier<PeerNames> names = () -> PeerNames.NONE;

  /** Adds the names of peers to later lines. The supplier must not block. */
  public void useNames(Supplier<PeerNames> names) {
    this.names = names;
  }

  /** Observes a step of the core, on the loop's thread. */
  public void stepped(Input input, List<Effect> effects) {
    if (log.isTraceEnabled()) {
      log.trace("in  {}", escaped(input.toString(), MAX_TRACE));
      effects.forEach(effect -> log.trace("out {}", escaped(effect.toString(), MAX_TRACE)));
    }
  }

  /** Writes an event. */
  public void publish(NodeEvent event) {
    // Avoids formatting a thousand lines a second that no appender writes.
    if (!isOfOneTransaction(event) || log.isDebugEnabled()) {
      write(EventLines.of(event));
    }
  }

  private static boolean isOfOneTransaction(NodeEvent event) {
    return event instanceof NodeEvent.Accepted
        || event instanceof NodeEvent.Learned
        || event instanceof NodeEvent.DuplicateBody
        || event instanceof NodeEvent.PullExhausted
        || event instanceof NodeEvent.AnnouncementIgnored
        || event instanceof NodeEvent.InCustody;
  }

  /** Writes a line. */
  public void write(EventLine line) {
    LoggingEventBuilder out = log.atLevel(line.level());
    for (Map.Entry<String, String> field :
        LoggedEvent.withName(line.fields(), names.get()).entrySet()) {
      out = out.addKeyValue(field.getKey(), escaped(field.getValue(), MAX_TEXT));
    }
    out.log(line.code());
  }

  /**
   * Truncates a text and escapes its control characters, line separators, quotes and backslashes.
   */
  static String escaped(String text, int max) {
    StringBuilder out = new StringBuilder(Math.min(text.length(), max) + 16);
    for (int i = 0; i < text.length() && i < max; i++) {
      char c = text.charAt(i);
      switch (Character.getType(c)) {
        case Character.CONTROL,
            Character.FORMAT,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR,
            Character.SURROGATE,
            Character.UNASSIGNED ->
            out.append(String.format("\\u%04x", (int) c));
        default -> {
          if (c == '"' || c == '\\') {
            out.append('\\');
          }
          out.append(c);
        }
      }
    }
    return text.length() > max ? out.append("...").toString() : out.toString();
  }
}
