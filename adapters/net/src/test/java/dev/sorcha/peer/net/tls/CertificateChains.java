package dev.sorcha.peer.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.OwnCertificate;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.support.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Certificates in DER, one after the other. A private network admits only those that its authority
 * signed; every refusal has a reason.
 */
public final class CertificateChains implements FuzzTarget {

  private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

  /** Longest reason: names in certificates are the peer's choice. */
  private static final int MAX_DETAIL = 5_000;

  private final X509Certificate authority;
  private final X509Certificate member;
  private final X509Certificate outsider;
  private final TrustRules closed;
  private final TrustRules open = TrustRules.open("");

  /** Certificates that the authority signed. */
  private final Set<List<Byte>> signed = new HashSet<>();

  public CertificateChains() throws Exception {
    Path folder = Files.createTempDirectory("fuzz-authority");
    Path key = folder.resolve("ca.key");
    Path certificate = folder.resolve("ca.crt");
    Authority issuer = Authority.create("acme", key, certificate, new char[0], NOW);
    Files.delete(key);
    Files.delete(certificate);
    Files.delete(folder);
    KeyPair own = KeyFiles.newKey();
    authority = issuer.certificate();
    member = issuer.issue(own.getPublic(), "lab-2", false, Duration.ofDays(90), NOW);
    outsider = OwnCertificate.issue(own.getPrivate());
    signed.add(boxed(member.getTBSCertificate()));
    closed =
        TrustRules.of(
            new TrustRules.Sources(
                "acme",
                "acme",
                TrustRules.Mode.CA,
                List.of(authority),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            InstantSource.fixed(NOW));
  }

  private static List<Byte> boxed(byte[] bytes) {
    List<Byte> boxed = new ArrayList<>();
    for (byte one : bytes) {
      boxed.add(one);
    }
    return boxed;
  }

  @Override
  public List<byte[]> examples() throws Exception {
    ByteArrayOutputStream chain = new ByteArrayOutputStream();
    chain.writeBytes(member.getEncoded());
    chain.writeBytes(authority.getEncoded());
    return List.of(
        outsider.getEncoded(), member.getEncoded(), chain.toByteArray(), authority.getEncoded());
  }

  @Override
  public void check(byte[] input) throws Exception {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    ByteArrayInputStream in = new ByteArrayInputStream(input);
    List<X509Certificate> chain = new ArrayList<>();
    try {
      while (in.available() > 0 && chain.size() < 6) {
        chain.add((X509Certificate) factory.generateCertificate(in));
      }
    } catch (CertificateException unreadable) {
      // The ones before it may still be a chain.
    }
    if (chain.isEmpty()) {
      return;
    }
    assertThat(PeerIds.of(chain.getFirst()).hex()).hasSize(64);
    hasReason(open.judge(chain, ""));
    Admission admission = closed.judge(chain, "acme");
    hasReason(admission);
    if (admission instanceof Admission.Admitted) {
      assertThat(signed).contains(boxed(chain.getFirst().getTBSCertificate()));
    }
  }

  private static void hasReason(Admission admission) {
    if (admission instanceof Admission.Refused refused) {
      assertThat(refused.detail()).isNotBlank().hasSizeLessThan(MAX_DETAIL);
    }
  }
}
