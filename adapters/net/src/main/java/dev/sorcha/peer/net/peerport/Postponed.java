package dev.sorcha.peer.net.peerport;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The answer "not now" to a call, with the time until another try. gRPC carries it in the trailer
 * of its retry policy (gRFC A6), HTTP in {@code Retry-After}.
 */
public final class Postponed extends Exception {

  private static final long serialVersionUID = 1L;

  private static final Metadata.Key<String> TRAILER =
      Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

  /** Nine digits fit into a duration in either unit. */
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

  /** For a node that is busy at the moment. */
  public static final Duration A_SECOND = Duration.ofSeconds(1);

  private final Duration pause;

  public Postponed(Duration pause) {
    super("asks to wait for " + pause.toMillis() + " ms", null, false, false);
    this.pause = pause;
  }

  public Duration pause() {
    return pause;
  }

  /** The text for a caller at a limit. */
  public static String atLimit(Duration pause) {
    return "you have reached a limit of this node; try again in " + seconds(pause) + " s";
  }

  /** The value of {@code Retry-After}, rounded up. */
  public static String seconds(Duration pause) {
    return String.valueOf(pause.plusSeconds(1).minusNanos(1).toSeconds());
  }

  /** The error of a postponed gRPC call. */
  public static StatusException status(String detail, Duration pause) {
    Metadata trailers = new Metadata();
    trailers.put(TRAILER, String.valueOf(pause.plusMillis(1).minusNanos(1).toMillis()));
    return Status.RESOURCE_EXHAUSTED.withDescription(detail).asException(trailers);
  }

  /** The time in the answer to a gRPC call, if the peer has postponed it. */
  public static Optional<Duration> in(Throwable failure) {
    Metadata trailers = Status.trailersFromThrowable(failure);
    if (trailers == null
        || Status.fromThrowable(failure).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
      return Optional.empty();
    }
    return number(trailers.get(TRAILER)).map(Duration::ofMillis);
  }

  /** The time in an HTTP answer. Dates, which HTTP permits there, are ignored. */
  public static Optional<Duration> in(int status, String retryAfter) {
    return status == 429 ? number(retryAfter).map(Duration::ofSeconds) : Optional.empty();
  }

  private static Optional<Long> number(@Nullable String text) {
    return Optional.ofNullable(text)
        .filter(digits -> NUMBER.matcher(digits).matches())
        .map(Long::valueOf);
  }
}
