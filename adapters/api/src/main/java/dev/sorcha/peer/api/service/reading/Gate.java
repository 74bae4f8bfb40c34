package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Placement;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which messages a reader gets. The reader only says what it accepts beyond those that are
 * safe to act on. That belongs to its stream, and is not stored.
 *
 * @param countsExcess whether to only count what cannot be set aside within its origin's share
 */
public record Gate(Set<Accept> accepted, boolean countsExcess) {

  public static final Gate DEFAULT = new Gate(Set.of(), false);

  /** What a reader can accept. */
  public enum Accept {
    EXPIRED,
    LATE,
    RETIRED,
    /** The node resumes the subscriber after a loss of its own items. */
    LOSS,
    /** For tools that show everything; see {@link OpenedMessage#isMarker}. */
    MARKERS;

    /** The name in the APIs. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Why a reader does not get a message. */
  public enum Reason {
    EXPIRED,
    RETIRED,
    TOO_LARGE,
    LATE;

    /** The name in the APIs. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public Gate {
    accepted = Set.copyOf(accepted);
  }

  /**
   * Parses the words of a request, each of which may be a list with commas.
   *
   * @throws ApiException with BAD_PARAMETER
   */
  public static Gate parse(List<String> words, boolean countsExcess) {
    return new Gate(
        words.stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .filter(word -> !word.isEmpty())
            .map(Gate::parse)
            .collect(Collectors.toSet()),
        countsExcess);
  }

  private static Accept parse(String word) {
    return Stream.of(Accept.values())
        .filter(it -> it.word().equals(word))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorCode.BAD_PARAMETER,
                Stream.of(Accept.values())
                    .map(Accept::word)
                    .collect(Collectors.joining(", ", "accept (expected: some of ", ")"))));
  }

  public boolean accepts(Accept kind) {
    return accepted.contains(kind);
  }

  /**
   * Returns why a message must be withheld, if it must. An operator's retry passes unless it has
   * expired.
   *
   * @param isNamed false for a reader without a place for copies, which would lose a late message
   */
  public Optional<Reason> reasonToWithhold(OpenedMessage message, boolean isNamed) {
    if (message.isExpired() && !accepts(Accept.EXPIRED)) {
      return Optional.of(Reason.EXPIRED);
    }
    if (message.row().isRetry()) {
      return Optional.empty();
    }
    if (message.keyStatus() == KeyStatus.RETIRED && !accepts(Accept.RETIRED)) {
      return Optional.of(Reason.RETIRED);
    }
    if (message.isMarker() && !accepts(Accept.MARKERS)) {
      return Optional.of(Reason.TOO_LARGE);
    }
    // Nobody acts on an expired message, so its order does no harm.
    boolean isLate =
        message.entry().placement().kind() != Placement.Kind.NEXT && !message.isExpired();
    return isLate && isNamed && !accepts(Accept.LATE) ? Optional.of(Reason.LATE) : Optional.empty();
  }
}
