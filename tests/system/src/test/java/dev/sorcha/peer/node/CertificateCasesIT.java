package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.peerport.TestOptions;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.net.tls.NoRules;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.node.Certificates.Authority;
import dev.sorcha.peer.node.Certificates.Wish;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Certificates at the border of a private network, over real sockets and TLS: who gets in, and
 * whether both ends learn the reason. Each refusal has a control in which the rules are off.
 */
@Tag("system")
final class CertificateCasesIT {

  private static final Duration SOON = Duration.ofSeconds(10);

  private static Authority acme;
  private static Authority stranger;
  private static Path revoked;
  private static NodeIdentity member;
  private static NodeIdentity inList;

  @TempDir private static Path folder;

  @TempDir private Path here;

  @BeforeAll
  static void makeAuthorities() throws Exception {
    acme = Authority.root("Authority of acme");
    stranger = Authority.root("Another authority");
    member = signed(acme, new Wish(Certificates.ec("secp256r1")));
    inList = signed(acme, new Wish(Certificates.ec("secp256r1")));
    revoked = folder.resolve("acme.crl");
    Files.writeString(
        revoked,
        "-----BEGIN X509 CRL-----\n"
            + Base64.getMimeEncoder().encodeToString(acme.revoke(inList.certificate()).getEncoded())
            + "\n-----END X509 CRL-----\n");
  }

  private static NodeIdentity signed(Authority by, Wish wish, X509Certificate... more)
      throws Exception {
    List<X509Certificate> chain = new ArrayList<>(List.of(by.sign(wish)));
    chain.addAll(List.of(more));
    return Certificates.identity(wish.key, chain);
  }

  /** Makes the identity of the peer that wants to get in. */
  private interface Shown {
    NodeIdentity make(Wish wish) throws Exception;
  }

  /**
   * A certificate and the expected decision about it.
   *
   * @param verdict {@code accepted} or the word of the refusal
   */
  record Case(String name, String verdict, Shown shown) {
    @Override
    public String toString() {
      return name;
    }
  }

  static List<Case> cases() {
    return List.of(
        new Case("certificate of the authority, P-256", "accepted", wish -> signed(acme, wish)),
        new Case("the same, P-384", "accepted", with("secp384r1")),
        new Case("the same, RSA of 2,048 bits", "accepted", rsa(2_048)),
        new Case("the same, RSA of 1,024 bits", "weak-key", rsa(1_024)),
        new Case(
            "role read-only",
            "accepted",
            wish -> {
              wish.uri = "sorcha://acme/read-only/lab";
              return signed(acme, wish);
            }),
        new Case(
            "certificate without a Sorcha URI",
            "accepted",
            wish -> {
              wish.uri = "";
              return signed(acme, wish);
            }),
        new Case(
            "certificate without any usage",
            "accepted",
            wish -> {
              wish.usages = List.of();
              return signed(acme, wish);
            }),
        new Case(
            "authority below the trusted one, with its certificate",
            "accepted",
            wish -> {
              Authority below = acme.below("Department");
              return signed(below, wish, below.certificate());
            }),
        new Case(
            "the same, and the trusted authority's certificate",
            "accepted",
            wish -> {
              Authority below = acme.below("Department");
              return signed(below, wish, below.certificate(), acme.certificate());
            }),
        new Case(
            "authority below the trusted one, without its certificate",
            "not-a-member",
            wish -> signed(acme.below("Department"), wish)),
        new Case(
            "chain of five certificates",
            "broken-chain",
            wish -> {
              Authority last = acme.below("A").below("B").below("C");
              return signed(last, wish, last.chain().subList(0, 4).toArray(X509Certificate[]::new));
            }),
        new Case(
            "certificate of another authority", "not-a-member", wish -> signed(stranger, wish)),
        new Case(
            "another authority of the same name",
            "broken-chain",
            wish -> signed(Authority.root("Authority of acme"), wish)),
        new Case("no authority (self-signed)", "not-a-member", wish -> selfSigned()),
        new Case(
            "expired a second ago",
            "expired",
            wish -> {
              wish.until = Instant.now().minusSeconds(1);
              return signed(acme, wish);
            }),
        new Case(
            "expired a year ago",
            "expired",
            wish -> {
              wish.from = Instant.now().minus(Duration.ofDays(700));
              wish.until = Instant.now().minus(Duration.ofDays(365));
              return signed(acme, wish);
            }),
        new Case(
            "valid from tomorrow on",
            "not-yet-valid",
            wish -> {
              wish.from = Instant.now().plus(Duration.ofDays(1));
              return signed(acme, wish);
            }),
        new Case(
            "usage for servers alone",
            "wrong-usage",
            wish -> {
              wish.usages = List.of(KeyPurposeId.id_kp_serverAuth);
              return signed(acme, wish);
            }),
        new Case(
            "usage for clients alone",
            "wrong-usage",
            wish -> {
              wish.usages = List.of(KeyPurposeId.id_kp_clientAuth);
              return signed(acme, wish);
            }),
        new Case(
            "certificate of an authority as a node's own",
            "wrong-usage",
            wish -> {
              Authority below = acme.below("Department");
              return Certificates.identity(below.key(), List.of(below.certificate()));
            }),
        new Case(
            "certificate for another network",
            "other-network",
            wish -> {
              wish.uri = "sorcha://beta/full/lab";
              return signed(acme, wish);
            }),
        new Case("certificate in the revocation list", "revoked", wish -> inList));
  }

  private static Shown with(String curve) {
    return wish -> signed(acme, new Wish(Certificates.ec(curve)));
  }

  private static Shown rsa(int bits) {
    return wish -> signed(acme, new Wish(Certificates.rsa(bits)));
  }

  private static NodeIdentity selfSigned() throws IOException {
    return NodeIdentity.loadOrCreate(Files.createTempDirectory(folder, "self"));
  }

  /** A peer port whose inputs for the core are collected. */
  private static final class Port implements CoreInbox, AutoCloseable {

    final BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
    final BlockingQueue<LinkId> links = new LinkedBlockingQueue<>();
    final PeerPort port;

    Port(NodeIdentity identity, TrustRules rules) throws IOException {
      port =
          new PeerPort(
              identity.id(),
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
              new PeerTls(identity, rules),
              TestOptions.forBodies(1 << 20),
              (tx, place, then) -> then.accept(Optional.empty()),
              () -> 0,
              this);
      port.start();
    }

    void dial(Port other) {
      port.dial(
          new Effect.Dial(
              new PeerAddress("127.0.0.1", other.port.port()),
              Optional.empty(),
              Transport.GRPC_STREAM));
    }

    void dial(Port other, PeerId expected) {
      port.dial(
          new Effect.Dial(
              new PeerAddress("127.0.0.1", other.port.port()),
              Optional.of(expected),
              Transport.GRPC_STREAM));
    }

    <I extends Input> I await(Class<I> kind, Predicate<I> wanted) throws InterruptedException {
      long end = System.nanoTime() + SOON.toNanos();
      List<Input> seen = new ArrayList<>();
      while (System.nanoTime() < end) {
        Input input = inputs.poll(100, TimeUnit.MILLISECONDS);
        if (kind.isInstance(input) && wanted.test(kind.cast(input))) {
          return kind.cast(input);
        }
        Optional.ofNullable(input).ifPresent(seen::add);
      }
      throw new AssertionError("no " + kind.getSimpleName() + " came, but " + seen);
    }

    @Override
    public void put(Input input) {
      if (input instanceof Input.LinkUp up) {
        links.add(up.link());
      }
      // A core would say hello: the dialler waits for it.
      if (input instanceof Input.LinkUp up && up.direction() == Direction.INBOUND) {
        port.send(up.link(), Dialect.OURS, new Frame.Ping(1));
      }
      inputs.add(input);
    }

    @Override
    public void put(Input input, Runnable stepped) {
      put(input);
      stepped.run();
    }

    @Override
    public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
      return new CompletableFuture<>();
    }

    @Override
    public void close() {
      // As a core does it. Otherwise the port waits two seconds for them.
      links.forEach(port::close);
      port.close();
    }
  }

  private static TrustRules rules() throws IOException {
    return TrustRules.of(
        new TrustRules.Sources(
            "acme",
            "acme",
            TrustRules.Mode.CA,
            List.of(acme.certificate()),
            Optional.empty(),
            Optional.of(revoked),
            Optional.empty()),
        InstantSource.system());
  }

  @ParameterizedTest
  @MethodSource("cases")
  void callerIsJudgedByItsCertificate(Case one) throws Exception {
    NodeIdentity shown = one.shown().make(new Wish(Certificates.ec("secp256r1")));
    try (Port caller = new Port(shown, rules());
        Port called = new Port(member, rules())) {
      caller.dial(called);
      if (one.verdict().equals("accepted")) {
        called.await(Input.LinkUp.class, up -> up.peer().equals(shown.id()));
        caller.await(Input.LinkUp.class, up -> up.peer().equals(member.id()));
        return;
      }
      expectRefusal(one, called, caller);
    }
    expectEntryWithoutRules(shown, member);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void calledPeerIsJudgedByItsCertificate(Case one) throws Exception {
    NodeIdentity shown = one.shown().make(new Wish(Certificates.ec("secp256r1")));
    try (Port caller = new Port(member, rules());
        Port called = new Port(shown, rules())) {
      caller.dial(called);
      if (one.verdict().equals("accepted")) {
        caller.await(Input.LinkUp.class, up -> up.peer().equals(shown.id()));
        return;
      }
      expectRefusal(one, caller, called);
    }
    expectEntryWithoutRules(member, shown);
  }

  /** Both ends name the same cause. */
  private static void expectRefusal(Case one, Port judge, Port refused) throws Exception {
    Input.Excluded here = judge.await(Input.Excluded.class, event -> !event.byPeer());
    assertThat(here.why().word()).as(here.detail()).isEqualTo(one.verdict());
    Input.Excluded there = refused.await(Input.Excluded.class, Input.Excluded::byPeer);
    assertThat(there.why()).isEqualTo(here.why());
    assertThat(there.detail()).isEqualTo(here.detail()).isNotBlank();
    assertThat(judge.inputs).noneMatch(Input.LinkUp.class::isInstance);
  }

  /** The control: without the rules, the same certificate opens a link. */
  private static void expectEntryWithoutRules(NodeIdentity caller, NodeIdentity called)
      throws Exception {
    try (Port one = new Port(caller, new NoRules());
        Port other = new Port(called, new NoRules())) {
      one.dial(other, called.id());
      other.await(Input.LinkUp.class, up -> up.peer().equals(caller.id()));
    }
  }

  @Test
  void peerOfAnotherNetworkIsRefusedAtBothEnds() throws Exception {
    NodeIdentity first = selfSigned();
    NodeIdentity second = selfSigned();
    try (Port acmeNode = new Port(first, TrustRules.open("acme"));
        Port betaNode = new Port(second, TrustRules.open("beta"));
        Port unnamed = new Port(second, TrustRules.open(""))) {
      for (Port other : List.of(betaNode, unnamed)) {
        acmeNode.inputs.clear();
        acmeNode.dial(other);
        Input.DialFailed failed = acmeNode.await(Input.DialFailed.class, any -> true);
        assertThat(failed.failure().kind()).isEqualTo(Failure.Kind.EXCLUDED);
        assertThat(failed.failure().detail()).contains("network 'acme'");
        assertThat(other.await(Input.Excluded.class, any -> true).why())
            .isEqualTo(Exclusion.OTHER_NETWORK);
      }
      unnamed.inputs.clear();
      unnamed.dial(acmeNode);
      assertThat(unnamed.await(Input.DialFailed.class, any -> true).failure().kind())
          .isEqualTo(Failure.Kind.EXCLUDED);
    }
  }

  /** Sessions are never resumed, so the removal holds from the next connection on. */
  @Test
  void removedMemberIsRefusedOnItsNextConnection() throws Exception {
    var authority =
        dev.sorcha.peer.net.network.authority.Authority.create(
            "acme", here.resolve("ca.key"), here.resolve("ca.crt"), new char[0], Instant.now());
    NodeIdentity self = issued(authority, "first");
    NodeIdentity thief = issued(authority, "thief");
    StatementStore removals = StatementStore.open("acme", authority.certificate(), here);
    TrustRules rules =
        TrustRules.of(
            new TrustRules.Sources(
                "acme",
                "acme",
                TrustRules.Mode.CA,
                List.of(authority.certificate()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(removals)),
            InstantSource.system());
    try (Port caller = new Port(thief, new NoRules());
        Port called = new Port(self, rules)) {
      caller.dial(called, self.id());
      called.await(Input.LinkUp.class, up -> up.peer().equals(thief.id()));
      removals.addRemovals(
          List.of(authority.remove(thief.id(), "thief", "laptop stolen", Instant.now())));
      caller.dial(called, self.id());
      assertThat(called.await(Input.Excluded.class, any -> true).why())
          .isEqualTo(Exclusion.REMOVED);
      assertThat(caller.await(Input.Excluded.class, Input.Excluded::byPeer).detail())
          .contains("laptop stolen");
    }
  }

  private NodeIdentity issued(
      dev.sorcha.peer.net.network.authority.Authority authority, String name) throws Exception {
    KeyPair key = Certificates.ec("secp256r1");
    return Certificates.identity(
        key,
        List.of(authority.issue(key.getPublic(), name, false, Duration.ofDays(90), Instant.now())));
  }

  @Test
  void listAdmitsItsPeersAndFollowsTheFile() throws Exception {
    NodeIdentity guest = selfSigned();
    Path list = here.resolve("peers.txt");
    Files.writeString(list, "# nobody yet\n");
    TrustRules rules =
        TrustRules.of(
            new TrustRules.Sources(
                "",
                "",
                TrustRules.Mode.LIST,
                List.of(),
                Optional.of(list),
                Optional.empty(),
                Optional.empty()),
            InstantSource.system());
    try (Port caller = new Port(guest, TrustRules.open(""));
        Port called = new Port(member, rules)) {
      caller.dial(called);
      assertThat(called.await(Input.Excluded.class, any -> true).why())
          .isEqualTo(Exclusion.NOT_LISTED);
      Files.writeString(list, guest.id().hex() + "  # the guest\r\n");
      assertThat(rules.refresh()).isEmpty();
      caller.dial(called);
      called.await(Input.LinkUp.class, up -> up.peer().equals(guest.id()));
      Files.writeString(list, "");
      assertThat(rules.refresh()).containsExactly(guest.id());
    }
  }

  @Test
  void documentationExplainsEveryReasonForARefusal() throws IOException {
    String page = Checkout.read("docs/operate/networks.md");

    assertThat(Exclusion.values())
        .allSatisfy(reason -> assertThat(page).contains("\n| `" + reason.word() + "` | "));
  }
}
