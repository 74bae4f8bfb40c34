package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An event of the event log.
 *
 * @param sequence increasing number, with gaps
 * @param at Unix milliseconds
 * @param kind connected, disconnected, transaction, discovery, error, state, health or action
 * @param severity info, warning or critical
 * @param fields fields in their order; values may be untrusted text
 * @param text the event as a sentence for people, or empty; untrusted text that may be reworded
 */
public record LoggedEvent(
    long sequence,
    long at,
    String code,
    String kind,
    String severity,
    Map<String, String> fields,
    String text) {

  public LoggedEvent {
    fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
  }

  /** Returns this event with its sentence and its peer's present name. Neither is stored. */
  public LoggedEvent named(PeerNames names) {
    return new LoggedEvent(
        sequence,
        at,
        code,
        kind,
        severity,
        withName(fields, names),
        EventSentences.of(code, fields, names));
  }

  /**
   * Adds the name of the peer in the field {@code peer} or {@code target}, if it has one: as {@code
   * peerName} if it is certified, and otherwise as {@code claimedName}.
   */
  public static Map<String, String> withName(Map<String, String> fields, PeerNames names) {
    Optional<PeerName> name =
        PeerId.named(fields.getOrDefault("peer", fields.getOrDefault("target", "")))
            .flatMap(names::get);
    if (name.isEmpty()) {
      return fields;
    }
    Map<String, String> named = new LinkedHashMap<>(fields);
    named.put(name.get().certified() ? "peerName" : "claimedName", name.get().text());
    return named;
  }
}
