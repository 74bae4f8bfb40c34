package dev.sorcha.peer.node;

import static dev.sorcha.peer.topics.order.KeyStatus.RETIRED;
import static dev.sorcha.peer.topics.order.KeyStatus.UNKNOWN;
import static dev.sorcha.peer.topics.order.KeyStatus.VALID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.node.origins.KeyDirectory;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import dev.sorcha.peer.topics.order.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the status of a key along a real log, for each way to restrict membership. */
@Timeout(120)
@Tag("system")
final class KeyStatusTest {
  private final KeyPair pair = KeyFiles.newKey();
  private final PeerId key = PeerIds.of(pair.getPublic());
  private final BlockingQueue<Delivery> committed = new LinkedBlockingQueue<>();
  private final List<Delivery> arrived = new ArrayList<>();
  private final Path folder;
  @AutoClose private final TransactionStore store;
  private SecuritySettings security = SecuritySettings.DEFAULT;
  private Instant now = Instant.now();
  private NetworkSetup setup;
  private KeyDirectory keys;

  KeyStatusTest(@TempDir Path folder) throws Exception {
    this.folder = folder;
    store =
        TransactionStore.open(
            folder,
            folder.resolve(TransactionStore.QUEUE_FILE),
            StoreConfig.DEFAULT,
            _ -> {},
            committed::addAll);
    restart();
  }

  private void restart() throws Exception {
    var _ = store.flush().join();
    setup = NetworkSetup.of(folder, security, () -> now);
    keys = KeyDirectory.open(setup, store, () -> now);
  }

  private void restrict(Optional<Path> list, Optional<Path> authorities, Optional<Path> revoked)
      throws Exception {
    security =
        new SecuritySettings(
            "acme", Optional.empty(), list, Optional.empty(), "", authorities, revoked, "");
    restart();
  }

  private Origin origin() {
    return keys.originOf(key, setup.rules().statements().map(StatementStore::roster));
  }

  /** Stores a transaction, and returns the key's status for each one so far. */
  private List<KeyStatus> arrive() throws InterruptedException {
    store.save(new Change.Accept(Nodes.transaction(20, arrived.size()), false));
    arrived.add(committed.take());
    KeyValidity validity = origin().validity();
    return arrived.stream()
        .map(row -> validity.at(row.sequence(), row.receivedAt().toEpochMilli()))
        .toList();
  }

  private Path write(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content);
  }

  private void refresh() {
    var _ = setup.rules().refresh();
  }

  private void connect(X509Certificate certificate) {
    var _ = setup.rules().judge(List.of(certificate), "acme");
  }

  @Test
  void keyIsValidOnlyWhileItIsListed() throws Exception {
    assertThat(arrive()).containsExactly(UNKNOWN);
    restrict(Optional.of(write("peers.txt", key.hex())), Optional.empty(), Optional.empty());
    assertThat(arrive()).containsExactly(VALID, VALID);

    write("peers.txt", "# nobody");
    refresh();
    assertThat(arrive()).containsExactly(VALID, VALID, RETIRED);

    write("peers.txt", key.hex());
    restart();
    assertThat(arrive()).containsExactly(VALID, VALID, RETIRED, VALID);
  }

  @Test
  void certifiedKeyIsRememberedUntilItIsRevoked() throws Exception {
    var authority = Certificates.Authority.root("Company");
    Optional<Path> root = Optional.of(write("ca.pem", KeyFiles.pem(authority.certificate())));
    restrict(Optional.empty(), root, Optional.empty());
    connect(Certificates.Authority.root("Other").sign(new Certificates.Wish(pair)));
    assertThat(arrive()).containsExactly(UNKNOWN);
    assertThat(origin().name()).isEmpty();

    X509Certificate certificate = authority.sign(new Certificates.Wish(pair));
    connect(certificate);
    restart();
    assertThat(arrive()).containsExactly(VALID, VALID);
    assertThat(origin().name()).isEqualTo("lab");
    assertThat(keys.keysNamed(Set.of("lab"))).containsExactly(key);

    restrict(
        Optional.empty(),
        root,
        Optional.of(write("ca.crl", KeyFiles.pem(authority.revoke(certificate)))));
    assertThat(arrive()).containsExactly(VALID, VALID, RETIRED);
    assertThat(origin().standing()).isEqualTo(Origin.Standing.UNKNOWN);
    assertThat(origin().isTrusted()).isTrue();
  }

  @Test
  void readOnlyAndExpiredCertificatesDoNotMakeAKeyValid() throws Exception {
    var authority = Certificates.Authority.root("Company");
    restrict(
        Optional.empty(),
        Optional.of(write("ca.pem", KeyFiles.pem(authority.certificate()))),
        Optional.empty());
    var readOnly = new Certificates.Wish(pair);
    readOnly.uri = "sorcha://acme/read-only/lab";
    connect(authority.sign(readOnly));
    assertThat(arrive()).containsExactly(UNKNOWN);

    restart();
    connect(authority.sign(new Certificates.Wish(pair)));
    assertThat(arrive()).containsExactly(UNKNOWN, VALID);
    now = now.plus(Duration.ofDays(91));
    refresh();
    assertThat(arrive()).containsExactly(UNKNOWN, VALID, UNKNOWN);
  }

  @Test
  void knownKeyStaysValidUnderASlowClockAndIsValidAgainAfterAFastOne() throws Exception {
    var authority = Certificates.Authority.root("Company");
    restrict(
        Optional.empty(),
        Optional.of(write("ca.pem", KeyFiles.pem(authority.certificate()))),
        Optional.empty());
    connect(authority.sign(new Certificates.Wish(pair)));
    Instant right = now;

    now = Instant.EPOCH;
    restart();
    assertThat(arrive()).containsExactly(VALID);

    now = right.plus(Duration.ofDays(400));
    refresh();
    now = right;
    setup.rules().onClockStepped();
    assertThat(arrive()).containsExactly(VALID, VALID);
  }

  private Authority admitToPrivateNetwork() throws Exception {
    Networks.create(folder, "acme", "hub", List.of(), false, "", Duration.ofDays(1));
    restart();
    Authority authority =
        Authority.open(
            "acme",
            folder.resolve("network/ca.key"),
            setup.network().orElseThrow().authority(),
            new char[0]);
    authority.sign(
        setup.rules().statements().orElseThrow(),
        List.of(new Claim.Admission(key, key, "lab", false, now, "", "", Optional.empty(), now)));
    return authority;
  }

  @ParameterizedTest
  @ValueSource(longs = {-3_600, 3_600})
  void removalCountsFromItsArrivalWhateverTheAuthoritysClockSays(long skewSeconds)
      throws Exception {
    Authority authority = admitToPrivateNetwork();
    assertThat(arrive()).containsExactly(VALID);

    setup
        .rules()
        .statements()
        .orElseThrow()
        .addRemovals(List.of(authority.remove(key, "lab", "", now.plusSeconds(skewSeconds))));
    assertThat(arrive()).containsExactly(VALID, RETIRED);
    restart();
    assertThat(arrive()).containsExactly(VALID, RETIRED, RETIRED);
  }

  private List<KeyStatus> statusesIfSignedAt(Instant time) {
    KeyValidity validity = origin().validity();
    return arrived.stream()
        .map(row ->
            validity.at(row.sequence(), row.receivedAt().toEpochMilli(), time.toEpochMilli()))
        .toList();
  }

  private Authority becomeAuthorityWithAMember() throws Exception {
    Authority authority = admitToPrivateNetwork();
    authority.sign(
        setup.rules().statements().orElseThrow(),
        List.of(new Claim.Authority(setup.identity().id(), List.of(), now, List.of())));
    return authority;
  }

  /** The removal is from before the start, so this authority has forgotten it in a restore. */
  @Test
  void historyOfARetiredKeyIsFormerUntilTheNodeHasCaughtUp() throws Exception {
    Instant removedAt = now.minusSeconds(60);
    Removal removal = becomeAuthorityWithAMember().remove(key, "lab", "", removedAt);
    setup.rules().statements().orElseThrow().addRemovals(List.of(removal));
    refresh();
    var _ = arrive();
    restart();
    var _ = arrive();
    keys.learnOfCatchingUpFrom(() -> true);
    refresh();
    restart();
    var _ = arrive();

    assertThat(statusesIfSignedAt(removedAt.minusSeconds(1)))
        .containsExactly(KeyStatus.FORMER, KeyStatus.FORMER, RETIRED);
    assertThat(statusesIfSignedAt(removedAt.plusSeconds(1))).containsOnly(RETIRED);
  }

  @Test
  void authorityGrantsNoGracePeriodForItsOwnRemoval() throws Exception {
    Removal removal = becomeAuthorityWithAMember().remove(key, "lab", "", now);
    setup.rules().statements().orElseThrow().addRemovals(List.of(removal));
    var _ = arrive();

    assertThat(statusesIfSignedAt(now.minusSeconds(60))).containsExactly(RETIRED);
  }

  @Test
  void removalThatAnEarlierReleaseStoredSparesWhatArrivedEarlierInItsSecond() throws Exception {
    Authority authority = admitToPrivateNetwork();
    assertThat(arrive()).containsExactly(VALID);
    Instant justAfter = arrived.getFirst().receivedAt().plusNanos(1);
    StatementStore.open("acme", authority.certificate(), folder.resolve("network"))
        .addRemovals(List.of(authority.remove(key, "lab", "", justAfter)));

    restart();

    assertThat(arrive()).containsExactly(VALID, RETIRED);
    long nextSecond = (justAfter.getEpochSecond() + 1) * 1_000;
    assertThat(origin().validity().at(1, nextSecond)).isEqualTo(RETIRED);
  }

  @ParameterizedTest
  @CsvSource({"-3600, RETIRED", "3600, VALID"})
  void removalThatAnEarlierReleaseStoredCountsFromItsTime(long seconds, KeyStatus stored)
      throws Exception {
    Authority authority = admitToPrivateNetwork();
    assertThat(arrive()).containsExactly(VALID);
    StatementStore unwatched =
        StatementStore.open("acme", authority.certificate(), folder.resolve("network"));
    unwatched.addRemovals(List.of(authority.remove(key, "lab", "", now.plusSeconds(seconds))));

    restart();
    assertThat(arrive()).containsExactly(stored, RETIRED);
  }
}
