package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.KeyReader;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Validates a certificate path with the JDK's PKIX validator (RFC 5280, 6.1), which never uses the
 * network here. A path begins with the peer's certificate and ends with the trust anchor.
 *
 * <p>The JDK takes only a name and a key from a trust anchor. To have it enforce the anchor's
 * dates, key usage, path length and name constraints as well, the anchor is cross-signed with a
 * throwaway key, and that certificate becomes the last one of the path.
 */
final class PkixValidator {

  private static final X500Principal CROSS_SIGNER = new X500Principal("CN=Trusted authorities");
  private static final ASN1ObjectIdentifier ANY_POLICY = new ASN1ObjectIdentifier("2.5.29.32.0");

  private static final List<ASN1ObjectIdentifier> CONSTRAINTS =
      List.of(Extension.basicConstraints, Extension.keyUsage, Extension.nameConstraints);

  /** Has at most one entry for each trusted certificate. */
  private final Map<X509Certificate, CrossSigned> anchors = new ConcurrentHashMap<>();

  private record CrossSigned(X509Certificate certificate, TrustAnchor signer) {}

  /**
   * Validates a path, including the limits in its last certificate.
   *
   * @throws CertPathValidatorException with the index of the certificate at fault
   */
  void validate(List<X509Certificate> path, Instant now) throws GeneralSecurityException {
    CrossSigned anchor = anchors.get(path.getLast());
    if (anchor == null) {
      anchor = crossSign(path.getLast());
      anchors.put(path.getLast(), anchor);
    }
    List<X509Certificate> whole = new ArrayList<>(path);
    whole.set(whole.size() - 1, anchor.certificate());
    try {
      run(CertPathValidator.getInstance("PKIX"), whole, anchor.signer(), now);
    } catch (CertPathValidatorException refused) {
      if (refused.getReason() != PKIXReason.INVALID_NAME
          || !hasPermittedNames(whole, anchor.signer(), now)) {
        throw refused;
      }
      return;
    }
    // The JDK subtracts one authority's excluded names from another's permitted ones, and permits
    // every name if none is left.
    if (whole.stream().filter(PkixValidator::hasNameConstraints).count() > 1
        && !hasPermittedNames(whole, anchor.signer(), now)) {
      throw new CertPathValidatorException(
          "name constraints check failed", null, null, -1, PKIXReason.INVALID_NAME);
    }
  }

  private static boolean hasNameConstraints(X509Certificate certificate) {
    return certificate.getExtensionValue(Extension.nameConstraints.getId()) != null;
  }

  private static boolean hasPermittedNames(
      List<X509Certificate> path, TrustAnchor anchor, Instant now) {
    return (!hasHostAsCommonName(path.getFirst()) || isWithinNameConstraints(path))
        && isValidByRfc(path, anchor, now);
  }

  /** Validates a path, and takes only the name and the key from its last certificate. */
  static void validateBelowAnchor(List<X509Certificate> path, Instant now)
      throws GeneralSecurityException {
    X509Certificate last = path.getLast();
    run(
        CertPathValidator.getInstance("PKIX"),
        path.subList(0, path.size() - 1),
        new TrustAnchor(last.getSubjectX500Principal(), last.getPublicKey(), null),
        now);
  }

  /**
   * The JDK applies constraints on DNS names to any common name that is a single word, such as
   * {@code lab-2} or {@code ACME-CA}. Neither RFC 5280 nor OpenSSL does, so Bouncy Castle's
   * validator decides about such a path. The JDK still checks each certificate on its own, because
   * only it refuses weak algorithms.
   */
  private static boolean isValidByRfc(List<X509Certificate> path, TrustAnchor anchor, Instant now) {
    try {
      run(CertPathValidator.getInstance("PKIX", KeyReader.Ciphers.PROVIDER), path, anchor, now);
      for (int i = 0; i + 1 < path.size(); i++) {
        validateBelowAnchor(path.subList(i, i + 2), now);
      }
      return true;
    } catch (GeneralSecurityException invalid) {
      return false;
    }
  }

  /** Applies the JDK's rules for names to the first certificate alone. */
  private static boolean isWithinNameConstraints(List<X509Certificate> path) {
    try {
      for (X509Certificate issuer : path.subList(1, path.size())) {
        byte[] extension = issuer.getExtensionValue(Extension.nameConstraints.getId());
        if (extension != null) {
          X509CertSelector selector = new X509CertSelector();
          selector.setNameConstraints(ASN1OctetString.getInstance(extension).getOctets());
          if (!selector.match(path.getFirst())) {
            return false;
          }
        }
      }
      return true;
    } catch (IOException | RuntimeException unsupported) {
      return false;
    }
  }

  private static boolean hasHostAsCommonName(X509Certificate certificate) {
    X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    return Arrays.stream(subject.getRDNs(BCStyle.CN))
        .anyMatch(name -> name.getFirst().getValue().toString().contains("."));
  }

  private static void run(
      CertPathValidator validator, List<X509Certificate> path, TrustAnchor anchor, Instant now)
      throws GeneralSecurityException {
    PKIXParameters parameters = new PKIXParameters(Set.of(anchor));
    // The JDK's revocation checker would download lists, and would ignore outdated ones.
    parameters.setRevocationEnabled(false);
    // Qualifiers are notices for people, and RFC 5280 requires no action on them.
    parameters.setPolicyQualifiersRejected(false);
    parameters.setDate(Date.from(now));
    try {
      var _ =
          validator.validate(
              CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
    } catch (RuntimeException unsupported) {
      // For example, the JDK fails on a URI without a host below a constraint on URIs.
      throw new CertPathValidatorException("a name or an extension is not supported", unsupported);
    }
  }

  private static CrossSigned crossSign(X509Certificate anchor) throws GeneralSecurityException {
    try {
      X509CertificateHolder original = new X509CertificateHolder(anchor.getEncoded());
      X509v3CertificateBuilder copy =
          new X509v3CertificateBuilder(
              X500Name.getInstance(CROSS_SIGNER.getEncoded()),
              BigInteger.ONE,
              original.getNotBefore(),
              original.getNotAfter(),
              original.getSubject(),
              original.getSubjectPublicKeyInfo());
      for (ASN1ObjectIdentifier constraint : CONSTRAINTS) {
        if (original.getExtension(constraint) != null) {
          copy.addExtension(original.getExtension(constraint));
        }
      }
      if (!copy.hasExtension(Extension.basicConstraints)) {
        // Roots of version 1 have no extensions.
        copy.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
      }
      copy.addExtension(
          Extension.certificatePolicies,
          false,
          new CertificatePolicies(new PolicyInformation(ANY_POLICY)));
      KeyPair key = KeyFiles.newKey();
      return new CrossSigned(
          new JcaX509CertificateConverter()
              .getCertificate(
                  copy.build(
                      new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate()))),
          new TrustAnchor(CROSS_SIGNER, key.getPublic(), null));
    } catch (IOException | OperatorCreationException unusable) {
      throw new GeneralSecurityException(unusable.getMessage(), unusable);
    }
  }
}
