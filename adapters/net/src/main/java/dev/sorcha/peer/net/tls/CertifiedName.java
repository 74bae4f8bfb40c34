package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/** The name that a certificate gives a member, both in lists and wherever a member is selected. */
public final class CertifiedName {

  /** What the filters of the APIs and of the libraries take as a name. */
  private static final Pattern SELECTABLE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  private CertifiedName() {}

  /** Returns the name in the Sorcha URI of an admission, or else the one of {@link #ofSubject}. */
  public static Optional<PeerName> of(X509Certificate certificate, Member member) {
    return MemberCertificate.read(certificate).isPresent()
        ? Optional.of(new PeerName(member.name(), true))
        : ofSubject(certificate);
  }

  /**
   * Returns the common name, with hyphens for its spaces. One with other characters becomes the
   * display name of the short ID, because replacing them could give two members the same name.
   */
  public static Optional<PeerName> ofSubject(X509Certificate certificate) {
    return commonName(certificate.getSubjectX500Principal())
        .map(common -> {
          String word = common.replace(' ', '-');
          return SELECTABLE.matcher(word).matches()
              ? new PeerName(word, true)
              : new PeerName(PeerIds.of(certificate).shortHex(), true, common);
        });
  }

  /** Returns the most specific common name, which is untrusted text. */
  static Optional<String> commonName(X500Principal subject) {
    String name = "";
    for (RDN part : X500Name.getInstance(subject.getEncoded()).getRDNs()) {
      for (AttributeTypeAndValue attribute : part.getTypesAndValues()) {
        if (attribute.getType().equals(BCStyle.CN)
            && attribute.getValue() instanceof ASN1String text) {
          name = text.getString();
        }
      }
    }
    return Optional.of(name).filter(it -> !it.isBlank());
  }
}
