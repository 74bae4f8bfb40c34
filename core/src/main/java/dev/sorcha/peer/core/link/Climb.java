package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** One dial: the attempts that it has made and may still make, and the result of each as text. */
final class Climb {

  final Optional<PeerId> expected;

  /** How the peer is reached meanwhile, if this dial only looks for something better. */
  final Optional<DialStep> above;

  DialStep attempt;
  Instant attemptBegun;
  private final ArrayDeque<DialStep> remaining;

  /** The key that answered, on any transport. */
  Optional<PeerId> presented = Optional.empty();

  /**
   * Whether a transport timed out or lost its connection. That need not mean that it is blocked:
   * the peer may have been busy, or restarting behind a proxy.
   */
  boolean mayBeTransient;

  private final List<String> story = new ArrayList<>();

  /**
   * @param attempts at least one
   */
  Climb(Optional<PeerId> expected, List<DialStep> attempts, Optional<DialStep> above, Instant now) {
    this.expected = expected;
    this.remaining = new ArrayDeque<>(attempts);
    this.attempt = remaining.remove();
    this.above = above;
    this.attemptBegun = now;
  }

  /** The peer, if it is known. */
  Optional<PeerId> peer() {
    return expected.or(() -> presented);
  }

  static boolean mayBeTransient(Failure failure) {
    return failure.kind() == Failure.Kind.TIMED_OUT || failure.kind() == Failure.Kind.UNREACHABLE;
  }

  /** The current attempt failed. */
  void failed(Failure failure, Instant now) {
    Duration took = Duration.between(attemptBegun, now);
    mayBeTransient |= mayBeTransient(failure);
    String detail = failure.detail().isEmpty() ? "" : " (" + failure.detail() + ")";
    String what =
        switch (failure.kind()) {
          case TIMED_OUT -> "timed out after " + seconds(took);
          case UNIMPLEMENTED, REFUSED, BUSY -> "refused: " + failure.kind();
          case UNREACHABLE, NOT_LISTENING, TLS, IDENTITY, EXCLUDED, PROXY, MALFORMED ->
              "failed: " + failure.kind();
        };
    story.add(attempt.word + " " + what + detail);
  }

  /** Moves on to the next attempt that may help. Returns whether there is one. */
  boolean advance(Predicate<DialStep> mayHelp, Instant now) {
    remaining.removeIf(mayHelp.negate());
    if (remaining.isEmpty()) {
      return false;
    }
    attempt = remaining.remove();
    attemptBegun = now;
    return true;
  }

  /** Whether an attempt has failed. */
  boolean hasFailed() {
    return !story.isEmpty();
  }

  /** Whether more than one attempt has failed. */
  boolean hasFailedTwice() {
    return story.size() > 1;
  }

  /** The result of every failed attempt. */
  String story() {
    return String.join("; ", story);
  }

  static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1_000.0);
  }
}
