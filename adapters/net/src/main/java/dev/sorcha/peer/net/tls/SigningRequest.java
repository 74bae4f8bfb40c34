package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.keys.OwnCertificate;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import java.io.IOException;
import java.security.PublicKey;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/** A request by which a company's authority signs a certificate for a node's key (PKCS #10). */
public final class SigningRequest {

  private SigningRequest() {}

  /**
   * Makes a request in PEM with both usages that a node needs.
   *
   * @param network name of the network, or empty
   * @param name name of the node in the certificate, or empty; with a network it also gets the URI
   *     of a member
   * @param readOnly whether that URI asks for the read-only role
   * @throws IOException if a name is not permitted
   */
  public static String of(NodeIdentity identity, String network, String name, boolean readOnly)
      throws IOException {
    if (!network.isEmpty() && !MemberCertificate.NETWORK.matcher(network).matches()) {
      throw new IOException(
          "--network: '"
              + network
              + "' (expected: 1 to 63 lower-case letters, digits and hyphens, without a hyphen at"
              + " the beginning)");
    }
    if (!name.isEmpty() && !MemberCertificate.NAME.matcher(name).matches()) {
      throw new IOException(
          "--name: '"
              + name
              + "' (expected: 1 to 63 ASCII letters, digits, dots, hyphens and underscores)");
    }
    X500Principal subject =
        new X500Principal(
            "CN="
                + (name.isEmpty() ? "sorcha-peer" : name)
                + (network.isEmpty() ? "" : ",O=" + network));
    PublicKey key = identity.certificate().getPublicKey();
    try {
      ExtensionsGenerator wanted = new ExtensionsGenerator();
      wanted.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      wanted.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
      if (!network.isEmpty() && !name.isEmpty()) {
        wanted.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(
                new GeneralName(
                    GeneralName.uniformResourceIdentifier,
                    MemberCertificate.uri(network, name, readOnly))));
      }
      return KeyFiles.pem(
          new JcaPKCS10CertificationRequestBuilder(subject, key)
              .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, wanted.generate())
              .build(
                  new JcaContentSignerBuilder(OwnCertificate.algorithm(identity.key()))
                      .build(identity.key())));
    } catch (OperatorCreationException unusable) {
      throw new IOException("node.key cannot sign: " + unusable.getMessage(), unusable);
    }
  }
}
