package dev.sorcha.peer.net.tls;

import static dev.sorcha.peer.net.tls.TestCertificate.NOW;
import static dev.sorcha.peer.net.tls.TestCertificate.authority;
import static dev.sorcha.peer.net.tls.TestCertificate.certificates;
import static dev.sorcha.peer.net.tls.TestCertificate.directory;
import static dev.sorcha.peer.net.tls.TestCertificate.dns;
import static dev.sorcha.peer.net.tls.TestCertificate.node;
import static dev.sorcha.peer.net.tls.TestCertificate.uri;
import static dev.sorcha.peer.net.tls.TestCertificate.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.sorcha.peer.base.facts.Admission.Admitted;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.tls.TrustRules.Mode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The verdicts of a node in the network {@code acme} that trusts a company's authorities. */
final class TrustRulesTest {

  private final TestCertificate root = authority("O=Acme,CN=Root").selfSigned();
  private final TestCertificate issuing = authority("O=Acme,CN=Issuing").signedBy(root);
  private final TestCertificate laptop = node("O=Acme,CN=laptop").signedBy(issuing);

  private Instant now = NOW;
  private Mode mode = Mode.CA;
  private Optional<Path> lists = Optional.empty();
  private Optional<Path> allowed = Optional.empty();

  @TempDir private Path folder;

  TrustRulesTest() throws Exception {}

  private TrustRules trusting(TestCertificate... bundle) throws IOException {
    return TrustRules.of(
        new TrustRules.Sources(
            "acme", "acme", mode, certificates(List.of(bundle)), allowed, lists, Optional.empty()),
        () -> now);
  }

  private void publish(X509CRL... all) throws IOException {
    lists = Optional.of(write(folder.resolve("lists.crl"), List.of(all)));
  }

  private static String verdict(TrustRules rules, TestCertificate... chain) {
    return verdict(rules, "acme", chain);
  }

  /** Returns the role, or the reason for the refusal. */
  private static String verdict(TrustRules rules, String network, TestCertificate... chain) {
    return switch (rules.judge(certificates(List.of(chain)), network)) {
      case Admitted(var member) -> member.map(Member::role).orElse("stranger");
      case Refused refused -> refused.why().word();
    };
  }

  private static PeerId id(TestCertificate holder) {
    return PeerIds.of(holder.certificate());
  }

  @ParameterizedTest
  @CsvSource({
    "'', acme, full",
    "'', staging, other-network",
    "'', '', other-network",
    "sorcha://acme/full/lab, acme, full",
    "sorcha://acme/full/lab, '', full",
    "sorcha://acme/full/lab, staging, other-network",
    "sorcha://acme/read-only/lab, acme, read-only",
    "SORCHA://ACME/read-only/lab, acme, read-only",
    "sorcha://Other/full/lab, acme, other-network",
    "sorcha://acme/readonly/lab, acme, wrong-usage",
    "sorcha://acme/read-only/team/lab, acme, wrong-usage",
    "sorcha://acme/read only/lab, acme, wrong-usage",
    "sorcha://acme/leaf/lab, acme, wrong-usage",
    "sorcha:acme, acme, wrong-usage",
    "spiffe://acme/lab, acme, full"
  })
  void uriAndNetworkNameDecide(String uri, String network, String expected) throws Exception {
    var peer = node("CN=lab").named(uri.isEmpty() ? dns("lab.example") : uri(uri)).signedBy(root);

    assertThat(verdict(trusting(root), network, peer)).isEqualTo(expected);
  }

  @Test
  void allowListVouchesForALegacyPeerThatNamesNoNetwork() throws Exception {
    allowed = Optional.of(Files.writeString(folder.resolve("peers.txt"), id(laptop).hex()));

    assertThat(verdict(trusting(issuing), "", laptop)).isEqualTo("full");
    assertThat(verdict(trusting(issuing), "staging", laptop)).isEqualTo("other-network");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM", "windows-1252"})
  void allowListIsReadInTheEncodingsOfEditors(String encoding) throws Exception {
    String text = id(laptop).hex() + " # Büro\r\n";
    mode = Mode.LIST;
    allowed =
        Optional.of(Files.writeString(folder.resolve("peers"), text, Charset.forName(encoding)));

    assertThat(verdict(trusting(), laptop)).isEqualTo("stranger");
    assertThat(verdict(trusting(), issuing)).isEqualTo("not-listed");
  }

  @Test
  void mistakeInAnAllowListKeepsNoDeletedPeer() throws Exception {
    mode = Mode.LIST;
    allowed = Optional.of(Files.writeString(folder.resolve("peers"), id(laptop).hex()));
    TrustRules rules = trusting();
    assertThat(verdict(rules, laptop)).isEqualTo("stranger");

    Files.writeString(allowed.get(), "no ID\n" + id(issuing).hex());

    assertThat(rules.refresh()).containsExactly(id(laptop));
    assertThat(rules.listedKeys()).containsExactly(id(issuing));
    assertThat(rules.fileProblems()).singleElement().asString().contains("line 1");
  }

  @Test
  void damagedRevocationListAdmitsNobody() throws Exception {
    publish(root.revoke(), issuing.revoke(laptop));
    TrustRules rules = trusting(root);

    publish(root.revoke());
    Files.writeString(lists.orElseThrow(), "-----BEGIN X509 CRL-----\n", StandardOpenOption.APPEND);
    rules.refresh();

    assertThat(rules.fileProblems()).hasSize(1);
    assertThat(verdict(rules, laptop, issuing)).isEqualTo("revoked");
  }

  @Test
  void listOfAnIntermediateEndsTheLinksOfWhomItRevokes() throws Exception {
    var server = node("O=Acme,CN=server").signedBy(issuing);
    publish(root.revoke());
    TrustRules rules = trusting(root);
    assertThat(verdict(rules, laptop, issuing)).isEqualTo("full");
    assertThat(verdict(rules, server, issuing)).isEqualTo("full");

    publish(root.revoke(), issuing.revoke(laptop));

    assertThat(rules.refresh()).containsExactly(id(laptop));
    assertThat(verdict(rules, laptop, issuing)).isEqualTo("revoked");
    assertThat(verdict(trusting(root), laptop, issuing)).isEqualTo("revoked");
    assertThat(rules.refresh()).isEmpty();
  }

  @Test
  void issuingAuthorityInTheBundleIsChecked() throws Exception {
    var expired = authority("O=Acme,CN=Old").valid(-9, -1).signedBy(root);
    var limited = authority("O=Acme,CN=Limited").permitting(directory("O=Partner")).signedBy(root);
    assertThat(verdict(trusting(root, issuing), laptop)).isEqualTo("full");
    publish(root.revoke(issuing));
    TrustRules rules = trusting(root, issuing, expired, limited);

    assertThat(verdict(rules, laptop)).isEqualTo("revoked");
    assertThat(verdict(rules, node("CN=a").signedBy(expired))).isEqualTo("expired");
    assertThat(verdict(rules, node("O=Acme,CN=a").signedBy(limited))).isEqualTo("broken-chain");
    assertThat(verdict(rules, node("O=Partner,CN=a").signedBy(limited))).isEqualTo("full");
  }

  @Test
  void issuingAuthorityAloneCanBeTrusted() throws Exception {
    publish(issuing.revoke());
    TrustRules rules = trusting(issuing);

    assertThat(verdict(rules, laptop)).isEqualTo("full");
    assertThat(verdict(rules, laptop, issuing, root)).isEqualTo("full");
    assertThat(verdict(rules, node("CN=a").signedBy(root), root)).isEqualTo("not-a-member");
  }

  @Test
  void renewedAuthorityReplacesAnExpiredOneInTheBundle() throws Exception {
    var old = authority("O=Acme,CN=Root").keyOf(root).valid(-9, -1).selfSigned();

    assertThat(verdict(trusting(old), laptop, issuing)).isEqualTo("expired");
    assertThat(verdict(trusting(old, root), laptop, issuing)).isEqualTo("full");
    assertThat(
            Authorities.ofNetwork(old.certificate())
                .check(certificates(List.of(node("CN=a").signedBy(root))), Optional.empty(), NOW))
        .isInstanceOf(Authorities.Valid.class);
  }

  @Test
  void dnsConstraintsDoNotApplyToACommonNameThatIsNoHost() throws Exception {
    var limited = authority("CN=Limited").permitting(dns("acme.example")).signedBy(root);
    var outside = node("CN=lab-2").named(dns("lab.other.example")).signedBy(limited);
    TrustRules rules = trusting(limited);

    assertThat(verdict(rules, node("CN=lab-2").signedBy(limited))).isEqualTo("full");
    assertThat(verdict(rules, outside)).isEqualTo("broken-chain");
    var below = authority("CN=ACME-CA").signedBy(limited);
    assertThat(verdict(rules, node("CN=lab.acme.example").signedBy(below), below))
        .isEqualTo("full");
    assertThat(verdict(rules, node("CN=lab.other.example").signedBy(below), below))
        .isEqualTo("broken-chain");
  }

  @Test
  void authorityWhosePermittedNamesAreAllExcludedCanIssueNone() throws Exception {
    var top = authority("CN=Top").excluding(dns("partner.example")).selfSigned();
    var empty = authority("CN=Partner").permitting(dns("partner.example")).signedBy(top);
    var usable = authority("CN=Acme").permitting(dns("acme.example")).signedBy(top);
    TrustRules rules = trusting(top);

    for (var named :
        List.of(node("CN=lab-2").named(dns("lab.acme.example")), node("CN=lab.acme.example"))) {
      assertThat(verdict(rules, named.signedBy(empty), empty)).isEqualTo("broken-chain");
      assertThat(verdict(rules, named.signedBy(usable), usable)).isEqualTo("full");
    }
  }

  @Test
  void forgedListIsNeverTakenForAnEmptyOne() throws Exception {
    publish(authority("O=Acme,CN=Issuing").selfSigned().revoke());

    assertThat(verdict(trusting(root), laptop, issuing)).isEqualTo("broken-chain");
    assertThat(verdict(trusting(root), node("CN=a").signedBy(root))).isEqualTo("full");
    assertThatIOException()
        .isThrownBy(() -> trusting(root, issuing))
        .withMessageContaining("has no trusted signature");
  }

  @Test
  void laterListReleasesAHold() throws Exception {
    X509CRL hold = issuing.list(-2, CRLReason.certificateHold, laptop);
    publish(hold);
    assertThat(verdict(trusting(issuing), laptop)).isEqualTo("revoked");

    publish(issuing.list(-1, CRLReason.removeFromCRL, laptop), hold);
    assertThat(verdict(trusting(issuing), laptop)).isEqualTo("full");
  }

  @Test
  void outdatedListStaysInForceAndIsReported() throws Exception {
    publish(issuing.revoke(laptop));
    TrustRules rules = trusting(issuing);
    assertThat(rules.outdatedRevocationLists()).isEmpty();

    now = NOW.plus(Duration.ofDays(8));

    assertThat(rules.outdatedRevocationLists()).singleElement().asString().contains("CN=Issuing");
    assertThat(verdict(rules, laptop)).isEqualTo("revoked");
    assertThat(verdict(rules, node("CN=a").signedBy(issuing))).isEqualTo("full");
  }

  @Test
  void revokingAnEarlierCertificateOfTheSameKeyEndsTheLink() throws Exception {
    var readOnly =
        node("CN=laptop").keyOf(laptop).named(uri("sorcha://acme/read-only/a")).signedBy(issuing);
    publish(issuing.revoke());
    TrustRules rules = trusting(issuing);
    assertThat(verdict(rules, laptop)).isEqualTo("full");
    assertThat(verdict(rules, readOnly)).isEqualTo("read-only");
    assertThat(rules.refresh()).isEmpty();

    publish(issuing.revoke(laptop));

    assertThat(rules.refresh()).containsExactly(id(laptop));
    assertThat(verdict(rules, readOnly)).isEqualTo("read-only");
  }

  @Test
  void linkEndsWhenAnIssuerExpiresUnlessThePeerHasRenewed() throws Exception {
    var brief = authority("CN=Brief").valid(-1, 1).signedBy(root);
    var idle = node("CN=idle").signedBy(brief);
    TrustRules rules = trusting(root, issuing, brief);
    assertThat(verdict(rules, idle)).isEqualTo("full");
    assertThat(verdict(rules, node("CN=laptop").keyOf(laptop).signedBy(brief))).isEqualTo("full");
    assertThat(verdict(rules, laptop)).isEqualTo("full");
    assertThat(rules.refresh()).isEmpty();

    now = NOW.plus(Duration.ofDays(2));

    assertThat(rules.refresh()).containsExactly(id(idle));
  }

  @Test
  void peerWithTooManyCertificatesToWatchMustConnectAgain() throws Exception {
    TrustRules rules = trusting(issuing);
    for (int i = 0; i <= AdmittedPeers.MAX_PER_PEER; i++) {
      assertThat(rules.refresh()).isEmpty();
      assertThat(verdict(rules, node("CN=a").keyOf(laptop).signedBy(issuing))).isEqualTo("full");
    }

    assertThat(rules.refresh()).containsExactly(id(laptop));
  }

  @Test
  void distributionPointIsNeverContacted() throws Exception {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      server.configureBlocking(false);
      String url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/issuing.crl";
      var point =
          new DistributionPoint(new DistributionPointName(new GeneralNames(uri(url))), null, null);
      var peer =
          node("CN=a")
              .with(
                  Extension.cRLDistributionPoints,
                  new CRLDistPoint(new DistributionPoint[] {point}))
              .signedBy(issuing);
      publish(root.revoke());

      assertThat(verdict(trusting(root), peer, issuing)).isEqualTo("full");
      assertThat(server.accept()).isNull();
    }
  }
}
