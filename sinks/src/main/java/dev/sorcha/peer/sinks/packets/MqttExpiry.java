package dev.sorcha.peer.sinks.packets;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts between a deadline and the Message Expiry Interval of MQTT 5, in whole seconds. */
public final class MqttExpiry {

  /** The interval has four bytes. */
  private static final long MAX_SECONDS = 0xffff_ffffL;

  /** The library refuses an earlier deadline, which a clock that was never set would give. */
  private static final Instant EARLIEST = Instant.ofEpochMilli(100_000_000_000L);

  private MqttExpiry() {}

  /** Rounds down, so that the broker's deadline is not the later one; empty without a deadline. */
  public static OptionalLong secondsLeft(Message message) {
    if (message.expiresAt().isEmpty()) {
      return OptionalLong.empty();
    }
    long seconds = Duration.between(Instant.now(), message.expiresAt().get()).toSeconds();
    return OptionalLong.of(message.isExpired() ? 0 : Math.clamp(seconds, 0, MAX_SECONDS));
  }

  /** Returns the deadline of a packet that arrives now. */
  static Optional<Instant> deadlineOf(Mqtt5Publish packet) {
    OptionalLong seconds = packet.getMessageExpiryInterval();
    return seconds.isPresent()
        ? Optional.of(
            Collections.max(List.of(EARLIEST, Instant.now().plusSeconds(seconds.getAsLong()))))
        : Optional.empty();
  }

  /** Whether no whole second is left. Mosquitto would take an interval of 0 for none. */
  public static boolean isOver(Delivery delivery) {
    return secondsLeft(delivery.message().orElseThrow()).orElse(1) == 0;
  }
}
