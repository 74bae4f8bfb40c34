package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5Disconnect;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import dev.sorcha.peer.sinks.packets.MqttChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds out whether a broker ignores client IDs, as one does that derives them from the login. All
 * connections of a bridge would then share one session: a publisher would delete a route's queue,
 * and a route would skip the messages of another.
 *
 * <p>It connects with two IDs that were never used, for which a broker must not report a session
 * (MQTT 5, section 3.2.2.1.1). It acknowledges no message, and deletes only sessions that it began.
 */
final class MqttIdTrial {

  private static final Mqtt5Disconnect DELETE_SESSION =
      Mqtt5Disconnect.builder().sessionExpiryInterval(0).build();

  private MqttIdTrial() {}

  /**
   * @param prefix the beginning of the IDs
   * @throws ConfigException if the broker ignores them
   */
  static void run(MqttBroker broker, String prefix)
      throws IOException, InterruptedException, ConfigException {
    List<Mqtt5AsyncClient> begun = new ArrayList<>();
    try {
      while (begun.size() < 2) {
        Mqtt5AsyncClient client = client(broker, prefix);
        if (broker.connectAtOnce(client, MqttSession.request()).isSessionPresent()) {
          MqttBroker.awaitEnd(client.disconnect());
          throw sharedSession(broker);
        }
        begun.add(client);
      }
    } catch (MqttBroker.ConnectFailure failure) {
      // A broker that refuses has looked at the ID, or will refuse the login again.
      if (!failure.isRefusal()) {
        throw failure;
      }
    } finally {
      begun.forEach(each -> MqttBroker.awaitEnd(each.disconnect(DELETE_SESSION)));
    }
  }

  /** The channel keeps messages from the library, which would acknowledge them. */
  private static Mqtt5AsyncClient client(MqttBroker broker, String prefix) {
    return broker
        .client(prefix + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()))
        .addConnectedListener(context -> {
          var _ = new MqttChannel(context, List.of(), _ -> {}, () -> true);
        })
        .buildAsync();
  }

  private static ConfigException sharedSession(MqttBroker broker) {
    return new ConfigException(
        "mqtt",
        broker
            + " gives all connections of this login one client ID, as Mosquitto does with"
            + " use_username_as_clientid, so they would displace each other and lose messages"
            + " (expected: a separate bridge and login for each route, each table and to-broker)."
            + " A route's queue stays at the broker under the present login, so let that route"
            + " catch up alone before you turn the broker's setting off");
  }
}
