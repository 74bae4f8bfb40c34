package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.boundary.StatementQuery;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.Founding;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.peerport.TestOptions;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Statements cross every transport of the peer port, and only with the network's signature. */
@Tag("system")
final class StatementTransportsIT {

  private static final StatementQuery QUERY =
      new StatementQuery(
          LongStream.range(0, StatementQuery.BUCKETS).map(i -> Long.MIN_VALUE + i).boxed().toList(),
          "root");

  @TempDir Path folder;

  private PrivateNetwork network;
  private List<Statement> genuine;

  /** Statements of another network with the same name. */
  private List<Statement> forged;

  private Port caller;
  private Port called;

  @BeforeEach
  void openPorts() throws IOException {
    network = create("real");
    genuine = network.statements().all();
    forged = create("other").statements().all();
    caller = new Port(folder.resolve("caller"));
    called = new Port(folder.resolve("called"));
  }

  @AfterEach
  void closePorts() {
    caller.close();
    called.close();
  }

  private PrivateNetwork create(String name) throws IOException {
    return Founding.create(
        folder.resolve(name),
        "acme",
        KeyFiles.newKey().getPublic(),
        "founder",
        List.of(),
        true,
        new char[0],
        Founding.LIFETIME,
        InstantSource.system());
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "REST"})
  void callCarriesStatementsInBothDirections(Transport transport) throws Exception {
    Request.Statements call = new Request.Statements(QUERY, genuine.subList(0, 1));
    StatementPage page = new StatementPage(genuine.subList(1, 2), true);

    caller.port.call(called.identity.id(), called.address(), transport, call);
    assertThat(called.await(Input.Received.class).request()).isEqualTo(call);
    called.response.complete(new Response.Statements(call, page, QUERY.digests()));

    assertThat(caller.await(Input.Answered.class).response())
        .isEqualTo(new Response.Statements(call, page, QUERY.digests()));
    assertThat(called.store.all()).isEqualTo(call.offered());
    assertThat(caller.store.all()).isEqualTo(page.statements());
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "REST"})
  void callWithAForgedStatementIsRefused(Transport transport) throws Exception {
    Request call = new Request.Statements(QUERY, forged);

    caller.port.call(called.identity.id(), called.address(), transport, call);

    assertThat(caller.await(Input.CallFailed.class).request()).isEqualTo(call);
    assertThat(called.store.all()).isEmpty();
  }

  @Test
  void linkCarriesGenuineStatementsAndDropsForgedOnes() throws Exception {
    caller.port.dial(new Effect.Dial(called.address(), Optional.empty(), Transport.GRPC_STREAM));
    LinkId link = caller.await(Input.LinkUp.class).link();

    for (Frame frame :
        List.of(
            new Frame.Members.Digest(-7),
            new Frame.Members.Query(QUERY),
            new Frame.Members.Statements(new StatementPage(genuine, true)))) {
      caller.port.send(link, Dialect.OURS, frame);
      assertThat(called.await(Input.FrameArrived.class).frame()).isEqualTo(frame);
    }
    caller.port.send(link, Dialect.OURS, new Frame.Members.Statements(StatementPage.of(forged)));
    caller.port.send(link, Dialect.OURS, new Frame.Ping(2));

    assertThat(called.await(Input.FrameArrived.class).frame()).isEqualTo(new Frame.Ping(2));
    assertThat(called.store.all()).isEqualTo(genuine);
  }

  /** A peer port of the network, with an empty store and the test in place of the core. */
  private final class Port implements CoreInbox {

    final NodeIdentity identity;
    final StatementStore store;
    final PeerPort port;
    final CompletableFuture<Response> response = new CompletableFuture<>();
    private final BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
    private final List<LinkId> links = new CopyOnWriteArrayList<>();

    Port(Path dataDir) throws IOException {
      identity = NodeIdentity.loadOrCreate(Files.createDirectories(dataDir));
      store = StatementStore.open("acme", network.authority(), dataDir);
      TrustRules rules =
          TrustRules.of(
              new TrustRules.Sources(
                  "acme",
                  "acme",
                  TrustRules.Mode.OPEN,
                  List.of(network.authority()),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.of(store)),
              InstantSource.system());
      port =
          new PeerPort(
              identity.id(),
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
              new PeerTls(identity, rules),
              TestOptions.forBodies(1 << 10),
              (tx, place, then) -> then.accept(Optional.empty()),
              () -> 0,
              this);
      port.start();
    }

    PeerAddress address() {
      return new PeerAddress("127.0.0.1", port.port());
    }

    <I extends Input> I await(Class<I> kind) throws InterruptedException {
      while (true) {
        Input input = inputs.poll(30, TimeUnit.SECONDS);
        if (kind.isInstance(Objects.requireNonNull(input, "no " + kind.getSimpleName()))) {
          return kind.cast(input);
        }
      }
    }

    @Override
    public void put(Input input) {
      if (input instanceof Input.LinkUp up) {
        links.add(up.link());
        if (up.direction() == Direction.INBOUND) {
          // The dialler waits for a first frame.
          port.send(up.link(), Dialect.OURS, new Frame.Ping(1));
        }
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
      inputs.add(received.apply(new ReplyTo<>(1)));
      return response;
    }

    void close() {
      links.forEach(port::close);
      port.close();
    }
  }
}
