package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.KeyReader;
import dev.sorcha.peer.net.keys.OwnCertificate;
import dev.sorcha.peer.net.keys.PeerIds;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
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
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The authority of a private network: signs certificates of members and removals. Its key is in one
 * file, which can have a passphrase and can be kept offline.
 */
public final class Authority {

  /** The lifetime of the root certificate, counted from its creation or renewal. */
  private static final Duration LIFETIME = Duration.ofDays(3_650);

  /** Difference between two clocks that is no reason to refuse a new certificate. */
  private static final Duration SKEW = Duration.ofHours(1);

  private final String network;
  private final PrivateKey key;
  private final X509Certificate certificate;

  private Authority(String network, PrivateKey key, X509Certificate certificate) {
    this.network = network;
    this.key = key;
    this.certificate = certificate;
  }

  /**
   * Makes the key and certificate of a new network, and writes them.
   *
   * @param passphrase encrypts the key; empty for none
   */
  public static Authority create(
      String network, Path keyFile, Path certificateFile, char[] passphrase, Instant now)
      throws IOException {
    if (!MemberCertificate.NETWORK.matcher(network).matches()) {
      throw new IOException(
          "network: '"
              + network
              + "' (expected: 1 to 63 lower-case letters, digits and hyphens, without a hyphen at"
              + " the beginning)");
    }
    try {
      KeyPair pair = KeyFiles.newKey();
      X509Certificate certificate =
          RootCertificates.issue(
              RootCertificates.subject(network),
              newSerial(),
              pair,
              now.minus(SKEW),
              now.plus(LIFETIME));
      KeyFiles.writeKey(keyFile, pair.getPrivate(), passphrase);
      KeyFiles.writeCertificates(certificateFile, List.of(certificate));
      return new Authority(network, pair.getPrivate(), certificate);
    } catch (GeneralSecurityException unusable) {
      throw new IOException("network: cannot create a key: " + unusable.getMessage(), unusable);
    }
  }

  /**
   * Opens the authority of this root certificate.
   *
   * @throws IOException if the key is missing, damaged, not decrypted by this passphrase or not the
   *     key of the certificate; the message names the remedy
   */
  public static Authority open(
      String network, Path keyFile, X509Certificate root, char[] passphrase) throws IOException {
    if (!Files.exists(keyFile)) {
      throw new IOException(
          "network: the authority's key "
              + keyFile
              + " is not here (bring it back, give a copy to 'network take-over --key FILE', or"
              + " run the command on the node that has it)");
    }
    return withKey(network, root, keyFile, KeyReader.read(keyFile, password(passphrase)).keys());
  }

  /**
   * Checks a key file without its passphrase. Of an encrypted key, only the form is checked.
   *
   * @throws IOException if the file is damaged or is not the key of this root certificate
   */
  public static void examineKey(String network, Path keyFile, X509Certificate root)
      throws IOException {
    try {
      var _ = open(network, keyFile, root, new char[0]);
    } catch (KeyReader.NoPasswordException encrypted) {
      // The file was parsed as far as the encryption.
    }
  }

  /**
   * Checks the content of a key file before it is stored.
   *
   * @throws IOException for the same reasons as {@link #open}
   */
  public static void requireKey(
      String network, byte[] keyFile, X509Certificate root, char[] passphrase) throws IOException {
    Path name = Path.of("the given key file");
    var _ =
        withKey(network, root, name, KeyReader.parse(name, keyFile, password(passphrase)).keys());
  }

  private static KeyReader.Password password(char[] passphrase) {
    return new KeyReader.Password(passphrase, "SORCHA_PEER_CA_PASSPHRASE");
  }

  private static Authority withKey(
      String network, X509Certificate root, Path keyFile, List<PrivateKey> keys)
      throws IOException {
    if (keys.isEmpty()) {
      throw new IOException(keyFile + ": no private key (copy the file from a backup)");
    }
    for (PrivateKey key : keys) {
      if (belongsTo(root, key)) {
        return new Authority(network, key, root);
      }
    }
    throw new IOException(
        "%s is not the key of network '%s' (expected: the ca.key that belongs to this network's ca.crt)"
            .formatted(keyFile, network));
  }

  private static boolean belongsTo(X509Certificate root, PrivateKey key) {
    try {
      return OwnCertificate.publicOf(key).equals(root.getPublicKey());
    } catch (GeneralSecurityException unsupported) {
      return false;
    }
  }

  /**
   * Returns this authority with a root certificate that is valid for another ten years. It keeps
   * the serial number as well as the key and the subject, because the certificates of earlier
   * versions name their issuer by it.
   *
   * <p>If a clock that was ahead has dated the present one, the new one begins now. It still ends
   * later, or members would not adopt it.
   */
  public Authority renewed(Instant now) throws IOException {
    Instant start = certificate.getNotBefore().toInstant();
    Instant minEnd = certificate.getNotAfter().toInstant().plusSeconds(1);
    try {
      return new Authority(
          network,
          key,
          RootCertificates.issue(
              certificate.getSubjectX500Principal(),
              certificate.getSerialNumber(),
              new KeyPair(certificate.getPublicKey(), key),
              now.isBefore(start) ? now.minus(SKEW) : start,
              minEnd.isAfter(now.plus(LIFETIME)) ? minEnd : now.plus(LIFETIME)));
    } catch (GeneralSecurityException unusable) {
      throw new IOException("network: cannot sign: " + unusable.getMessage(), unusable);
    }
  }

  /** The certificate that all members trust. */
  public X509Certificate certificate() {
    return certificate;
  }

  /**
   * Checks the name of a member.
   *
   * @throws IOException if a certificate cannot carry it
   */
  public static void requireName(String name) throws IOException {
    if (!MemberCertificate.NAME.matcher(name).matches()) {
      throw new IOException(
          "member name: '"
              + name
              + "' (expected: 1 to 63 ASCII letters, digits, dots, hyphens and underscores)"
              + (name.chars().allMatch(c -> c > ' ' && c <= '~')
                  ? ""
                  : ". Choose such a name, and start that node with this one as its --name:"
                      + " members then see both"));
    }
  }

  /** Signs the certificate for the first key of a member. */
  public X509Certificate issue(
      PublicKey member, String name, boolean readOnly, Duration lifetime, Instant now)
      throws IOException {
    return issue(member, PeerIds.of(member), name, readOnly, lifetime, now);
  }

  /**
   * Signs the certificate for any key of a member. It ends no later than the root certificate.
   *
   * @param memberId the peer ID of the member's first key
   */
  public X509Certificate issue(
      PublicKey member,
      PeerId memberId,
      String name,
      boolean readOnly,
      Duration lifetime,
      Instant now)
      throws IOException {
    return issue(member, memberId, name, Member.role(readOnly, false), lifetime, now);
  }

  /** Signs a certificate with any {@linkplain Member#role() role}. */
  public X509Certificate issue(
      PublicKey member, PeerId memberId, String name, String role, Duration lifetime, Instant now)
      throws IOException {
    requireName(name);
    try {
      Instant until = now.plus(lifetime);
      Instant end = certificate.getNotAfter().toInstant();
      JcaX509v3CertificateBuilder builder =
          builder(
              certificate.getSubjectX500Principal(),
              new X500Principal("CN=" + name + ",O=" + network),
              member,
              now.minus(SKEW),
              until.isAfter(end) ? end : until);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(Extension.extendedKeyUsage, false, usageOf(role));
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(
              new GeneralName[] {
                new GeneralName(
                    GeneralName.uniformResourceIdentifier,
                    MemberCertificate.uri(network, name, role)),
                new GeneralName(GeneralName.uniformResourceIdentifier, MemberIds.uri(memberId))
              }));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate.getPublicKey()));
      return signed(builder, key);
    } catch (GeneralSecurityException | CertIOException unusable) {
      throw new IOException("network: cannot sign: " + unusable.getMessage(), unusable);
    }
  }

  /** A leaf's certificate cannot serve, even at a peer that ignores the role. */
  private static ExtendedKeyUsage usageOf(String role) {
    return role.equals(Member.LEAF)
        ? new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth)
        : new ExtendedKeyUsage(
            new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth});
  }

  /** Signs the removal of a member. */
  public Removal remove(PeerId peer, String name, String reason, Instant now) throws IOException {
    try {
      return Removals.sign(key, network, peer, name, reason, now);
    } catch (GeneralSecurityException unusable) {
      throw new IOException("network: cannot sign: " + unusable.getMessage(), unusable);
    }
  }

  /** Signs claims with the next versions, and adds them to a store. */
  public void sign(StatementStore store, List<? extends Claim> claims) throws IOException {
    var _ = store.sign(key, claims);
  }

  /** Signs a claim with a given version, and adds it to a store. */
  public void sign(StatementStore store, long version, Claim claim) throws IOException {
    var _ = store.sign(key, claim, version);
  }

  /** When a member's certificate was issued. */
  public static Instant issuedAt(X509Certificate certificate) {
    return certificate.getNotBefore().toInstant().plus(SKEW);
  }

  /** The content of a certificate of this network. */
  public static Member read(X509Certificate certificate) throws IOException {
    return MemberCertificate.read(certificate)
        .orElseThrow(() -> new IOException("the certificate names no network"));
  }

  private static JcaX509v3CertificateBuilder builder(
      X500Principal issuer, X500Principal subject, PublicKey key, Instant from, Instant until) {
    return new JcaX509v3CertificateBuilder(
        issuer, newSerial(), Date.from(from), Date.from(until), subject, key);
  }

  private static BigInteger newSerial() {
    return new BigInteger(127, new SecureRandom());
  }

  static X509Certificate signed(JcaX509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(new JcaContentSignerBuilder(OwnCertificate.algorithm(key)).build(key)));
    } catch (OperatorCreationException unusable) {
      throw new GeneralSecurityException(unusable.getMessage(), unusable);
    }
  }
}
