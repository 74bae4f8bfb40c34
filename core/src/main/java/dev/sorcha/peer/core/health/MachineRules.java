package dev.sorcha.peer.core.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Findings about the process, its disk, clock, key and configuration. */
public final class MachineRules {

  /** An idle event loop wakes up every second. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(10);

  /** The threshold of the alert for certificates. */
  private static final Duration CERTIFICATE_WARNING = Duration.ofDays(14);

  /** The threshold of the alert for clocks. */
  private static final Duration LARGEST_OFFSET = Duration.ofSeconds(5);

  private MachineRules() {}

  static List<Finding> of(Facts facts) {
    List<Finding> found = new ArrayList<>();
    loop(facts.machine().loopSilence()).ifPresent(found::add);
    storage(facts.storage().alive()).ifPresent(found::add);
    refusing(facts).ifPresent(found::add);
    if (facts.storage().failed() && facts.storage().low()) {
      found.add(failed());
    }
    found.addAll(StorageRules.of(facts.storage()));
    certificate(facts).ifPresent(found::add);
    apiCertificate(facts).ifPresent(found::add);
    keys(facts).ifPresent(found::add);
    handshakes(facts.sightings()).ifPresent(found::add);
    CertificateDateRules.of(facts).ifPresent(found::add);
    clock(facts).ifPresent(found::add);
    if (!facts.machine().fileProblems().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.SECURITY_FILE_UNREADABLE,
              facts.machine().fileProblems().stream()
                  .map(Text::plain)
                  .collect(Collectors.joining("; "))));
    }
    if (!facts.machine().outdatedLists().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.CRL_OUTDATED,
              facts.machine().outdatedLists().stream()
                  .map(Text::plain)
                  .collect(Collectors.joining("; "))));
    }
    if (!facts.machine().fleeting().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.IDENTITY_EPHEMERAL,
              "the data folder is on " + facts.machine().fleeting()));
    }
    if (!facts.machine().exposed().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.ADMIN_EXPOSED,
              "other users may read " + String.join(" and ", facts.machine().exposed())));
    }
    List<String> idle = facts.settings().notInForce();
    if (!idle.isEmpty()) {
      found.add(
          new Finding(
              FindingCode.CONFIG_IDLE,
              "configured without effect: " + Text.plain(String.join("; ", idle))));
    }
    return found;
  }

  /** Finding of a stuck event loop; for probes, too. */
  public static Optional<Finding> loop(Duration silence) {
    return silence.compareTo(MAX_SILENCE) < 0
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.NODE_LOOP_SILENT,
                "the event loop last worked " + silence.toSeconds() + " s ago"));
  }

  /** Finding of a stopped database writer; for probes, too. */
  public static Optional<Finding> storage(boolean alive) {
    return alive
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.STORAGE_STOPPED, "the writer thread of the database has ended"));
  }

  /** Finding that explains why submissions are refused; for probes, too. */
  public static Optional<Finding> refusing(
      boolean accepting, boolean draining, boolean low, boolean failed) {
    if (low) {
      return Optional.of(
          new Finding(
              FindingCode.DISK_LOW,
              "the disk of the data folder is almost full, so submissions are refused"));
    }
    if (failed) {
      return Optional.of(failed());
    }
    if (draining) {
      return Optional.of(
          new Finding(
              FindingCode.NODE_DRAINING,
              "submissions are refused; the node stops once its outbox is empty"));
    }
    return accepting
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.NODE_STARTING,
                "submissions are refused while the node starts or stops"));
  }

  private static Optional<Finding> refusing(Facts facts) {
    if (facts.storage().low()) {
      Facts.Disk disk = facts.storage().disk();
      String reserve =
          disk.freeBytes() < disk.neededBytes() ? "" : ", plus room for the node's reserve file";
      return Optional.of(new Finding(FindingCode.DISK_LOW, StorageRules.words(disk) + reserve));
    }
    return refusing(
        facts.machine().accepting(),
        facts.status().queue().draining(),
        facts.storage().low(),
        facts.storage().failed());
  }

  private static Finding failed() {
    return new Finding(
        FindingCode.STORAGE_FAILED,
        "the database could not be written or the disk hangs, so submissions fail");
  }

  private static Optional<Finding> certificate(Facts facts) {
    Instant until = facts.machine().certificateUntil();
    Duration left = Duration.between(facts.wallTime(), until);
    String when = end(left, until);
    Optional<String> problem = facts.machine().renewal().map(Facts.Renewal::problem);
    if (problem.isPresent()) {
      // A member renews early enough, however short the lifetime is.
      return problem.get().isEmpty() && !left.isNegative()
          ? Optional.empty()
          : Optional.of(
              new Finding(
                  FindingCode.CERT_EXPIRING,
                  "the certificate of this member "
                      + when
                      + (problem.get().isEmpty()
                          ? ""
                          : "; not renewed: " + Text.plain(problem.get())),
                  remedyForExpiry(facts)));
    }
    return left.compareTo(CERTIFICATE_WARNING) >= 0
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.CERT_EXPIRING,
                "the certificate in "
                    + Text.plain(
                        facts.machine().ownAuthority().certificateFile().orElse("node.crt"))
                    + " "
                    + when,
                remedyForExpiry(facts)));
  }

  /** How to renew this node's certificate, which depends on who has issued it. */
  static String remedyForExpiry(Facts facts) {
    if (facts.machine().renewal().isPresent()) {
      return "make sure that the authority is running and has its key, so that members can renew."
          + " If the authority has moved, restart this node with --bootstrap and the address"
          + " of a working member";
    }
    return facts.machine().ownAuthority().certificateFile().isPresent()
        ? "have your authority certify the same key again, and replace the file of"
            + " Security.CertificatePath; the running node then uses it"
        : "restart the node, which issues itself a new certificate";
  }

  private static Optional<Finding> apiCertificate(Facts facts) {
    return facts
        .machine()
        .apiCertificateUntil()
        .filter(until -> until.isBefore(facts.wallTime().plus(CERTIFICATE_WARNING)))
        .map(until ->
            new Finding(
                FindingCode.API_CERT_EXPIRING,
                "the certificate of the APIs "
                    + end(Duration.between(facts.wallTime(), until), until)));
  }

  private static String end(Duration left, Instant until) {
    return (left.isNegative() ? "has ended " : "ends in " + Text.span(left) + ", ") + "on " + until;
  }

  private static Optional<Finding> keys(Facts facts) {
    Facts.Sightings seen = facts.sightings();
    return seen.refusedKeys() == 0
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.CERT_UNTRUSTED,
                Text.count(seen.refusedKeys(), "peer")
                    + " showed another key in the last 10 min: "
                    + Text.plain(seen.lastRefusal())));
  }

  private static Optional<Finding> handshakes(Facts.Sightings seen) {
    return seen.failedHandshakes() == 0
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.TLS_FAILING,
                "TLS has failed for a minute or more with "
                    + Text.count(seen.failedHandshakes(), "peer")
                    + ": "
                    + Text.plain(seen.lastHandshake())));
  }

  private static Optional<Finding> clock(Facts facts) {
    return facts
        .sightings()
        .clockOffset()
        .filter(offset -> offset.abs().compareTo(LARGEST_OFFSET) > 0)
        .map(offset ->
            new Finding(
                FindingCode.CLOCK_SKEW,
                "this machine's clock is "
                    + Text.roundedSpan(offset.abs())
                    + (offset.isNegative() ? " behind" : " ahead of")
                    + " the median of "
                    + Text.count(facts.sightings().clocks(), "peer")));
  }
}
