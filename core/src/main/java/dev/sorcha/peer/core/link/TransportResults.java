package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.Durations;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Results of the transports to one peer. */
final class TransportResults {

  /** The last working transport; empty if none has worked. */
  Optional<Transport> kept = Optional.empty();

  /** Time of the next try of better transports. */
  Instant climbAt = Instant.MAX;

  /** The failures that may be transient since the node fell back to this transport. */
  int earlyRetries;

  /** Consecutive short-lived links that this node dialled. */
  int shortLives;

  /** How often short-lived streams have caused a fallback since the last stream that lasted. */
  int shortFallbacks;

  /** Whether the peer has sent a hello, so that it speaks more than the original services. */
  boolean sendsHellos;

  /** Whether the peer itself has declined the last request for a stream. */
  boolean refusesStreams;

  final Breaker breaker;

  private final Map<Transport, Quality> qualities = new EnumMap<>(Transport.class);

  /** The original services' connection quality. */
  private static final class Quality {
    long tried;
    long worked;
    Optional<Duration> latency = Optional.empty();
  }

  TransportResults(LadderConfig config) {
    this.breaker = new Breaker(config);
  }

  void tried(Transport transport, boolean worked) {
    Quality quality = quality(transport);
    quality.tried++;
    quality.worked += worked ? 1 : 0;
  }

  /** Updates the smoothed round trip, in which the newest value has a weight of 1/8 (RFC 6298). */
  void took(Transport transport, Duration time) {
    Quality quality = quality(transport);
    quality.latency =
        Optional.of(
            quality
                .latency
                .map(old -> Durations.part(Durations.times(old, 7).plus(time), 8))
                .orElse(time));
  }

  private Quality quality(Transport transport) {
    return qualities.computeIfAbsent(transport, unseen -> new Quality());
  }

  List<NodeStatus.TransportTries> view() {
    List<NodeStatus.TransportTries> transports = new ArrayList<>();
    qualities.forEach((transport, quality) ->
        transports.add(
            new NodeStatus.TransportTries(
                transport, quality.tried, quality.worked, quality.latency)));
    return transports;
  }
}
