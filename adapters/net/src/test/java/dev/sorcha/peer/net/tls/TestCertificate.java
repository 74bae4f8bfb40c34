package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.net.keys.KeyFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate of a company's PKI with its key. Dates are in days from {@link #NOW}. */
record TestCertificate(X500Name name, KeyPair key, X509Certificate certificate) {

  static final Instant NOW = Instant.parse("2030-06-01T00:00:00Z");

  private static final AtomicLong SERIAL = new AtomicLong();

  static Builder authority(String name) throws IOException {
    return new Builder(name)
        .with(Extension.basicConstraints, new BasicConstraints(true))
        .with(Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
  }

  static Builder node(String name) throws IOException {
    return new Builder(name).with(Extension.basicConstraints, new BasicConstraints(false));
  }

  static GeneralName uri(String uri) {
    return new GeneralName(GeneralName.uniformResourceIdentifier, uri);
  }

  static GeneralName dns(String host) {
    return new GeneralName(GeneralName.dNSName, host);
  }

  static GeneralName directory(String name) {
    return new GeneralName(new X500Name(name));
  }

  static List<X509Certificate> certificates(List<TestCertificate> all) {
    return all.stream().map(TestCertificate::certificate).toList();
  }

  /** Writes certificates or revocation lists as PEM. */
  static Path write(Path file, List<?> objects) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Object one : objects) {
      text.append(KeyFiles.pem(one));
    }
    return Files.writeString(file, text);
  }

  /** Signs a revocation list that is due for an update in a week. */
  X509CRL revoke(TestCertificate... revoked) throws Exception {
    return list(-1, CRLReason.keyCompromise, revoked);
  }

  X509CRL list(int issued, int reason, TestCertificate... entries) throws Exception {
    X509v2CRLBuilder list = new X509v2CRLBuilder(name, day(issued)).setNextUpdate(day(7));
    for (TestCertificate one : entries) {
      list.addCRLEntry(one.certificate.getSerialNumber(), day(issued), reason);
    }
    return new JcaX509CRLConverter().getCRL(list.build(signer(key)));
  }

  private static Date day(int days) {
    return Date.from(NOW.plus(Duration.ofDays(days)));
  }

  private static ContentSigner signer(KeyPair key) throws Exception {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate());
  }

  static final class Builder {
    private final X500Name name;
    private final Map<ASN1ObjectIdentifier, ASN1Encodable> extensions = new LinkedHashMap<>();
    private KeyPair key = KeyFiles.newKey();
    private int from = -30;
    private int until = 90;

    private Builder(String name) throws IOException {
      this.name = new X500Name(name);
    }

    Builder keyOf(TestCertificate other) {
      key = other.key;
      return this;
    }

    Builder valid(int from, int until) {
      this.from = from;
      this.until = until;
      return this;
    }

    Builder with(ASN1ObjectIdentifier extension, ASN1Encodable value) {
      extensions.put(extension, value);
      return this;
    }

    Builder named(GeneralName... names) {
      return with(Extension.subjectAlternativeName, new GeneralNames(names));
    }

    Builder permitting(GeneralName... names) {
      return with(Extension.nameConstraints, new NameConstraints(subtrees(names), null));
    }

    Builder excluding(GeneralName... names) {
      return with(Extension.nameConstraints, new NameConstraints(null, subtrees(names)));
    }

    private static GeneralSubtree[] subtrees(GeneralName... names) {
      return Arrays.stream(names).map(GeneralSubtree::new).toArray(GeneralSubtree[]::new);
    }

    TestCertificate selfSigned() throws Exception {
      return sign(name, key);
    }

    TestCertificate signedBy(TestCertificate issuer) throws Exception {
      return sign(issuer.name, issuer.key);
    }

    private TestCertificate sign(X500Name issuer, KeyPair issuerKey) throws Exception {
      var builder =
          new JcaX509v3CertificateBuilder(
              issuer,
              BigInteger.valueOf(SERIAL.incrementAndGet()),
              day(from),
              day(until),
              name,
              key.getPublic());
      for (var one : extensions.entrySet()) {
        boolean critical =
            !List.of(Extension.subjectAlternativeName, Extension.cRLDistributionPoints)
                .contains(one.getKey());
        builder.addExtension(one.getKey(), critical, one.getValue());
      }
      return new TestCertificate(
          name,
          key,
          new JcaX509CertificateConverter().getCertificate(builder.build(signer(issuerKey))));
    }
  }
}
