package dev.sorcha.peer.net.tls;

import static dev.sorcha.peer.net.tls.TestCertificate.NOW;
import static dev.sorcha.peer.net.tls.TestCertificate.authority;
import static dev.sorcha.peer.net.tls.TestCertificate.certificates;
import static dev.sorcha.peer.net.tls.TestCertificate.node;
import static dev.sorcha.peer.net.tls.TestCertificate.uri;
import static dev.sorcha.peer.net.tls.TestCertificate.write;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.net.keys.KeyFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.IssuingDistributionPoint;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which lists a node takes from its peers, when two organisations have an authority each. */
final class SharedListsTest {

  private final TestCertificate alpha = authority("CN=Alpha").selfSigned();
  private final TestCertificate beta = authority("CN=Beta").selfSigned();
  private final TestCertificate ofBeta = node("CN=ledger").signedBy(beta);

  private List<TestCertificate> trusted = List.of(alpha, beta);
  private Optional<Path> given = Optional.empty();
  private Instant now = NOW;

  @TempDir private Path folder;

  SharedListsTest() throws Exception {}

  private TrustRules start(String node) throws IOException {
    return TrustRules.of(
        new TrustRules.Sources(
            "",
            "",
            TrustRules.Mode.CA,
            certificates(trusted),
            Optional.empty(),
            given,
            Optional.empty(),
            Optional.of(folder.resolve(node))),
        () -> now);
  }

  private static Date day(int days) {
    return Date.from(NOW.plus(Duration.ofDays(days)));
  }

  /** Begins a list that is due for an update a week after its day. */
  private static X509v2CRLBuilder list(TestCertificate issuer, int day, TestCertificate... of) {
    var list = new X509v2CRLBuilder(issuer.name(), day(day)).setNextUpdate(day(day + 7));
    for (TestCertificate one : of) {
      list.addCRLEntry(one.certificate().getSerialNumber(), day(day), CRLReason.keyCompromise);
    }
    return list;
  }

  private static X509v2CRLBuilder numbered(int number, X509v2CRLBuilder list) throws IOException {
    return list.addExtension(Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(number)));
  }

  private static X509v2CRLBuilder scoped(int part, X509v2CRLBuilder list) throws IOException {
    var point = new DistributionPointName(new GeneralNames(uri("urn:part:" + part)));
    return list.addExtension(
        Extension.issuingDistributionPoint,
        true,
        new IssuingDistributionPoint(point, false, false));
  }

  private static X509CRLHolder signed(X509v2CRLBuilder list, TestCertificate by) throws Exception {
    return list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(by.key().getPrivate()));
  }

  private static void send(TrustRules to, X509CRLHolder list, TestCertificate... shown)
      throws IOException {
    StringBuilder text = new StringBuilder(KeyFiles.pem(list));
    for (TestCertificate one : shown) {
      text.append(KeyFiles.pem(one.certificate()));
    }
    to.sharedLists().orElseThrow().accept(text.toString().getBytes(US_ASCII));
  }

  private static void send(TrustRules to, X509v2CRLBuilder list, TestCertificate... signer)
      throws Exception {
    send(to, signed(list, signer[0]), signer);
  }

  private static void passOn(TrustRules from, TrustRules to) throws IOException {
    var _ = from.refresh();
    SharedLists lists = from.sharedLists().orElseThrow();
    for (String series : lists.editions().keySet()) {
      to.sharedLists().orElseThrow().accept(lists.textOf(series).orElseThrow());
    }
  }

  private void give(X509CRLHolder list) throws IOException {
    given = Optional.of(write(folder.resolve("given.crl"), List.of(list)));
  }

  private static String verdict(TrustRules rules, TestCertificate... chain) {
    return rules.judge(certificates(List.of(chain)), "") instanceof Refused refused
        ? refused.why().word()
        : "admitted";
  }

  @Test
  void receivedListEndsLinksAndSurvivesARestart() throws Exception {
    TrustRules rules = start("one");
    assertThat(verdict(rules, ofBeta)).isEqualTo("admitted");

    send(rules, list(beta, 0, ofBeta), beta);

    assertThat(rules.refresh()).hasSize(1);
    assertThat(verdict(start("one"), ofBeta)).isEqualTo("revoked");
  }

  @Test
  void laterListWithALowerNumberIsReported() throws Exception {
    send(start("one"), numbered(2, list(beta, 0)), beta);
    give(signed(numbered(1, list(beta, 1, ofBeta)), beta));
    TrustRules rules = start("one");

    var _ = rules.refresh();

    assertThat(rules.fileProblems()).singleElement().asString().contains("CRL number above 2");
  }

  @Test
  void listCoversOnlyTheCertificatesOfItsSigner() throws Exception {
    byte[] other = new GeneralNames(new GeneralName(beta.name())).getEncoded();
    X509CRLHolder indirect =
        signed(
            list(alpha, 0)
                .addCRLEntry(
                    ofBeta.certificate().getSerialNumber(),
                    day(0),
                    new Extensions(new Extension(Extension.certificateIssuer, true, other))),
            alpha);
    TestCertificate namesake = authority("CN=Beta").signedBy(alpha);
    TrustRules rules = start("one");

    send(rules, indirect, alpha);
    send(rules, list(namesake, 0, ofBeta), namesake);

    assertThat(verdict(rules, ofBeta)).isEqualTo("admitted");
    // The control: both lists are in force, and both name that certificate.
    assertThat(rules.sharedLists().orElseThrow().all())
        .hasSize(2)
        .allMatch(it -> it.crl().entryOf(ofBeta.certificate()).isPresent());

    give(indirect);
    assertThat(verdict(start("two"), ofBeta)).isEqualTo("admitted");
    TestCertificate twin = authority("CN=Beta").selfSigned();
    trusted = List.of(twin, beta);
    give(signed(list(twin, 0, ofBeta), twin));
    assertThat(verdict(start("three"), ofBeta)).isEqualTo("admitted");
  }

  @Test
  void unverifiedListIsDroppedAndLocksNobodyOut() throws Exception {
    TestCertificate issuing = authority("CN=Issuing").signedBy(beta);
    TestCertificate member = node("CN=member").signedBy(issuing);
    TestCertificate stranger = authority("CN=Issuing").selfSigned();
    TestCertificate noSigner =
        authority("CN=Other")
            .with(Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign))
            .signedBy(beta);
    X509CRLHolder forged = signed(list(issuing, 0, member), stranger);
    TrustRules rules = start("one");

    assertThatIOException().isThrownBy(() -> send(rules, forged, issuing));
    assertThatIOException().isThrownBy(() -> send(rules, forged, stranger));
    assertThatIOException().isThrownBy(() -> send(rules, forged));
    assertThatIOException().isThrownBy(() -> send(rules, list(ofBeta, 0), ofBeta));
    assertThatIOException().isThrownBy(() -> send(rules, list(noSigner, 0), noSigner));

    assertThat(verdict(rules, member, issuing)).isEqualTo("admitted");
    assertThat(folder.resolve("one")).doesNotExist();
    // The control: a node that keeps the same list refuses all members of that authority.
    give(forged);
    assertThat(verdict(start("two"), member, issuing)).isEqualTo("broken-chain");
  }

  @Test
  void listOfAnIntermediateTravelsWithItsCertificate() throws Exception {
    TestCertificate issuing = authority("CN=Issuing").signedBy(beta);
    TestCertificate member = node("CN=member").signedBy(issuing);
    TrustRules receiver = start("two");
    give(signed(list(issuing, 0, member), issuing));
    TrustRules giver = start("one");

    assertThat(verdict(giver, node("CN=other").signedBy(issuing), issuing)).isEqualTo("admitted");
    passOn(giver, receiver);

    assertThat(verdict(receiver, member, issuing)).isEqualTo("revoked");
  }

  @Test
  void eachListOfAFileInDerIsPassedOn() throws Exception {
    TestCertificate ofAlpha = node("CN=register").signedBy(alpha);
    TrustRules receiver = start("two");
    Path file = Files.write(folder.resolve("both.crl"), alpha.revoke(ofAlpha).getEncoded());
    given =
        Optional.of(Files.write(file, beta.revoke(ofBeta).getEncoded(), StandardOpenOption.APPEND));

    passOn(start("one"), receiver);

    assertThat(List.of(verdict(receiver, ofAlpha), verdict(receiver, ofBeta)))
        .containsOnly("revoked");
  }

  @Test
  void replayOfAnOlderListChangesNothing() throws Exception {
    TrustRules byDate = start("one");
    send(byDate, list(beta, 0), beta);
    send(byDate, list(beta, 0, ofBeta), beta);
    send(byDate, list(beta, 0), beta);
    send(byDate, list(beta, -1), beta);
    assertThatIOException().isThrownBy(() -> send(byDate, list(beta, 400), beta));
    assertThat(verdict(byDate, ofBeta)).isEqualTo("revoked");

    TrustRules byNumber = start("two");
    send(byNumber, numbered(7, list(beta, 400)), beta);
    send(byNumber, numbered(8, list(beta, 0, ofBeta)), beta);
    send(byNumber, numbered(7, list(beta, 400)), beta);
    assertThat(verdict(byNumber, ofBeta)).isEqualTo("revoked");

    // The control: the same empty list applies if it is the newest.
    send(byNumber, numbered(9, list(beta, 0)), beta);
    assertThat(verdict(byNumber, ofBeta)).isEqualTo("admitted");
  }

  @Test
  void deltaListAndListOfAnotherScopeDoNotReplaceAList() throws Exception {
    TrustRules rules = start("one");
    send(rules, numbered(1, list(beta, -1, ofBeta)), beta);
    X509v2CRLBuilder delta =
        numbered(2, list(beta, 0))
            .addExtension(Extension.deltaCRLIndicator, true, new CRLNumber(BigInteger.ONE));

    assertThatIOException().isThrownBy(() -> send(rules, delta, beta));
    send(rules, scoped(1, numbered(3, list(beta, 0))), beta);

    assertThat(verdict(rules, ofBeta)).isEqualTo("revoked");
  }

  @Test
  void newerListEndsTheHoldAndTheWarningOfAnOldFile() throws Exception {
    TestCertificate held = node("CN=held").signedBy(beta);
    give(
        signed(
            list(beta, -10, ofBeta)
                .addCRLEntry(
                    held.certificate().getSerialNumber(), day(-10), CRLReason.certificateHold),
            beta));
    TrustRules rules = start("one");
    var _ = rules.refresh();
    assertThat(verdict(rules, held)).isEqualTo("revoked");
    assertThat(rules.outdatedRevocationLists()).hasSize(1);

    send(rules, list(beta, 0), beta);

    assertThat(verdict(rules, held)).isEqualTo("admitted");
    assertThat(verdict(rules, ofBeta)).isEqualTo("revoked");
    assertThat(rules.outdatedRevocationLists()).isEmpty();
    now = NOW.plus(Duration.ofDays(8));
    assertThat(rules.outdatedRevocationLists()).hasSize(1);
  }

  @Test
  void oneAuthorityCannotCrowdOutAnother() throws Exception {
    TestCertificate greedy = authority("CN=Greedy").signedBy(beta);
    TestCertificate below = authority("CN=Below").signedBy(greedy);
    TestCertificate modest = authority("CN=Modest").signedBy(beta);
    TrustRules rules = start("one");
    for (int i = 0; i < SharedLists.PER_AUTHORITY.lists(); i++) {
      send(rules, scoped(i, list(greedy, -1)), greedy);
    }

    assertThatIOException().isThrownBy(() -> send(rules, list(below, 0), below, greedy));

    send(rules, scoped(0, list(greedy, 0)), greedy);
    send(rules, list(modest, 0), modest);
    send(rules, list(beta, 0, ofBeta), beta);
    assertThat(verdict(rules, ofBeta)).isEqualTo("revoked");
  }

  @Test
  void damagedFileIsReportedUntilAPeerReplacesIt() throws Exception {
    send(start("one"), list(beta, 0, ofBeta), beta);
    try (Stream<Path> files = Files.list(folder.resolve("one"))) {
      Path file = files.findFirst().orElseThrow();
      Files.writeString(file, Files.readString(file).substring(0, 200));
    }

    TrustRules rules = start("one");
    assertThat(rules.fileProblems()).hasSize(1);
    send(rules, list(beta, 0, ofBeta), beta);

    assertThat(rules.fileProblems()).isEmpty();
    assertThat(verdict(start("one"), ofBeta)).isEqualTo("revoked");
  }

  @Test
  void commonNameCanBeSelectedOrIsShownBesideOneThatCan() throws Exception {
    assertThat(CertifiedName.ofSubject(node("O=A,CN=Beta Node").signedBy(beta).certificate()))
        .hasValueSatisfying(name -> assertThat(name.shown()).isEqualTo("Beta-Node"));
    assertThat(CertifiedName.ofSubject(node("CN=東京1").signedBy(beta).certificate()))
        .hasValueSatisfying(name -> assertThat(name.shown()).matches(".*東京1.* \\([0-9a-f]{10}\\)"));
  }
}
