package dev.sorcha.peer.net.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.internal.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1SequenceParser;
import org.bouncycastle.asn1.ASN1StreamParser;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * One revocation list, with eight bytes for each entry. The JDK's {@link X509CRL} needs some 700,
 * so a large list would not fit into a node's heap. The entries are therefore read as a stream, and
 * the JDK parses only the rest.
 */
final class RevocationList {

  /** No list is shorter, because its signature alone takes 64 bytes. */
  private static final int MIN_LIST_BYTES = 100;

  /** What a list says about a certificate. */
  enum Entry {
    REVOKED(0),
    ON_HOLD(1),
    RELEASED(2);

    private final byte tag;

    Entry(int tag) {
      this.tag = (byte) tag;
    }
  }

  /**
   * A list with the bytes that its signature covers, which are as large as the file.
   *
   * @param bytes a view that nobody changes
   * @param der such a view of the whole list
   */
  record Signed(RevocationList list, ByteBuffer bytes, ByteBuffer der) {

    boolean isSignedBy(PublicKey key) {
      X509CRL head = list.head;
      try {
        Signature signature = Signature.getInstance(head.getSigAlgName());
        if (head.getSigAlgName().equals(PSS)) {
          AlgorithmParameters parameters = AlgorithmParameters.getInstance(PSS);
          parameters.init(head.getSigAlgParams());
          signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
        }
        signature.initVerify(key);
        signature.update(bytes.duplicate());
        return signature.verify(head.getSignature());
      } catch (GeneralSecurityException | IOException otherKey) {
        return false;
      }
    }
  }

  private static final String PSS = "RSASSA-PSS";

  /** The extensions that a complete list may mark as critical. */
  private static final List<String> UNDERSTOOD =
      List.of(
          Extension.issuingDistributionPoint.getId(),
          Extension.cRLNumber.getId(),
          Extension.authorityKeyIdentifier.getId(),
          Extension.issuerAlternativeName.getId());

  /** The list without its entries. */
  private final X509CRL head;

  /** The {@linkplain #key keys} of the entries, sorted. */
  private final long[] keys;

  private final ListEdition edition;

  private RevocationList(X509CRL head, long[] keys) {
    this.head = head;
    this.keys = keys;
    byte[] number = head.getExtensionValue(Extension.cRLNumber.getId());
    this.edition =
        new ListEdition(
            number == null
                ? ListEdition.UNNUMBERED
                : ASN1Integer.getInstance(ASN1OctetString.getInstance(number).getOctets())
                    .getValue(),
            head.getThisUpdate().toInstant(),
            keys.length);
  }

  X500Principal issuer() {
    return head.getIssuerX500Principal();
  }

  Instant thisUpdate() {
    return head.getThisUpdate().toInstant();
  }

  Optional<Instant> nextUpdate() {
    return Optional.ofNullable(head.getNextUpdate()).map(date -> date.toInstant());
  }

  ListEdition edition() {
    return edition;
  }

  /** Tells the lists of an issuer apart if it divides its certificates among them (5.2.5). */
  byte[] scope() {
    return Objects.requireNonNullElse(
        head.getExtensionValue(Extension.issuingDistributionPoint.getId()), new byte[0]);
  }

  /** Whether it stands on its own: it is no delta list (5.2.4), and all of it is understood. */
  boolean isComplete() {
    Set<String> critical = head.getCriticalExtensionOIDs();
    return head.getExtensionValue(Extension.deltaCRLIndicator.getId()) == null
        && (critical == null || UNDERSTOOD.containsAll(critical))
        && edition.number().bitLength() < Byte.SIZE * ListEdition.MAX_NUMBER_BYTES;
  }

  /** Whether it takes the place of another list of the same signer. */
  boolean replaces(RevocationList other) {
    return isComplete() && Arrays.equals(scope(), other.scope()) && edition.isAfter(other.edition);
  }

  Optional<Entry> entryOf(X509Certificate certificate) {
    byte[] issuer = canonical(certificate.getIssuerX500Principal());
    return Arrays.stream(Entry.values())
        .filter(
            it -> Arrays.binarySearch(keys, key(issuer, certificate.getSerialNumber(), it)) >= 0)
        .findFirst();
  }

  /** Returns 64 bits of a hash. With 500,000 entries, one look-up in 10^13 matches by chance. */
  private static long key(byte[] issuer, BigInteger serial, Entry entry) {
    SHA256Digest digest = new SHA256Digest();
    byte[] number = serial.toByteArray();
    digest.update(entry.tag);
    digest.update((byte) number.length);
    digest.update(number, 0, number.length);
    digest.update(issuer, 0, issuer.length);
    byte[] hash = new byte[digest.getDigestSize()];
    digest.doFinal(hash, 0);
    return ByteBuffer.wrap(hash).getLong();
  }

  private static byte[] canonical(X500Principal name) {
    return name.getName(X500Principal.CANONICAL).getBytes(UTF_8);
  }

  /** Reads all lists of a file in PEM or DER, and refuses one with any other block. */
  static List<Signed> parseAll(byte[] file) throws IOException {
    refuseZeroedRegion(file);
    List<Signed> lists = new ArrayList<>();
    for (Pem.Block block : Pem.blocks(file)) {
      try {
        for (int at = 0; at < block.der().length; ) {
          at = parse(block.der(), at, lists);
        }
      } catch (IOException
          | GeneralSecurityException
          | RuntimeException
          | StackOverflowError malformed) {
        // Bouncy Castle reports an unexpected structure with several unchecked exceptions, and
        // parses nested ones by recursion.
        throw new IOException(block.name() + " is not a valid revocation list", malformed);
      }
    }
    return lists;
  }

  /** A crash can leave zeros in place of an appended list, which would pass for white space. */
  private static void refuseZeroedRegion(byte[] file) throws IOException {
    int zeros = 0;
    for (int at = 0; at < file.length; at++) {
      zeros = file[at] == 0 ? zeros + 1 : 0;
      if (zeros == MIN_LIST_BYTES) {
        throw new IOException(
            "zeros begin at byte " + (at + 1 - zeros) + ", so a list may be lost");
      }
    }
  }

  /** Adds the lists of one DER object (RFC 5280, 5.1), and returns where it ends. */
  private static int parse(byte[] der, int from, List<Signed> lists)
      throws IOException, GeneralSecurityException {
    var in = new ByteArrayInputStream(der, from, der.length - from);
    var outer = (ASN1SequenceParser) new ASN1StreamParser(in).readObject();
    int start = der.length - in.available();
    ASN1Encodable first = outer.readObject();
    if (first instanceof ASN1ObjectIdentifier) {
      // A PKCS #7 container.
      for (CRL each : parseWithJdk(Arrays.copyOfRange(der, from, der.length))) {
        parse(((X509CRL) each).getEncoded(), 0, lists);
      }
      return der.length;
    }
    var signed = (ASN1SequenceParser) first;
    ASN1EncodableVector fields = new ASN1EncodableVector();
    long[] keys = {};
    int dateAt = 0;
    for (ASN1Encodable field = signed.readObject(); field != null; field = signed.readObject()) {
      if (dateAt > 0 && field instanceof ASN1SequenceParser entries) {
        byte[] issuer = fields.get(dateAt - 1).toASN1Primitive().getEncoded();
        keys = keysOf(entries, new X500Principal(issuer));
        continue;
      }
      if (dateAt == 0 && (field instanceof ASN1UTCTime || field instanceof ASN1GeneralizedTime)) {
        dateAt = fields.size();
      }
      fields.add(field.toASN1Primitive());
    }
    ByteBuffer covered = ByteBuffer.wrap(der, start, der.length - in.available() - start);
    ASN1EncodableVector head = new ASN1EncodableVector();
    head.add(new DLSequence(fields));
    for (ASN1Encodable field = outer.readObject(); field != null; field = outer.readObject()) {
      head.add(field.toASN1Primitive());
    }
    X509CRL parsed = (X509CRL) parseWithJdk(new DLSequence(head).getEncoded()).getFirst();
    ByteBuffer whole = ByteBuffer.wrap(der, from, der.length - in.available() - from);
    lists.add(new Signed(new RevocationList(parsed, keys), covered, whole));
    return der.length - in.available();
  }

  private static List<CRL> parseWithJdk(byte[] der) throws GeneralSecurityException {
    return List.copyOf(
        CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(der)));
  }

  private static long[] keysOf(ASN1SequenceParser entries, X500Principal listIssuer)
      throws IOException {
    LongStream.Builder keys = LongStream.builder();
    byte[] issuer = canonical(listIssuer);
    for (ASN1Encodable next = entries.readObject(); next != null; next = entries.readObject()) {
      var entry = TBSCertList.CRLEntry.getInstance(next.toASN1Primitive());
      Extensions extensions = entry.getExtensions();
      // In an indirect list, an issuer also applies to the entries that follow (RFC 5280, 5.3.3).
      GeneralNames named = GeneralNames.fromExtensions(extensions, Extension.certificateIssuer);
      if (named != null) {
        issuer =
            canonical(
                new X500Principal(named.getNames()[0].getName().toASN1Primitive().getEncoded()));
      }
      keys.add(key(issuer, entry.getUserCertificate().getValue(), meaning(extensions)));
    }
    return keys.build().sorted().toArray();
  }

  private static Entry meaning(Extensions extensions) {
    CRLReason reason =
        CRLReason.getInstance(Extensions.getExtensionParsedValue(extensions, Extension.reasonCode));
    return switch (reason == null ? CRLReason.unspecified : reason.getValue().intValue()) {
      case CRLReason.certificateHold -> Entry.ON_HOLD;
      case CRLReason.removeFromCRL -> Entry.RELEASED;
      default -> Entry.REVOKED;
    };
  }
}
