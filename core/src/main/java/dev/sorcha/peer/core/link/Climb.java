package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Protocol;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** One dial: the transports that it has tried, and the result of each as text. */
final class Climb {

  /** The name of a transport, for people. */
  static String word(Protocol transport) {
    return switch (transport) {
      case GRPC_STREAM -> "stream";
      case GRPC -> "unary";
      case REST -> "REST";
    };
  }

  final Optional<PeerId> expected;

  /** The current transport of the peer: only better ones are tried. Empty if there is none. */
  final Optional<Protocol> above;

  final Instant begun;
  Protocol transport;
  Instant transportBegun;

  /** The key that answered, on any transport. */
  Optional<PeerId> presented = Optional.empty();

  /**
   * Whether a transport timed out or lost its connection. That need not mean that it is blocked:
   * the peer may have been busy, or restarting behind a proxy.
   */
  boolean mayBeTransient;

  private final List<String> story = new ArrayList<>();

  Climb(Optional<PeerId> expected, Protocol first, Optional<Protocol> above, Instant now) {
    this.expected = expected;
    this.transport = first;
    this.above = above;
    this.begun = now;
    this.transportBegun = now;
  }

  /** The current transport failed. */
  void failed(Failure failure, Instant now) {
    Duration took = Duration.between(transportBegun, now);
    mayBeTransient |=
        failure.kind() == Failure.Kind.TIMED_OUT || failure.kind() == Failure.Kind.UNREACHABLE;
    String detail = failure.detail().isEmpty() ? "" : " (" + failure.detail() + ")";
    String what =
        switch (failure.kind()) {
          case TIMED_OUT -> "timed out after " + seconds(took);
          case UNIMPLEMENTED, REFUSED, BUSY -> "refused: " + failure.kind();
          case UNREACHABLE, NOT_LISTENING, TLS, IDENTITY, EXCLUDED, PROXY, MALFORMED ->
              "failed: " + failure.kind();
        };
    story.add(word(transport) + " " + what + detail);
  }

  void next(Protocol lower, Instant now) {
    transport = lower;
    transportBegun = now;
  }

  /** Whether a transport has failed. */
  boolean hasFailed() {
    return !story.isEmpty();
  }

  /** Whether more than one transport has failed. */
  boolean hasFailedTwice() {
    return story.size() > 1;
  }

  /** The result of every failed transport. */
  String story() {
    return String.join("; ", story);
  }

  static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1_000.0);
  }
}
