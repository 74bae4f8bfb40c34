package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscribe;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscription;
import com.hivemq.client.mqtt.mqtt5.message.unsubscribe.Mqtt5Unsubscribe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Gatherers;

/**
 * Has a broker send what it retains for some keys, by subscribing to their topics for a moment. An
 * acknowledgement does not prove that it has stored a message, and neither does a live copy.
 */
final class MqttReadBack {

  /** The limit of AWS IoT. */
  private static final int FILTERS_PER_REQUEST = 8;

  /**
   * MQTT does not say that a topic has no retained message, so silence has to. An answer that takes
   * longer costs only a repeat. The wait also slows the mirror down while a broker drops messages.
   */
  private static final long ANSWER_MILLIS = 500;

  private static final long TIMEOUT_SECONDS = 60;

  private final Mqtt5AsyncClient client;
  private final String prefix;
  private final RetainedKeys keys;

  /**
   * @param client passes the retained messages that it receives to the keys
   */
  MqttReadBack(Mqtt5AsyncClient client, String prefix, RetainedKeys keys) {
    this.client = client;
    this.prefix = prefix;
    this.keys = keys;
  }

  /** Checks the next keys that are in doubt. Returns false if there are none. */
  boolean checkNext() throws IOException, InterruptedException {
    List<List<String>> groups =
        keys.beginCheck().stream().gather(Gatherers.windowFixed(FILTERS_PER_REQUEST)).toList();
    if (groups.isEmpty()) {
      return false;
    }
    var requests = groups.stream().map(this::subscribe).toList();
    List<String> read = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      if (isGranted(requests.get(i))) {
        read.addAll(groups.get(i));
      }
    }
    if (!read.isEmpty()) {
      keys.awaitAnswers(ANSWER_MILLIS);
    }
    // On a slow line, these responses come behind the answers that are still on their way.
    for (CompletableFuture<?> each : groups.stream().map(this::unsubscribe).toList()) {
      var _ = isGranted(each);
    }
    keys.endCheck(read);
    return true;
  }

  private CompletableFuture<?> subscribe(List<String> group) {
    return client.subscribe(
        Mqtt5Subscribe.builder()
            .addSubscriptions(
                group.stream()
                    .map(key ->
                        Mqtt5Subscription.builder()
                            .topicFilter(prefix + key)
                            .qos(MqttQos.AT_MOST_ONCE)
                            .build()))
            .build());
  }

  private CompletableFuture<?> unsubscribe(List<String> group) {
    return client.unsubscribe(
        Mqtt5Unsubscribe.builder()
            .addTopicFilters(group.stream().map(key -> MqttTopicFilter.of(prefix + key)))
            .build());
  }

  private boolean isGranted(CompletableFuture<?> request) throws IOException, InterruptedException {
    try {
      request.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException failed) {
      if (!client.getState().isConnected()) {
        throw new IOException("cannot read back: " + MqttBroker.reason(failed));
      }
      return false;
    } catch (TimeoutException silent) {
      throw new IOException("the broker answered no request within " + TIMEOUT_SECONDS + " s");
    }
  }
}
