package dev.sorcha.peer.support;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The peers that nodes of this process, or of a {@link NodeProcess}, have blamed, limited or
 * banned. {@code logback-test.xml} has it read every event, and {@link HonestPeers} looks at the
 * result after each test class.
 */
public final class Blamed extends AppenderBase<ILoggingEvent> {

  private static final String LIMITED = "limit-reached";
  private static final Set<String> EVENTS = Set.of("peer-offended", LIMITED, "peer-banned");
  private static final Pattern LINE =
      Pattern.compile(" EventLog (\\S+) .*?\\b(?:peer|id)=\"?([0-9a-f]{64})");

  /** Each blamed peer, with its first offence or ban, or else with the limit event. */
  private static final Map<String, String> PEERS = new ConcurrentHashMap<>();

  /** The IDs of all started nodes. */
  private static final Set<String> NODES = ConcurrentHashMap.newKeySet();

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getKeyValuePairs() != null) {
      event.getKeyValuePairs().stream()
          .filter(pair -> pair.key.equals("peer") || pair.key.equals("id"))
          .forEach(pair -> note(event.getMessage(), String.valueOf(pair.value)));
    }
  }

  /** Reads a log line of another process. */
  public static void read(String line) {
    Matcher event = LINE.matcher(line);
    if (event.find()) {
      note(event.group(1), event.group(2));
    }
  }

  private static void note(String event, String id) {
    if (event.equals("node-started")) {
      NODES.add(id);
    } else if (EVENTS.contains(event)) {
      PEERS.merge(id, event, (first, next) -> first.equals(LIMITED) ? next : first);
    }
  }

  public static boolean contains(PeerId peer) {
    return PEERS.containsKey(peer.hex());
  }

  /** Forgets what was said of this node, whose peers lack a defence or have too low limits. */
  public static void forgive(PeerId node) {
    PEERS.remove(node.hex());
  }

  /** Forgets that this node has met a limit. An offence or a ban still fails the test class. */
  public static void allowLimit(PeerId node) {
    PEERS.remove(node.hex(), LIMITED);
  }

  /** Removes and returns the started nodes that were blamed, each with its event. */
  public static List<String> takeNodes() {
    Set<String> blamed = new TreeSet<>(PEERS.keySet());
    blamed.retainAll(NODES);
    return blamed.stream().map(id -> PEERS.remove(id) + " " + id).toList();
  }
}
