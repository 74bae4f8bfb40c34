package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.base.facts.Member;
import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;

/**
 * The URI in the certificate of a member: {@code sorcha://NETWORK/ROLE/NAME}, in the manner of
 * SPIFFE. An authority writes it as a subject alternative name.
 */
public final class MemberCertificate {

  /** Network and member names: lower-case letters, digits and hyphens; members also dots. */
  public static final Pattern NETWORK = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");

  public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  /** The case of the scheme and the host does not matter (RFC 5280, 7.4). */
  private static final Pattern ROLE_URI =
      Pattern.compile("(?i:sorcha://(" + NETWORK + "))/(full|read-only|leaf)/(" + NAME + ")");

  private static final Pattern ROLE_SCHEME = Pattern.compile("(?i)\\s*sorcha:");

  /** The longest part of a malformed URI that an error message quotes. */
  private static final int MAX_QUOTED = 100;

  private MemberCertificate() {}

  public static String uri(String network, String name, boolean readOnly) {
    return uri(network, name, Member.role(readOnly, false));
  }

  static String uri(String network, String name, String role) {
    return "sorcha://" + network + "/" + role + "/" + name;
  }

  /** Whether a certificate has the role of a leaf. Its signature is not checked. */
  public static boolean isLeaf(X509Certificate certificate) {
    return read(certificate).filter(Member::isLeaf).isPresent();
  }

  /** Returns the first membership; empty if there is none, or if a Sorcha URI is malformed. */
  public static Optional<Member> read(X509Certificate certificate) {
    try {
      return memberships(certificate).stream().findFirst();
    } catch (CertificateParsingException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Returns one membership for each Sorcha URI.
   *
   * @throws CertificateParsingException if one of them is malformed. It may have been meant to
   *     restrict the holder, so it must not be ignored
   */
  public static List<Member> memberships(X509Certificate certificate)
      throws CertificateParsingException {
    List<Member> memberships = new ArrayList<>();
    for (String uri : uris(certificate)) {
      Matcher parts = ROLE_URI.matcher(uri);
      if (parts.matches()) {
        memberships.add(
            new Member(
                parts.group(1).toLowerCase(Locale.ROOT),
                parts.group(3),
                parts.group(2).equals("read-only"),
                certificate.getNotAfter().toInstant(),
                parts.group(2).equals(Member.LEAF)));
      } else if (ROLE_SCHEME.matcher(uri).lookingAt()) {
        throw new CertificateParsingException(
            "certificate URI: '%s' (expected: sorcha://NETWORK/ROLE/NAME with the role full or read-only)"
                .formatted(
                    uri.substring(0, Math.min(uri.length(), MAX_QUOTED))
                        .replaceAll("[^ -~]", "?")));
      }
    }
    return memberships;
  }

  /** The JDK hides all alternative names if one of them is not a valid URI, so it is not asked. */
  private static List<String> uris(X509Certificate certificate) throws CertificateParsingException {
    byte[] extension = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
    if (extension == null) {
      return List.of();
    }
    try {
      return Arrays.stream(
              GeneralNames.getInstance(JcaX509ExtensionUtils.parseExtensionValue(extension))
                  .getNames())
          .filter(name -> name.getTagNo() == GeneralName.uniformResourceIdentifier)
          .map(name -> ASN1IA5String.getInstance(name.getName()).getString())
          .toList();
    } catch (IOException | RuntimeException damaged) {
      // Bouncy Castle also throws unchecked exceptions for damaged content.
      throw new CertificateParsingException(
          "the alternative names in the certificate cannot be read", damaged);
    }
  }

  /** Whether a time lies between the start and the end of a certificate. */
  public static boolean isValidAt(X509Certificate certificate, Instant time) {
    return !time.isBefore(certificate.getNotBefore().toInstant())
        && time.isBefore(certificate.getNotAfter().toInstant());
  }
}
