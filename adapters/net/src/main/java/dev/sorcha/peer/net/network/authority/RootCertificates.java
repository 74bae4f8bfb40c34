package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.net.keys.KeyFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;

/** Makes and examines the root certificates of private networks. */
public final class RootCertificates {

  private RootCertificates() {}

  static X500Principal subject(String network) {
    return new X500Principal("CN=Authority of " + network + ",O=" + network);
  }

  static X509Certificate issue(
      X500Principal name, BigInteger serial, KeyPair pair, Instant from, Instant until)
      throws GeneralSecurityException, CertIOException {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name, serial, Date.from(from), Date.from(until), name, pair.getPublic());
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
    builder.addExtension(
        Extension.keyUsage,
        true,
        new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign | KeyUsage.digitalSignature));
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
    return Authority.signed(builder, pair.getPrivate());
  }

  /**
   * Returns the network that a root certificate names.
   *
   * @throws IOException if {@link Authority#create} did not make the certificate
   */
  public static String networkOf(X509Certificate root) throws IOException {
    String subject = root.getSubjectX500Principal().getName();
    String network = subject.substring(subject.lastIndexOf('=') + 1);
    if (!MemberCertificate.NETWORK.matcher(network).matches()
        || !root.getSubjectX500Principal().equals(subject(network))) {
      throw new IOException(
          "the authority's certificate names no network (expected: the ca.crt that 'network create'"
              + " wrote)");
    }
    return network;
  }

  /** Returns whether a certificate is the same root with a later end. */
  public static boolean isRenewal(X509Certificate root, X509Certificate candidate) {
    return candidate.getNotAfter().toInstant().isAfter(root.getNotAfter().toInstant())
        && candidate.getPublicKey().equals(root.getPublicKey())
        && candidate.getSubjectX500Principal().equals(root.getSubjectX500Principal())
        && KeyFiles.hasSigned(root, candidate);
  }

  /** Returns the claim that announces a renewed root certificate. */
  public static Claim.Root claim(X509Certificate root) throws IOException {
    try {
      return new Claim.Root(Base64.getEncoder().encodeToString(root.getEncoded()));
    } catch (CertificateException unusable) {
      throw new IOException("root certificate: " + unusable.getMessage(), unusable);
    }
  }

  /** Returns the certificate in a claim, unless it cannot be read. */
  public static Optional<X509Certificate> of(Claim.Root claim) {
    try {
      byte[] encoded = Base64.getDecoder().decode(claim.certificate());
      return Optional.of(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(encoded)));
    } catch (CertificateException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }
}
