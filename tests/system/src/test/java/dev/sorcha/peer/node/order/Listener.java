package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An application that follows all topics of a site. It expects the texts 1, 2, 3 and so on in each
 * topic, without a gap.
 */
final class Listener implements AutoCloseable {
  private final String name;
  private final InputStream events;
  private final Map<String, Integer> countsByTopic = new HashMap<>();
  private final List<String> faults = new ArrayList<>();
  private int count;
  private long lastArrivalNanos;

  Listener(Site site) throws Exception {
    this.name = site.name;
    this.events = site.stream("/messages/stream?topics=*&after=0&gaps=true");
    Thread.startVirtualThread(this::follow);
  }

  synchronized int count() {
    return count;
  }

  synchronized long lastArrivalNanos() {
    return lastArrivalNanos;
  }

  /** Every event other than the next message of a topic. */
  synchronized List<String> faults() {
    return List.copyOf(faults);
  }

  private void follow() {
    try (var lines = new BufferedReader(new InputStreamReader(events, UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("data:")) {
          onEvent(JsonMapper.shared().readTree(line.substring("data:".length())));
        }
      }
      onFault("the stream ended");
    } catch (IOException broken) {
      onFault(broken.toString());
    }
  }

  private synchronized void onEvent(JsonNode event) {
    if (!event.has("topic")) {
      onFault(event.toString());
      return;
    }
    lastArrivalNanos = System.nanoTime();
    count++;
    int expected = countsByTopic.merge(event.required("topic").asString(), 1, Integer::sum);
    if (!event.required("text").asString().strip().equals(Integer.toString(expected))
        || !event.required("order").asString().equals("next")
        || event.hasNonNull("gap")
        || !event.path("missing").isEmpty()) {
      onFault(event.toString());
    }
  }

  private synchronized void onFault(String fault) {
    faults.add(name + ": " + fault);
  }

  @Override
  public void close() throws IOException {
    events.close();
  }
}
