package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Finds a wrong clock by the dates of certificates, when no link may be left to measure it. */
final class CertificateDateRules {

  /** An ordinary correction is smaller, and so is the sleep of a night. */
  private static final Duration LARGE_STEP = Duration.ofDays(1);

  private CertificateDateRules() {}

  static Optional<Finding> of(Facts facts) {
    ClockFacts clock = facts.machine().clock();
    Instant minute = Instant.ofEpochSecond(clock.now().getEpochSecond() / 60 * 60);
    return clock
        .lead()
        .map(lead ->
            "which is %s %s the authority's"
                .formatted(Text.roundedSpan(lead.abs()), lead.isNegative() ? "behind" : "ahead of"))
        .or(() -> ownCertificate(facts))
        .or(() -> certificateOfPeer(facts))
        .map(evidence ->
            new Finding(
                FindingCode.CLOCK_WRONG,
                "this machine's clock says %s, %s".formatted(minute, evidence)));
  }

  private static Optional<String> ownCertificate(Facts facts) {
    return Optional.of(facts.machine().clock().certificateFrom())
        .filter(facts.wallTime()::isBefore)
        .map(start -> "but its certificate begins at " + start);
  }

  private static Optional<String> certificateOfPeer(Facts facts) {
    return facts.machine().clock().refused().stream()
        .filter(refusal -> pointsToAClock(refusal, facts))
        .findFirst()
        .map(refusal ->
            "so the certificate of %s %s (%s)"
                .formatted(
                    facts.names().label(refusal.peer()),
                    refusal.why() == Exclusion.EXPIRED ? "has expired" : "is not valid yet",
                    Text.plain(refusal.detail())));
  }

  /**
   * An expired certificate is ordinary, unless it is the authority's, which renews its own, or this
   * clock has jumped ahead and left no link. A node with links can measure its clock instead.
   */
  private static boolean pointsToAClock(NodeEvent.Excluded refusal, Facts facts) {
    boolean isAuthority =
        facts
            .membership()
            .flatMap(MembershipFacts::authority)
            .filter(it -> it.id().equals(refusal.peer()))
            .isPresent();
    boolean isAlone = facts.status().reachable() == 0 && facts.status().leaves().isEmpty();
    if (refusal.why() == Exclusion.EXPIRED) {
      boolean hasJumped = facts.wallTime().isAfter(facts.now().plus(LARGE_STEP));
      // If renewals fail for another reason, such as an offline key, the expiry is real.
      return (isAuthority || (isAlone && hasJumped))
          && facts.machine().renewal().stream().allMatch(it -> it.problem().isEmpty());
    }
    return isAuthority || isAlone;
  }
}
