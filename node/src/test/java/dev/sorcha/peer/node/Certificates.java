package dev.sorcha.peer.node;

import dev.sorcha.peer.net.keys.NodeIdentity;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** Certificates of all kinds, also wrong ones, signed by authorities that a test makes. */
public final class Certificates {

  private static long serial = 1;

  private Certificates() {}

  /** An authority with its key. Its own certificate comes first, then those of its issuers. */
  public record Authority(KeyPair key, List<X509Certificate> chain) {

    public static Authority root(String name) throws Exception {
      return of(name, null);
    }

    /** An authority below this one. */
    Authority below(String name) throws Exception {
      return of(name, this);
    }

    private static Authority of(String name, @Nullable Authority issuer) throws Exception {
      KeyPair key = ec("secp256r1");
      Wish wish = new Wish(key);
      wish.subject = "CN=" + name;
      wish.authority = true;
      wish.usages = List.of();
      wish.uri = "";
      wish.keyUsage = KeyUsage.keyCertSign | KeyUsage.cRLSign | KeyUsage.digitalSignature;
      X509Certificate own =
          Certificates.sign(
              wish,
              issuer == null ? wish.subject : issuer.name(),
              issuer == null ? key : issuer.key);
      List<X509Certificate> chain = new ArrayList<>(List.of(own));
      if (issuer != null) {
        chain.addAll(issuer.chain);
      }
      return new Authority(key, chain);
    }

    private String name() {
      return chain.getFirst().getSubjectX500Principal().getName();
    }

    public X509Certificate certificate() {
      return chain.getFirst();
    }

    public X509Certificate sign(Wish wish) throws Exception {
      return Certificates.sign(wish, name(), key);
    }

    /** A revocation list with this certificate, due for an update in seven days. */
    public X509CRL revoke(X509Certificate certificate) throws Exception {
      JcaX509v2CRLBuilder builder =
          new JcaX509v2CRLBuilder(
              certificate().getSubjectX500Principal(), Date.from(Instant.now()));
      builder.setNextUpdate(Date.from(Instant.now().plus(Duration.ofDays(7))));
      builder.addCRLEntry(
          certificate.getSerialNumber(), Date.from(Instant.now()), CRLReason.keyCompromise);
      return new JcaX509CRLConverter()
          .getCRL(
              builder.build(
                  new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate())));
    }
  }

  /** The content of a certificate; by default that of a full member of the network {@code acme}. */
  public static final class Wish {
    final KeyPair key;
    String subject = "CN=lab";
    Instant from = Instant.now().minus(Duration.ofHours(1));
    Instant until = Instant.now().plus(Duration.ofDays(90));
    boolean authority;
    int keyUsage = KeyUsage.digitalSignature;
    List<KeyPurposeId> usages =
        List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    String uri = "sorcha://acme/full/lab";

    public Wish(KeyPair key) {
      this.key = key;
    }
  }

  static KeyPair ec(String curve) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec(curve));
    return generator.generateKeyPair();
  }

  public static KeyPair rsa(int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  static NodeIdentity identity(KeyPair key, List<X509Certificate> chain) {
    return new NodeIdentity(key.getPrivate(), chain, false, "");
  }

  private static X509Certificate sign(Wish wish, String issuer, KeyPair by) throws Exception {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            new X500Principal(issuer),
            BigInteger.valueOf(serial++),
            Date.from(wish.from),
            Date.from(wish.until),
            new X500Principal(wish.subject),
            wish.key.getPublic());
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(wish.authority));
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(wish.keyUsage));
    if (!wish.usages.isEmpty()) {
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(wish.usages.toArray(KeyPurposeId[]::new)));
    }
    if (!wish.uri.isEmpty()) {
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(new GeneralName(GeneralName.uniformResourceIdentifier, wish.uri)));
    }
    return new JcaX509CertificateConverter()
        .getCertificate(
            builder.build(
                new JcaContentSignerBuilder(algorithm(by.getPrivate())).build(by.getPrivate())));
  }

  private static String algorithm(PrivateKey key) {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> key.getAlgorithm();
    };
  }
}
