package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.model.PeerId;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A completed part of a transaction's route, which {@link SpanWriter} turns into a span. Its texts
 * are IDs, words of this program and names from local applications, never texts of peers.
 */
final class Part {

  static final AttributeKey<String> TRANSACTION = AttributeKey.stringKey("sorcha.transaction.id");
  static final AttributeKey<Long> SIZE = AttributeKey.longKey("sorcha.transaction.size");
  static final AttributeKey<String> PEER = AttributeKey.stringKey("sorcha.peer.id");
  static final AttributeKey<String> VIA = AttributeKey.stringKey("sorcha.via");
  static final AttributeKey<Boolean> ALREADY = AttributeKey.booleanKey("sorcha.already");
  static final AttributeKey<Long> ANNOUNCED = AttributeKey.longKey("sorcha.peers.announced");
  static final AttributeKey<Long> PUSHED = AttributeKey.longKey("sorcha.peers.pushed");
  static final AttributeKey<Long> CUSTODY = AttributeKey.longKey("sorcha.peers.custody");
  static final AttributeKey<String> SUBSCRIBER = AttributeKey.stringKey("sorcha.subscriber");
  static final AttributeKey<Boolean> UNFINISHED = AttributeKey.booleanKey("sorcha.unfinished");

  /** OpenTelemetry's standard attribute for errors. */
  static final AttributeKey<String> ERROR = AttributeKey.stringKey("error.type");

  /** Position of a span in the trace. */
  enum Place {
    /** A root span. */
    ROOT,
    /** The node's main span, as the root. */
    MAIN_ROOT,
    /** The node's main span, below the main span of the peer that sent the bytes. */
    MAIN_BELOW_PEER,
    /** A span below the node's main span. */
    BELOW_MAIN
  }

  /** An event within a part. */
  record Event(String name, Instant at) {}

  private final String name;
  private final SpanKind kind;
  private final Instant from;
  private final Instant to;
  private final AttributesBuilder attributes = Attributes.builder();
  private final List<Event> events = new ArrayList<>();
  private Place place = Place.BELOW_MAIN;
  private Optional<PeerId> sender = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private Optional<SpanContext> link = Optional.empty();

  Part(String name, SpanKind kind, Instant from, Instant to) {
    this.name = name;
    this.kind = kind;
    this.from = from;
    this.to = to;
  }

  Part at(Place place) {
    this.place = place;
    return this;
  }

  /** Marks this part as the node's main span, below that of the peer that sent the bytes. */
  Part mainBelow(PeerId sender) {
    this.place = Place.MAIN_BELOW_PEER;
    this.sender = Optional.of(sender);
    return this;
  }

  <T> Part with(AttributeKey<T> key, T value) {
    attributes.put(key, value);
    return this;
  }

  /**
   * Marks this part as failed.
   *
   * @param why reason, from a small set of words
   */
  Part failed(String why) {
    failure = Optional.of(why);
    attributes.put(ERROR, why);
    return this;
  }

  Part events(List<Event> all) {
    events.addAll(all);
    return this;
  }

  /** Links a span of another trace. */
  Part link(Optional<SpanContext> other) {
    link = other;
    return this;
  }

  String name() {
    return name;
  }

  SpanKind kind() {
    return kind;
  }

  Instant from() {
    return from;
  }

  Instant to() {
    return to;
  }

  Attributes attributes() {
    return attributes.build();
  }

  List<Event> events() {
    return events;
  }

  Place place() {
    return place;
  }

  Optional<PeerId> sender() {
    return sender;
  }

  Optional<String> failure() {
    return failure;
  }

  Optional<SpanContext> link() {
    return link;
  }
}
