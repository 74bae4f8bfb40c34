package dev.sorcha.peer.net.keys;

import dev.sorcha.peer.core.model.Hosts;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jcajce.provider.asymmetric.util.EC5Util;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The certificate around a node's key. It can be reissued at any time, because the peer ID is the
 * hash of the key.
 *
 * <p>It is valid from 1970 on and has no end, in the form of RFC 5280 (4.1.2.5). Rationale: some
 * peers check the dates, and either clock may be wrong when a node first starts.
 */
public final class OwnCertificate {

  private static final Instant BEGIN = Instant.EPOCH;
  private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

  /**
   * A certificate that ends sooner is replaced at the start, because nodes run for months. A guess.
   */
  private static final Duration MIN_LEFT = Duration.ofDays(365);

  private OwnCertificate() {}

  /**
   * The public half of a key.
   *
   * @throws GeneralSecurityException if it is neither an EC nor an RSA key
   */
  public static PublicKey publicOf(PrivateKey key) throws GeneralSecurityException {
    if (key instanceof RSAPrivateCrtKey own) {
      return KeyFactory.getInstance("RSA")
          .generatePublic(new RSAPublicKeySpec(own.getModulus(), own.getPublicExponent()));
    }
    if (!(key instanceof ECPrivateKey own)) {
      throw new GeneralSecurityException(
          "key: " + key.getAlgorithm() + " (expected: " + KeyStrength.EXPECTED + ")");
    }
    var generator = EC5Util.convertSpec(own.getParams()).getG();
    var point = new FixedPointCombMultiplier().multiply(generator, own.getS()).normalize();
    ECPoint affine =
        new ECPoint(point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
    return KeyFactory.getInstance("EC")
        .generatePublic(new ECPublicKeySpec(affine, own.getParams()));
  }

  /** The signature algorithm of a key. */
  public static String algorithm(PrivateKey key) {
    return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
  }

  /** Issues a certificate without an end for this key. */
  public static X509Certificate issue(PrivateKey key) throws GeneralSecurityException {
    return issue(key, BEGIN, NEVER);
  }

  public static X509Certificate issue(PrivateKey key, Instant from, Instant until)
      throws GeneralSecurityException {
    return signed(builder(key, from, until), key);
  }

  /**
   * Issues a certificate without an end for a server.
   *
   * @param names host names and IP addresses of the server
   */
  public static X509Certificate issueForServer(PrivateKey key, List<String> names)
      throws GeneralSecurityException {
    JcaX509v3CertificateBuilder builder = builder(key, BEGIN, NEVER);
    GeneralName[] hosts =
        names.stream()
            .map(name ->
                new GeneralName(
                    Hosts.isIpLiteral(name) ? GeneralName.iPAddress : GeneralName.dNSName, name))
            .toArray(GeneralName[]::new);
    try {
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createSubjectKeyIdentifier(publicOf(key)));
      builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts));
    } catch (CertIOException unusable) {
      throw new GeneralSecurityException(
          "cannot name the server: " + unusable.getMessage(), unusable);
    }
    return signed(builder, key);
  }

  private static JcaX509v3CertificateBuilder builder(PrivateKey key, Instant from, Instant until)
      throws GeneralSecurityException {
    X500Principal name = new X500Principal("CN=sorcha-peer");
    return new JcaX509v3CertificateBuilder(
        name,
        new BigInteger(127, new SecureRandom()),
        Date.from(from),
        Date.from(until),
        name,
        publicOf(key));
  }

  private static X509Certificate signed(JcaX509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException {
    try {
      var signer = new JcaContentSignerBuilder(algorithm(key)).build(key);
      return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    } catch (OperatorCreationException unusable) {
      throw new GeneralSecurityException("key: cannot sign: " + unusable.getMessage(), unusable);
    }
  }

  /** Why a certificate must be reissued; empty if it is valid for long enough. */
  static String outdated(X509Certificate certificate, Instant now) {
    Instant begins = certificate.getNotBefore().toInstant();
    Instant ends = certificate.getNotAfter().toInstant();
    if (now.isBefore(begins)) {
      return "this machine's clock says "
          + now
          + ", but the old certificate is valid from "
          + begins;
    }
    return ends.isBefore(now.plus(MIN_LEFT))
        ? "the old certificate is valid only until " + ends
        : "";
  }
}
