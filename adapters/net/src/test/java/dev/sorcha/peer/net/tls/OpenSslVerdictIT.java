package dev.sorcha.peer.net.tls;

import static dev.sorcha.peer.net.tls.TestCertificate.certificates;
import static dev.sorcha.peer.net.tls.TestCertificate.directory;
import static dev.sorcha.peer.net.tls.TestCertificate.dns;
import static dev.sorcha.peer.net.tls.TestCertificate.uri;
import static dev.sorcha.peer.net.tls.TestCertificate.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.support.OpenSsl;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For generated certificate chains, the node's verdict equals that of {@code openssl verify}. */
@Tag("system")
final class OpenSslVerdictIT {

  private static final int CASES = Integer.getInteger("cases", 150);

  private static final List<GeneralName> SUBTREES =
      List.of(
          directory("O=Acme"),
          directory("O=Partner"),
          dns("acme.example"),
          dns("partner.example"),
          uri("acme"),
          uri("beta"));

  @TempDir private Path folder;

  @Test
  @Tag("random")
  void verdictsAreEqual() throws Exception {
    long seed = Seeds.next(5280);
    Random random = new Random(seed);
    Map<String, Integer> verdicts = new TreeMap<>();
    for (int i = 0; i < CASES; i++) {
      Case drawn = new Case(random);
      Admission node = drawn.askNode();
      Optional<String> refusal = drawn.askOpenSsl();
      assertThat(node instanceof Refused)
          .as("-Dseed=%d, case %d: %s%nnode: %s%nopenssl: %s", seed, i, drawn.notes, node, refusal)
          .isEqualTo(refusal.isPresent());
      verdicts.merge(node instanceof Refused it ? it.why().word() : "accepted", 1, Integer::sum);
    }

    System.out.println("verdicts: " + verdicts);
    assertThat(verdicts.get("accepted")).isBetween(CASES / 5, CASES * 4 / 5);
    assertThat(verdicts)
        .containsKeys(
            "expired", "not-yet-valid", "revoked", "broken-chain", "wrong-usage", "not-a-member");
  }

  /** A root, up to two intermediates and a node, with faults and constraints at any level. */
  private final class Case {
    private final Random random;
    private final List<String> notes = new ArrayList<>();
    private final List<TestCertificate> levels = new ArrayList<>();
    private final List<TestCertificate> bundle = new ArrayList<>();
    private final List<TestCertificate> sent = new ArrayList<>();
    private final List<X509CRL> lists = new ArrayList<>();

    /** OpenSSL needs a list of every issuer. To the node, a missing list is an empty one. */
    private final List<X509CRL> paddedLists = new ArrayList<>();

    private final boolean withoutRoot;

    Case(Random random) throws Exception {
      this.random = random;
      int authorities = 1 + random.nextInt(3);
      for (int level = 0; level < authorities; level++) {
        add(authority(level), level);
      }
      add(node(), authorities);
      withoutRoot = authorities > 1 && chance(6, 0, "is not trusted, but the next level is");
      int top = withoutRoot ? 1 : 0;
      bundle.add(levels.get(top));
      for (int level = top + 1; level < authorities; level++) {
        place(level);
      }
      if (chance(5, top, "is also sent")) {
        sent.add(levels.get(top));
      }
      for (int level = top; level < authorities; level++) {
        revoke(level);
      }
    }

    private boolean chance(int oneIn, int level, String note) {
      boolean hit = random.nextInt(oneIn) == 0;
      if (hit) {
        notes.add("level " + level + " " + note);
      }
      return hit;
    }

    private TestCertificate.Builder authority(int level) throws IOException {
      var builder = TestCertificate.authority("O=Acme,CN=Authority-" + level);
      int length = random.nextInt(2);
      if (chance(6, level, "has path length " + length)) {
        builder.with(Extension.basicConstraints, new BasicConstraints(length));
      }
      if (chance(25, level, "may not sign certificates")) {
        builder.with(Extension.keyUsage, new KeyUsage(KeyUsage.cRLSign));
      }
      GeneralName subtree = SUBTREES.get(random.nextInt(SUBTREES.size()));
      if (chance(6, level, "permits " + subtree)) {
        builder.permitting(subtree);
      } else if (chance(8, level, "excludes " + subtree)) {
        builder.excluding(subtree);
      }
      return builder;
    }

    private TestCertificate.Builder node() throws IOException {
      String name = List.of("lab-2", "lab.acme.example").get(random.nextInt(2));
      GeneralName member = uri("sorcha://acme/full/lab-2");
      GeneralName[] names =
          random.nextBoolean()
              ? new GeneralName[] {member}
              : new GeneralName[] {member, dns("lab.acme.example")};
      notes.add("the node is " + name + " " + List.of(names));
      return TestCertificate.node("O=Acme,CN=" + name).named(names);
    }

    private void add(TestCertificate.Builder builder, int level) throws Exception {
      if (chance(25, level, "has expired")) {
        builder.valid(-30, -1);
      } else if (chance(25, level, "is not valid yet")) {
        builder.valid(1, 30);
      }
      if (level == 0) {
        levels.add(builder.selfSigned());
      } else if (level > 1 && chance(40, level, "has a forged signature")) {
        levels.add(builder.signedBy(impostor(levels.getLast())));
      } else {
        levels.add(builder.signedBy(levels.getLast()));
      }
    }

    private TestCertificate impostor(TestCertificate real) throws IOException {
      return new TestCertificate(real.name(), KeyFiles.newKey(), real.certificate());
    }

    /** A bundle has no gaps, and no certificate that its issuer did not sign. */
    private void place(int level) {
      TestCertificate intermediate = levels.get(level);
      boolean fits =
          bundle.contains(levels.get(level - 1))
              && CertificatePaths.hasValidSignatures(
                  certificates(List.of(intermediate, levels.get(level - 1))));
      boolean trusted = fits && chance(2, level, "is in the bundle");
      if (trusted) {
        bundle.add(intermediate);
      }
      if (!chance(trusted ? 2 : 8, level, "is not sent")) {
        sent.add(random.nextInt(sent.size() + 1), intermediate);
      }
    }

    private void revoke(int level) throws Exception {
      TestCertificate issuer = levels.get(level);
      // The node refuses a list that no authority below its anchor can have signed.
      boolean possible =
          bundle.contains(issuer)
              || bundle.stream().anyMatch(one -> one.certificate().getBasicConstraints() != 0);
      if (!possible || chance(3, level, "has no list")) {
        paddedLists.add(issuer.revoke());
        return;
      }
      if (!bundle.contains(issuer) && chance(15, level, "has a forged list")) {
        lists.add(impostor(issuer).revoke());
      } else if (chance(7, level + 1, "is revoked")) {
        lists.add(issuer.revoke(levels.get(level + 1)));
      } else {
        lists.add(issuer.revoke(namesake(issuer)));
      }
      paddedLists.add(lists.getLast());
    }

    /** Another certificate with the node's name, whose revocation must not affect the node. */
    private TestCertificate namesake(TestCertificate issuer) throws Exception {
      return TestCertificate.node(levels.getLast().name().toString()).signedBy(issuer);
    }

    Admission askNode() throws IOException {
      List<TestCertificate> chain = new ArrayList<>(sent);
      chain.addFirst(levels.getLast());
      var sources =
          new TrustRules.Sources(
              "acme",
              "acme",
              TrustRules.Mode.CA,
              certificates(bundle),
              Optional.empty(),
              lists.isEmpty() ? Optional.empty() : Optional.of(write(file("node.crl"), lists)),
              Optional.empty());
      return TrustRules.of(sources, InstantSource.fixed(TestCertificate.NOW))
          .judge(certificates(chain), "acme");
    }

    /** Returns OpenSSL's error; empty if it accepts the chain. */
    Optional<String> askOpenSsl() throws Exception {
      List<String> command = new ArrayList<>(List.of("verify", "-no-CApath", "-no-CAstore"));
      command.addAll(List.of("-attime", String.valueOf(TestCertificate.NOW.getEpochSecond())));
      // With -partial_chain OpenSSL stops at any trusted certificate, so it trusts only the top.
      int trusted = withoutRoot ? 1 : bundle.size();
      List<TestCertificate> untrusted = new ArrayList<>(sent);
      untrusted.addAll(bundle.subList(trusted, bundle.size()));
      command.addAll(
          List.of("-CAfile", pem("bundle.pem", certificates(bundle.subList(0, trusted)))));
      if (withoutRoot) {
        command.add("-partial_chain");
      }
      if (!untrusted.isEmpty()) {
        command.addAll(List.of("-untrusted", pem("untrusted.pem", certificates(untrusted))));
      }
      if (!lists.isEmpty()) {
        // Without the root, OpenSSL cannot verify a list for the anchor, so it gets two runs.
        command.addAll(List.of("-CRLfile", pem("all.crl", paddedLists)));
        command.add(withoutRoot ? "-crl_check" : "-crl_check_all");
      }
      Optional<String> refusal = verify(command, levels.getLast());
      return refusal.isEmpty() && withoutRoot && levels.size() == 4
          ? verify(command, levels.get(2))
          : refusal;
    }

    private Optional<String> verify(List<String> options, TestCertificate target) throws Exception {
      List<String> command = new ArrayList<>(options);
      command.add(pem("target.pem", List.of(target.certificate())));
      try {
        assertThat(OpenSsl.run(command.toArray(String[]::new))).contains(": OK");
        return Optional.empty();
      } catch (IOException refused) {
        assertThat(refused).hasMessageContaining("verification failed");
        return Optional.ofNullable(refused.getMessage());
      }
    }

    private String pem(String name, List<?> objects) throws IOException {
      return write(file(name), objects).toString();
    }

    private Path file(String name) {
      return folder.resolve(name);
    }
  }
}
