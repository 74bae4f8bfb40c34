package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertPathValidatorException.Reason;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The authorities whose certificates this node trusts. {@link CertificatePaths} finds the paths to
 * them and {@link PkixValidator} validates those. This class picks the best one, or names the cause
 * of a refusal.
 */
final class Authorities {

  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String ANY_USAGE = "2.5.29.37.0";

  private final CertificatePaths paths;
  private final PkixValidator validator = new PkixValidator();
  private final boolean checksAnchor;

  /** The result of checking a chain. */
  sealed interface Result {}

  /**
   * The chain has a valid path.
   *
   * @param until when the first certificate of the path expires
   */
  record Valid(Instant until) implements Result {}

  /** The chain has no valid path. */
  record Invalid(Refused refusal) implements Result {}

  private Authorities(List<X509Certificate> certificates, boolean checksAnchor) {
    this.paths = new CertificatePaths(certificates);
    this.checksAnchor = checksAnchor;
  }

  /** Trusts a company's root and issuing authorities, within the limits in their certificates. */
  static Authorities ofCompany(List<X509Certificate> certificates) {
    return new Authorities(certificates, true);
  }

  /**
   * Trusts the name and the key of a private network's authority. The dates of its certificate do
   * not matter, so a member that has missed a renewal can still link and catch up.
   */
  static Authorities ofNetwork(X509Certificate root) {
    return new Authorities(List.of(root), false);
  }

  /**
   * Checks a chain. One valid path is enough, and the one that lasts longest counts.
   *
   * @param chain the peer's own certificate first
   */
  Result check(List<X509Certificate> chain, Optional<Revocations> revocations, Instant now) {
    List<List<X509Certificate>> candidates = paths.from(chain);
    if (candidates.isEmpty()) {
      return new Invalid(unknownAuthority(chain.getFirst()));
    }
    return candidates.stream()
        .filter(CertificatePaths::hasValidSignatures)
        .map(path -> checkPath(path, revocations, now))
        .max(Comparator.comparing(Authorities::rank))
        .orElseGet(() ->
            new Invalid(
                new Refused(
                    Exclusion.BROKEN_CHAIN,
                    "certificate chain: a signature is invalid in the chain of "
                        + name(chain.getFirst()))));
  }

  /** Valid paths rank highest. Among refusals a revocation wins, as it holds in every mode. */
  private static Instant rank(Result result) {
    return switch (result) {
      case Valid(var until) -> until;
      case Invalid(var refusal) ->
          refusal.why() == Exclusion.REVOKED ? Instant.MIN.plusSeconds(1) : Instant.MIN;
    };
  }

  private Result checkPath(
      List<X509Certificate> path, Optional<Revocations> revocations, Instant now) {
    return revocations
        .flatMap(lists -> lists.problem(path))
        .or(() -> violation(path, now))
        .or(() -> usage(path.getFirst()).map(it -> new Refused(Exclusion.WRONG_USAGE, it)))
        .<Result>map(Invalid::new)
        .orElseGet(() -> new Valid(expiry(path)));
  }

  private Optional<Refused> violation(List<X509Certificate> path, Instant now) {
    try {
      if (checksAnchor) {
        validator.validate(path, now);
      } else {
        PkixValidator.validateBelowAnchor(path, now);
      }
      return Optional.empty();
    } catch (CertPathValidatorException refused) {
      int index = Math.clamp(refused.getIndex(), 0, path.size() - 1);
      return Optional.of(cause(refused.getReason(), path.get(index), refused, now));
    } catch (GeneralSecurityException unusable) {
      return Optional.of(
          new Refused(Exclusion.BROKEN_CHAIN, "certificate chain: " + unusable.getMessage()));
    }
  }

  /** When the earliest path of a chain begins; empty if it has none. */
  Optional<Instant> startOf(List<X509Certificate> chain) {
    return paths.from(chain).stream()
        .map(path ->
            Collections.max(path.stream().map(it -> it.getNotBefore().toInstant()).toList()))
        .min(Comparator.naturalOrder());
  }

  private Instant expiry(List<X509Certificate> path) {
    return path.stream()
        .limit(checksAnchor ? path.size() : path.size() - 1)
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static Refused unknownAuthority(X509Certificate own) {
    boolean selfSigned = own.getIssuerX500Principal().equals(own.getSubjectX500Principal());
    return new Refused(
        Exclusion.NOT_A_MEMBER,
        selfSigned
            ? "the peer has no certificate of this network's authority: invite it"
            : "an unknown authority signed the peer's certificate: "
                + own.getIssuerX500Principal());
  }

  private static Refused cause(
      Reason reason, X509Certificate at, CertPathValidatorException refused, Instant now) {
    if (reason == BasicReason.EXPIRED) {
      return new Refused(
          Exclusion.EXPIRED,
          "the certificate of "
              + name(at)
              + " ended at "
              + at.getNotAfter().toInstant()
              + " (this clock says "
              + seconds(now)
              + "): renew it, or correct the clock");
    }
    if (reason == BasicReason.NOT_YET_VALID) {
      return new Refused(
          Exclusion.NOT_YET_VALID,
          "a clock is wrong: the certificate of "
              + name(at)
              + " begins at "
              + at.getNotBefore().toInstant()
              + ", and this clock says "
              + seconds(now));
    }
    if (reason == PKIXReason.INVALID_KEY_USAGE) {
      return new Refused(
          Exclusion.WRONG_USAGE, "certificate usage: " + refused.getMessage() + " at " + name(at));
    }
    return new Refused(
        Exclusion.BROKEN_CHAIN, "certificate chain: " + refused.getMessage() + " at " + name(at));
  }

  private static Instant seconds(Instant now) {
    return Instant.ofEpochSecond(now.getEpochSecond());
  }

  private static String name(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName();
  }

  /** A node is client and server, so its certificate must permit both. A leaf is only a client. */
  static Optional<String> usage(X509Certificate own) {
    if (own.getBasicConstraints() >= 0) {
      return Optional.of("the peer uses the certificate of an authority as its own");
    }
    boolean[] keyUsage = own.getKeyUsage();
    if (keyUsage != null && !keyUsage[0]) {
      return Optional.of("the certificate does not permit digital signatures");
    }
    try {
      List<String> extended = own.getExtendedKeyUsage();
      boolean both =
          extended == null
              || extended.contains(ANY_USAGE)
              || (extended.contains(CLIENT_AUTH)
                  && (extended.contains(SERVER_AUTH) || MemberCertificate.isLeaf(own)));
      return both
          ? Optional.empty()
          : Optional.of("the certificate needs both usages, serverAuth and clientAuth");
    } catch (CertificateParsingException unreadable) {
      return Optional.of("certificate usage: " + unreadable.getMessage());
    }
  }
}
