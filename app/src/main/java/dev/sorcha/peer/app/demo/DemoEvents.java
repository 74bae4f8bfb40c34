package dev.sorcha.peer.app.demo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Faults and repairs of the network, by keys or options. */
final class DemoEvents {

  /** Limit of events that wait for the next line of JSON. Older ones are dropped. */
  private static final int MAX_UNSAID = 100;

  private final long beganNanos;
  private final Map<Integer, String> lastOf = new ConcurrentHashMap<>();
  private final List<Event> unsaid = new ArrayList<>();
  private String last = "";
  private volatile long lastNanos;

  /**
   * @param atMillis since the demo's start
   */
  private record Event(long atMillis, DemoKey key, String what) {
    Map<String, Object> toJson() {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("atMs", atMillis);
      json.put("key", String.valueOf(key.key()));
      json.put("what", what);
      return json;
    }
  }

  DemoEvents(long beganNanos) {
    this.beganNanos = beganNanos;
    this.lastNanos = beganNanos;
  }

  /** Records an event of the network. */
  synchronized void happened(DemoKey key, String what) {
    lastNanos = System.nanoTime();
    last = what;
    if (unsaid.size() == MAX_UNSAID) {
      unsaid.removeFirst();
    }
    unsaid.add(new Event((lastNanos - beganNanos) / 1_000_000, key, what));
  }

  /** Records an event of one node, for its row in the table. */
  void of(int node, String what) {
    lastOf.put(node, what);
  }

  /** The last event of a node; empty if there is none. */
  String lastOf(int node) {
    return lastOf.getOrDefault(node, "");
  }

  synchronized String last() {
    return last;
  }

  /** Time of the last event, or of the demo's start. */
  long lastNanos() {
    return lastNanos;
  }

  /** Removes and returns the events that no line of JSON contains. */
  synchronized List<Map<String, Object>> takeUnsaid() {
    List<Map<String, Object>> taken = unsaid.stream().map(Event::toJson).toList();
    unsaid.clear();
    return taken;
  }
}
