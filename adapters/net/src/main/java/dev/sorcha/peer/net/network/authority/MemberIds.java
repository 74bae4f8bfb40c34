package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.core.model.PeerId;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * The member ID in a certificate: the peer ID of the member's first key, as the subject alternative
 * name {@code urn:sorcha:member:ID}. It lets a removal cover a key whose admission was lost.
 */
public final class MemberIds {

  private static final String PREFIX = "urn:sorcha:member:";

  private MemberIds() {}

  static String uri(PeerId member) {
    return PREFIX + member.hex();
  }

  /** Returns the member ID, which a certificate may lack, such as one of another authority. */
  public static Optional<PeerId> of(X509Certificate certificate) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException unreadable) {
      return Optional.empty();
    }
    for (List<?> name : names == null ? List.<List<?>>of() : names) {
      if (name.getFirst().equals(GeneralName.uniformResourceIdentifier)
          && name.get(1) instanceof String text
          && text.startsWith(PREFIX)) {
        return PeerId.named(text.substring(PREFIX.length()));
      }
    }
    return Optional.empty();
  }
}
