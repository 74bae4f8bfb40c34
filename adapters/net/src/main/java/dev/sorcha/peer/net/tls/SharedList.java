package dev.sorcha.peer.net.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.sorcha.peer.client.internal.Pem;
import dev.sorcha.peer.core.model.Sha256;
import dev.sorcha.peer.net.keys.KeyFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * A revocation list in the form in which nodes store it and pass it on: the list in PEM, then the
 * certificates of its signer and of that one's issuers. The first certificate has signed the list.
 * Whether to trust it is left to {@link SharedLists}.
 *
 * @param series names the signer and the scope; a newer list replaces only one of its own series
 */
record SharedList(String series, RevocationList crl, List<X509Certificate> signer, String pem) {

  /** Limit for a list in DER: some 25,000 entries. */
  static final int MAX_LIST_BYTES = 1 << 20;

  private static final int MAX_CERTIFICATES = 5;
  private static final int CRL_SIGN = 6;

  /**
   * Checks a list against its signer.
   *
   * @throws IOException with the reason why it cannot be passed on
   */
  static SharedList of(RevocationList.Signed signed, List<X509Certificate> signer)
      throws IOException {
    RevocationList crl = signed.list();
    X509Certificate first = signer.getFirst();
    if (!crl.isComplete()) {
      throw new IOException("it is a delta list, or has an extension that is not supported");
    }
    if (!crl.issuer().equals(first.getSubjectX500Principal())
        || !signed.isSignedBy(first.getPublicKey())) {
      throw new IOException("its issuer has not signed it");
    }
    if (first.getKeyUsage() != null && !first.getKeyUsage()[CRL_SIGN]) {
      throw new IOException("the certificate of its issuer lacks the key usage cRLSign");
    }
    ByteBuffer whole = signed.der().duplicate();
    byte[] der = new byte[whole.remaining()];
    whole.get(der);
    StringBuilder pem = new StringBuilder(KeyFiles.pem(new PemObject("X509 CRL", der)));
    for (X509Certificate certificate : signer) {
      pem.append(KeyFiles.pem(certificate));
    }
    if (der.length > MAX_LIST_BYTES
        || pem.length() > SharedLists.MAX_TEXT_BYTES
        || signer.size() > MAX_CERTIFICATES) {
      throw new IOException("it is larger than 1 MiB, or its issuer has too long a chain");
    }
    return new SharedList(seriesOf(crl, first), crl, List.copyOf(signer), pem.toString());
  }

  /** Reads and checks the content of a file or of a peer's message. */
  static SharedList parse(byte[] text) throws IOException {
    List<Pem.Block> blocks = Pem.blocks(text);
    if (blocks.size() < 2 || blocks.size() > 1 + MAX_CERTIFICATES) {
      throw new IOException("expected: a list and the certificates of its signer");
    }
    List<RevocationList.Signed> lists = RevocationList.parseAll(blocks.getFirst().der());
    if (lists.size() != 1) {
      throw new IOException(lists.size() + " lists (expected: 1)");
    }
    List<X509Certificate> signer = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Pem.Block block : blocks.subList(1, blocks.size())) {
        signer.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.der())));
      }
    } catch (CertificateException malformed) {
      throw new IOException("a certificate is damaged", malformed);
    }
    return of(lists.getFirst(), signer);
  }

  private static String seriesOf(RevocationList crl, X509Certificate signer) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(signer.getPublicKey().getEncoded());
    digest.update(signer.getSubjectX500Principal().getEncoded());
    digest.update(crl.scope());
    return HexFormat.of().formatHex(digest.digest(), 0, SharedLists.SERIES_BYTES);
  }

  byte[] bytes() {
    return pem.getBytes(US_ASCII);
  }

  /** Whether this authority has signed the list. Only its certificates are covered. */
  boolean isFrom(X509Certificate authority) {
    return CertificatePaths.isSameAuthority(signer.getFirst(), authority);
  }
}
