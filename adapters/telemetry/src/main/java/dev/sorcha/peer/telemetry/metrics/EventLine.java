package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.event.Level;

/**
 * An event, as written to the log and the event log on disk.
 *
 * @param code stable name
 * @param fields fields in their order; values may be untrusted text
 */
public record EventLine(String code, Kind kind, Level level, Map<String, String> fields) {

  public EventLine {
    fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
  }

  /** Adds a field. Times are cut to seconds. */
  EventLine with(String name, Object value) {
    Map<String, String> more = new LinkedHashMap<>(fields);
    more.put(
        name,
        value instanceof Instant at
            ? NodeClock.shown(at).truncatedTo(ChronoUnit.SECONDS).toString()
            : value.toString());
    return new EventLine(code, kind, level, more);
  }

  EventLine peer(PeerId peer) {
    return with("peer", peer);
  }

  EventLine tx(TxId id) {
    return with("tx", id);
  }

  EventLine reason(String reason) {
    return with("reason", reason);
  }

  /**
   * Subject of an event: five kinds of the original services' event log, and three further ones.
   */
  public enum Kind {
    /** A peer became reachable or changed its transport. */
    CONNECTED,
    /** A peer became unreachable. */
    DISCONNECTED,
    /** Progress of a transaction. */
    TRANSACTION,
    /** Peers were found, verified or removed. */
    DISCOVERY,
    /** An operation failed. */
    ERROR,
    /** The state of the node, its network or a peer changed. */
    STATE,
    /** A finding was raised or cleared. */
    HEALTH,
    /** A client changed something through the API. */
    ACTION
  }
}
