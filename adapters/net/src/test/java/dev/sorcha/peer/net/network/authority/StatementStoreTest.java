package dev.sorcha.peer.net.network.authority;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.OwnCertificate;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.tls.TrustRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatementStoreTest {

  private static final PeerId LAPTOP = new PeerId("a".repeat(64));
  private static final PeerId NEXT = new PeerId("e".repeat(64));
  private static final List<Claim> ROOT = List.of(new Claim.Root("first"));

  @TempDir Path folder;

  private PrivateKey key;
  private X509Certificate root;
  private StatementStore store;

  @BeforeEach
  void createNetwork() throws Exception {
    key = KeyFiles.newKey().getPrivate();
    root = OwnCertificate.issue(key);
    store = open();
  }

  private StatementStore open() throws IOException {
    return StatementStore.open("acme", root, folder);
  }

  private Removal removal(String reason) throws Exception {
    return Removals.sign(key, "acme", LAPTOP, "laptop", reason, Instant.EPOCH);
  }

  private Statement signed(String text) throws Exception {
    return store.verified(SignedText.sign(key, text)).orElseThrow();
  }

  @Test
  void everyKindSurvivesARestartWithRisingVersions() throws Exception {
    List<Statement> signed = store.sign(key, MembershipStatements.CLAIMS);

    assertThat(signed).map(Statement::claim).isEqualTo(MembershipStatements.CLAIMS);
    assertThat(signed).map(Statement::version).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    assertThat(open().all()).containsExactlyInAnyOrderElementsOf(signed);
  }

  @Test
  void anotherKeyOrNetworkIsNotAccepted() throws Exception {
    PrivateKey wrong = KeyFiles.newKey().getPrivate();
    String text = StatementText.format("acme", 1, ROOT.getFirst());

    assertThat(store.verified(SignedText.sign(key, text))).isPresent();
    assertThat(store.verified(SignedText.sign(wrong, text))).isEmpty();
    assertThat(store.verified(SignedText.sign(key, text.replace("acme", "other")))).isEmpty();
    assertThatThrownBy(() -> store.sign(wrong, ROOT)).hasMessageContaining("key of network 'acme'");
    assertThat(open().all()).isEmpty();
  }

  @Test
  void statementsOfALaterReleaseAreKeptAndTheirNewFieldsIgnored() throws Exception {
    store.receive(
        List.of(
            signed("sorcha-statement 1\nacme\nquota/lab\n3\nbytes=7"),
            signed("sorcha-statement 1\nacme\nroot\n4\ncolour=red\ncertificate=first")));

    assertThat(open().all())
        .map(Statement::claim)
        .containsExactlyInAnyOrder(new Claim.Unknown("quota/lab"), ROOT.getFirst());
  }

  @Test
  void lineBreakInAValueCannotAddAField() throws Exception {
    Claim claim = new Claim.Withdrawal("ab", Instant.EPOCH, "eve\nat=2030-01-01T00:00:00Z");

    assertThat(store.sign(key, List.of(claim)).getFirst().claim())
        .isEqualTo(new Claim.Withdrawal("ab", Instant.EPOCH, "eve at=2030-01-01T00:00:00Z"));
  }

  @Test
  void halfWrittenLineDoesNotHideTheNextOne() throws Exception {
    Files.write(folder.resolve("statements"), new byte[] {'c', (byte) 0xff});
    StatementStore damaged = open();

    damaged.sign(key, ROOT);
    damaged.addRemovals(List.of(removal("stolen")));

    assertThat(open().all()).hasSize(2);
    assertThat(open().roster().removalOf(LAPTOP)).isPresent();
  }

  @Test
  void removalsInTheFileOfEarlierReleasesCount() throws Exception {
    Removal replaced = removal(Removal.replacedBy(NEXT));
    Files.writeString(folder.resolve("removals"), replaced.signed() + "\n");
    StatementStore upgraded = open();
    assertThat(upgraded.roster().removalOf(LAPTOP)).contains(replaced);
    assertThat(upgraded.roster().removalOf(NEXT)).isEmpty();

    upgraded.addRemovals(List.of(removal("stolen")));

    assertThat(open().roster().removalOf(NEXT)).map(Removal::reason).contains("stolen");
  }

  @Test
  void fileOfRemovalsIsDeletedOnlyOnceItsLinesAreSavedAsStatements() throws Exception {
    Removal removal = removal("stolen");
    Path file = Files.writeString(folder.resolve("removals"), removal.signed() + "\n");
    StatementStore upgraded = open();
    assertThat(StatementStore.mayHaveRemovals(folder)).isTrue();
    assertThat(folder.resolve("statements")).as("after a mere read").doesNotExist();

    Path obstacle = Files.createDirectories(folder.resolve("statements/obstacle"));
    upgraded.review();
    assertThat(file).exists();

    Files.delete(obstacle);
    Files.delete(folder.resolve("statements"));
    upgraded.review();
    assertThat(file).doesNotExist();
    assertThat(open().all()).containsExactly(Statement.of(removal));

    // A power cut can undo the deletion.
    Files.writeString(file, removal.signed() + "\n");
    open().review();
    assertThat(file).doesNotExist();
    assertThat(Files.readAllLines(folder.resolve("statements"))).containsExactly(removal.signed());
  }

  @Test
  void quickCheckFindsOnlyRemovals() throws Exception {
    store.sign(key, MembershipStatements.CLAIMS);
    assertThat(StatementStore.mayHaveRemovals(folder)).isFalse();

    store.addRemovals(List.of(removal("stolen")));
    assertThat(StatementStore.mayHaveRemovals(folder)).isTrue();
  }

  @Test
  void storedHandOverRemovesTheFormerAuthorityAndNotItsSuccessor() throws Exception {
    String successor = Removal.replacedBy(NEXT);
    Removal text = Removals.sign(key, "acme", LAPTOP, "laptop disk lost", successor, Instant.EPOCH);
    Files.writeString(folder.resolve("statements"), text.signed() + "\n");

    assertThat(open().roster().memberRemovalOf(LAPTOP)).map(Removal::reason).contains("disk lost");
    assertThat(open().roster().removalOf(NEXT)).isEmpty();
  }

  @Test
  void fileIsRewrittenWhenMostLinesAreSuperseded() throws Exception {
    store.sign(key, Collections.nCopies(110, ROOT.getFirst()));

    List<Statement> last = store.sign(key, List.of(new Claim.Root("last")));

    assertThat(Files.readAllLines(folder.resolve("statements"))).hasSize(2);
    assertThat(open().all()).isEqualTo(last);
  }

  @Test
  void unwrittenStatementCountsOnlyIfItWasReceivedAndIsWrittenLater() throws Exception {
    Path obstacle = Files.createDirectories(folder.resolve("statements/obstacle"));
    Statement received = signed("sorcha-statement 1\nacme\nquota\n3");

    assertThatThrownBy(() -> store.sign(key, ROOT)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> store.receive(List.of(received))).isInstanceOf(IOException.class);
    assertThat(store.all()).containsExactly(received);

    Files.delete(obstacle);
    Files.delete(folder.resolve("statements"));
    store.receive(List.of());
    assertThat(open().all()).containsExactly(received);
  }

  @Test
  void unwrittenRemovalIsReportedUntilAReviewHasWrittenIt() throws Exception {
    Path obstacle = Files.createDirectory(folder.resolve("statements"));
    Removal removal = removal("stolen");
    assertThatThrownBy(() -> store.receive(List.of(Statement.of(removal))))
        .isInstanceOf(IOException.class);
    store.review();
    assertThat(store.writeProblem().orElseThrow()).contains(folder + " cannot be written");

    Files.delete(obstacle);
    store.review();

    assertThat(store.writeProblem()).isEmpty();
    assertThat(Files.readAllLines(folder.resolve("statements"))).containsExactly(removal.signed());
  }

  @Test
  void listenerHearsOfStoredAndLocalStatementsAtOnceAndOfThoseFromPeersAtTheReview()
      throws Exception {
    List<Statement> expected = new ArrayList<>(store.sign(key, ROOT));
    List<Statement> heard = new ArrayList<>();
    store.subscribe(heard::addAll);

    Statement fromPeer = Statement.of(removal("stolen"));
    store.receive(List.of(fromPeer));
    expected.addAll(store.sign(key, ROOT));

    assertThat(heard).isEqualTo(expected);

    assertThat(List.of(store.review(), store.review())).containsExactly(true, false);
    expected.add(fromPeer);
    assertThat(heard).isEqualTo(expected);
  }

  @Test
  void removalEndsTheConnectionsOfALaterKeyWhoseAdmissionIsLost() throws Exception {
    Instant now = Instant.now();
    Authority authority =
        Authority.create(
            "acme", folder.resolve("ca.key"), folder.resolve("ca.crt"), new char[0], now);
    StatementStore known = StatementStore.open("acme", authority.certificate(), folder);
    TrustRules rules =
        TrustRules.of(
            new TrustRules.Sources(
                "acme",
                "acme",
                TrustRules.Mode.CA,
                List.of(authority.certificate()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(known)),
            InstantSource.fixed(now));
    X509Certificate laterKey =
        authority.issue(
            KeyFiles.newKey().getPublic(), LAPTOP, "laptop", false, Duration.ofDays(9), now);
    assertThat(rules.judge(List.of(laterKey), "acme")).isInstanceOf(Admission.Admitted.class);
    assertThat(rules.refresh()).isEmpty();

    known.addRemovals(List.of(authority.remove(LAPTOP, "laptop", "stolen", now)));

    assertThat(rules.refresh()).containsExactly(PeerIds.of(laterKey));
    assertThat(rules.judge(List.of(laterKey), "acme")).isInstanceOf(Admission.Refused.class);
  }

  @Test
  void reviewRewritesADamagedFile() throws Exception {
    List<Statement> signed = store.sign(key, ROOT);
    Files.writeString(folder.resolve("statements"), "damaged\n", StandardOpenOption.APPEND);
    store = open();
    assertThat(store.damage()).containsOnlyKeys(folder.resolve("statements"));

    var _ = store.review();

    assertThat(open().damage()).isEmpty();
    assertThat(open().all()).isEqualTo(signed);
  }
}
