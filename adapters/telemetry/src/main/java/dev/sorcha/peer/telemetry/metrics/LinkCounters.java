package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.LinkId;
import io.micrometer.core.instrument.Counter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Counts ended links by reason and side. */
final class LinkCounters {

  /** Most links being closed at a time; a node never has so many. */
  private static final int MAX = 4_096;

  private final Map<String, Counter> disconnects = new LinkedHashMap<>();
  private final Map<LinkId, String> closing = new LinkedHashMap<>();

  LinkCounters(Meters meters) {
    for (CloseReason reason : CloseReason.values()) {
      make(meters, word(reason), "us");
      make(meters, word(reason), "peer");
    }
    make(meters, "lost", "nobody");
  }

  private void make(Meters meters, String reason, String initiator) {
    disconnects.put(
        reason + " " + initiator,
        Counter.builder("peer.disconnects")
            .tag("reason", reason)
            .tag("initiator", initiator)
            .description("Ended links; nobody: lost without a goodbye")
            .register(meters.registry()));
  }

  private static String word(CloseReason reason) {
    return reason.name().toLowerCase(Locale.ROOT);
  }

  /** This node closes a link. */
  void closed(LinkId link, CloseReason reason) {
    remember(link, word(reason) + " us");
  }

  /** The peer said goodbye. */
  void goodbye(LinkId link, CloseReason reason) {
    remember(link, word(reason) + " peer");
  }

  /** Remembers only the first reason: it is that of the side that closed the link. */
  private void remember(LinkId link, String how) {
    if (closing.size() < MAX) {
      closing.putIfAbsent(link, how);
    }
  }

  /** A link has ended. */
  void down(LinkId link) {
    String how = closing.remove(link);
    Counter counter = disconnects.get(how == null ? "lost nobody" : how);
    if (counter != null) {
      counter.increment();
    }
  }
}
