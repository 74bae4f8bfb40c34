package dev.sorcha.peer.sinks;

import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** What a {@link StrictBroker} grants. Without changes, that is all that MQTT 5 allows. */
final class BrokerLimits {

  /** The session expiry that means never. */
  static final long FOREVER = 0xffff_ffffL;

  int window = 65_535;
  int receiveMaximum = 65_535;
  long sessionSeconds = FOREVER;
  int topicLevels = 65_536;
  int packetBytes = 256 << 20;
  boolean announcesPacketBytes = true;
  int queue = 1_000_000;
  int grantedQos = 1;
  volatile int maximumQos = 1;
  long expirySeconds;
  boolean hasSubscriptionIds = true;
  boolean hasRetain = true;
  boolean explainsRefusals = true;
  Predicate<String> isDenied = _ -> false;
  Predicate<String> isKnownClient = _ -> true;
  Predicate<String> isStored = _ -> true;
  ToIntFunction<String> answer = _ -> 0;
  UnaryOperator<String> renaming = UnaryOperator.identity();

  /** Sends a client at most so many unacknowledged messages, without telling it. */
  BrokerLimits window(int messages) {
    window = messages;
    return this;
  }

  /** Announces that a client may send at most so many unacknowledged messages. */
  BrokerLimits receiveMaximum(int messages) {
    receiveMaximum = messages;
    return this;
  }

  /** Shortens longer sessions, and announces that. With 0, they end with their connections. */
  BrokerLimits sessionSeconds(long seconds) {
    sessionSeconds = seconds;
    return this;
  }

  /** Answers a topic with more levels with DISCONNECT 0x90. */
  BrokerLimits topicLevels(int levels) {
    topicLevels = levels;
    return this;
  }

  /** Answers a larger packet with DISCONNECT 0x95. It is a violation if the limit is announced. */
  BrokerLimits packetBytes(int bytes, boolean isAnnounced) {
    packetBytes = bytes;
    announcesPacketBytes = isAnnounced;
    return this;
  }

  /** Answers a message in such a topic with DISCONNECT 0x87. */
  BrokerLimits denying(Predicate<String> topics) {
    isDenied = topics;
    return this;
  }

  /** Gives the PUBACK for each topic a reason code, and takes the message only with 0. */
  BrokerLimits answering(ToIntFunction<String> reasons) {
    answer = reasons;
    return this;
  }

  /** Acknowledges and delivers the other retained messages without storing them, as EMQX may. */
  BrokerLimits storing(Predicate<String> topics) {
    isStored = topics;
    return this;
  }

  /** Answers any other client ID with CONNACK 0x85. */
  BrokerLimits admitting(Predicate<String> clientIds) {
    isKnownClient = clientIds;
    return this;
  }

  /** Announces a Maximum QoS of 0. */
  BrokerLimits onlyQos0() {
    maximumQos = 0;
    return grantedQos(0);
  }

  /** Refuses by closing the connection without a DISCONNECT, as RabbitMQ does. */
  BrokerLimits silently() {
    explainsRefusals = false;
    return this;
  }

  /** Drops the oldest message of a session when more than so many wait to be sent. */
  BrokerLimits queue(int messages) {
    queue = messages;
    return this;
  }

  /** Grants subscriptions at most this QoS. */
  BrokerLimits grantedQos(int qos) {
    grantedQos = qos;
    return this;
  }

  /** Gives every message an expiry interval, and half of it when it sends a packet again. */
  BrokerLimits expirySeconds(long seconds) {
    expirySeconds = seconds;
    return this;
  }

  /** Announces that subscriptions cannot have identifiers. */
  BrokerLimits withoutSubscriptionIds() {
    hasSubscriptionIds = false;
    return this;
  }

  /** Announces that messages cannot have the retain flag. */
  BrokerLimits withoutRetain() {
    hasRetain = false;
    return this;
  }

  /** Turns the dots of topics and filters into slashes, as RabbitMQ does. */
  BrokerLimits dotsToSlashes() {
    renaming = name -> name.replace('.', '/');
    return this;
  }
}
