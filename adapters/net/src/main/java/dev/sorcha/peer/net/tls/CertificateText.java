package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.CertificateFacts;
import dev.sorcha.peer.net.keys.KeyStrength;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Describes certificates for people. */
public final class CertificateText {

  private CertificateText() {}

  /** The content of a certificate. */
  public static CertificateFacts of(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    String issuer = certificate.getIssuerX500Principal().getName();
    return new CertificateFacts(
        PeerIds.of(certificate),
        subject,
        issuer.equals(subject) ? "" : issuer,
        certificate.getNotBefore().toInstant(),
        certificate.getNotAfter().toInstant(),
        KeyStrength.describe(certificate.getPublicKey()),
        MemberCertificate.read(certificate),
        Authorities.usage(certificate).or(() -> malformedUri(certificate)).orElse(""));
  }

  private static Optional<String> malformedUri(X509Certificate certificate) {
    try {
      var _ = MemberCertificate.memberships(certificate);
      return Optional.empty();
    } catch (CertificateParsingException malformed) {
      return Optional.ofNullable(malformed.getMessage());
    }
  }
}
