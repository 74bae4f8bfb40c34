package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.support.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Members of the network {@code acme} with real files and keys. Their clock is virtual, they call
 * each other directly, and they exchange statements only when a test says so.
 */
final class VirtualNetwork {

  static final Duration LIFETIME = Duration.ofDays(90);
  static final Duration HOUR = Duration.ofHours(1);
  static final char[] NO_PASSPHRASE = {};

  private final Path folder;
  private final List<Node> nodes = new ArrayList<>();
  private Instant now = Instant.parse("2026-03-01T10:00:00Z");
  final InstantSource clock = () -> now;

  VirtualNetwork(Path folder) {
    this.folder = folder;
  }

  void pass(Duration time) {
    now = now.plus(time);
  }

  /** A node without a membership. */
  Node node() throws IOException {
    Node node = new Node(nodes.size());
    nodes.add(node);
    return node;
  }

  Node founder(String passphrase) throws IOException {
    Node node = node();
    Founding.create(
        node.dataDir,
        "acme",
        node.key(),
        "first",
        List.of(node.address),
        false,
        passphrase.toCharArray(),
        LIFETIME,
        clock);
    node.passphrase = passphrase;
    return node.start();
  }

  /** Gives every node the statements of all of them, as links do, and lets each act on them. */
  static void exchange(Node... linked) throws IOException {
    for (int round = 0; round < 2; round++) {
      List<Statement> all = Stream.of(linked).flatMap(one -> one.store.all().stream()).toList();
      for (Node node : linked) {
        node.store.receive(all);
        node.member.maintain();
      }
    }
  }

  /** Changes what a member receives for its renewal. */
  interface Tampering {
    Issuer.Issued apply(Issuer.Issued issued) throws IOException;
  }

  @SuppressWarnings("NullAway.Init")
  final class Node implements MemberClient, MemberListener {

    final PeerAddress address;
    Path dataDir;
    LocalMember member;
    StatementStore store;
    boolean up;
    boolean restartWanted;
    String passphrase = "";
    Optional<Path> configuredKey = Optional.empty();
    List<Node> links = List.of();
    List<PeerId> relayed = List.of();
    Duration clockError = Duration.ZERO;
    Tampering response = issued -> issued;

    private Node(int number) throws IOException {
      address = new PeerAddress("192.0.2." + (number + 1), 5001);
      dataDir = Files.createDirectories(folder.resolve("node-" + number));
      KeyFiles.writeKey(dataDir.resolve("node.key"), KeyFiles.newKey().getPrivate(), NO_PASSPHRASE);
    }

    @Override
    public List<PeerAddress> bootstrap() {
      return List.of();
    }

    PublicKey key() throws IOException {
      return KeyFiles.readKeyPair(dataDir.resolve("node.key")).getPublic();
    }

    PeerId id() {
      return PeerIds.of(certificate());
    }

    Path file(String name) {
      return dataDir.resolve("network").resolve(name);
    }

    PrivateNetwork network() throws IOException {
      return PrivateNetwork.of(dataDir).orElseThrow();
    }

    X509Certificate certificate() {
      try {
        return network().own().getFirst();
      } catch (IOException unreadable) {
        throw new AssertionError(unreadable);
      }
    }

    Issuer issuer() {
      return member.issuer();
    }

    Roster roster() {
      return member.roster();
    }

    List<String> presentNames() {
      return roster().members().stream()
          .filter(one -> !one.isRemoved())
          .map(Roster.Member::name)
          .toList();
    }

    Node start() throws IOException {
      NextKey.apply(dataDir);
      PrivateNetwork network = network();
      store = network.statements();
      AuthorityKey key = new AuthorityKey(network, configuredKey, passphrase);
      member =
          LocalMember.open(
              new LocalMember.Parts(
                  dataDir,
                  network,
                  store,
                  key,
                  this,
                  this,
                  () -> now.plus(clockError),
                  KeyFiles::newKey,
                  new SecureRandom()));
      store.shown().subscribe(member::onCertificate);
      up = true;
      restartWanted = false;
      return this;
    }

    void tick() throws IOException {
      member.maintain();
      member.renewIfDue();
    }

    Path backup() throws IOException {
      Path copy = Files.createTempDirectory(folder, "backup").resolve("data");
      Folders.copy(dataDir, copy);
      return copy;
    }

    void restore(Path backup) throws IOException {
      dataDir = backup;
      start();
    }

    Invitation invite(String name, int uses) throws IOException, RefusedException {
      return issuer().invite(name, false, uses, HOUR, List.of(address), "test");
    }

    /** Admits a new node, a second after whatever came before. */
    Node admit(Invitation invitation) throws IOException, RefusedException {
      pass(Duration.ofSeconds(1));
      Node guest = node();
      Issuer.Issued issued = issuer().join(guest.key(), invitation.secret(), "");
      PrivateNetwork.write(
          guest.dataDir,
          new PrivateNetwork.About("acme", false, id(), invitation.addresses(), LIFETIME),
          issued.root(),
          List.of(issued.certificate()),
          Stream.concat(issued.removals().stream(), issued.statements().stream()).toList());
      return guest.start();
    }

    Node admit(String name) throws IOException, RefusedException {
      return admit(invite(name, 1));
    }

    void takeOver(byte[] keyFile) throws IOException, RefusedException {
      member.issuer().takeOver(keyFile, NO_PASSPHRASE, List.of(address));
    }

    /** Whether this node's rules of trust let the holder of a certificate connect. */
    boolean accepts(X509Certificate shown) throws IOException {
      TrustRules.Sources sources =
          new TrustRules.Sources(
              "acme",
              "acme",
              TrustRules.Mode.CA,
              List.of(network().authority()),
              Optional.empty(),
              Optional.empty(),
              Optional.of(store));
      return TrustRules.of(sources, clock).judge(List.of(shown)) instanceof Admission.Admitted;
    }

    private Node reach(Target target) throws IOException {
      for (Node other : nodes) {
        if (other.up
            && other.address.equals(target.address())
            && (target.key().isPresent()
                ? target.key().get().equals(other.id())
                : accepts(other.certificate()))) {
          return other;
        }
      }
      throw new IOException(target.address() + ": no answer");
    }

    @Override
    public List<Peer> peers() {
      return links.stream()
          .map(one -> new Peer(one.id(), Optional.of(one.address), one.up))
          .toList();
    }

    @Override
    public Issuer.Issued renew(Target target, Optional<KeyPair> next, String admission)
        throws IOException, RefusedException {
      PublicKey wanted = next.isPresent() ? next.get().getPublic() : key();
      return response.apply(reach(target).issuer().renew(certificate(), wanted, admission));
    }

    @Override
    public boolean isRelayed(PeerId target) {
      return relayed.contains(target);
    }

    @Override
    public AuthorityLocation locate(Target target) throws IOException, RefusedException {
      return reach(target).member.locate(certificate());
    }

    @Override
    public void onKeyChanged(PeerId next) {
      restartWanted = true;
    }
  }
}
