package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.membership.MembershipClient;
import dev.sorcha.peer.net.peerport.rest.RestCalls;
import dev.sorcha.peer.net.peerport.unary.UnaryCalls;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.net.peerport.wiring.PortOptions;
import dev.sorcha.peer.net.tls.NoRules;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/** Two peer ports, one calling the other; the test stands in for both cores. */
public final class TwoPorts implements AutoCloseable {

  /** An incoming call that waits for the test's answer. */
  public record Asked(Input.Received call, CompletableFuture<Response> answer) {}

  public final BlockingQueue<Input> outcomes = new LinkedBlockingQueue<>();
  public final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();

  /** The chunks that the ports serve for any transaction, by position. */
  public final Map<Integer, Chunk> chunks = new ConcurrentHashMap<>();

  /** Runs before an outcome is recorded, on the thread that reports it. */
  volatile Consumer<Input> beforeOutcome = _ -> {};

  public final PeerPort caller;
  public final PeerPort called;
  public final PeerId calledId;
  public final PeerId callerId;
  private final PeerTls callerTls;
  private boolean calledIsClosed;

  private final PortOptions options;

  public TwoPorts(Path folder) throws IOException {
    this(folder, CallTimeouts.DEFAULT);
  }

  public TwoPorts(Path folder, CallTimeouts timeouts) throws IOException {
    this(folder, timeouts, FrontEnds.NONE);
  }

  public TwoPorts(Path folder, CallTimeouts timeouts, FrontEnds frontEnds) throws IOException {
    this(folder, timeouts, frontEnds, Wire.PLAIN, false);
  }

  TwoPorts(Path folder, CallTimeouts timeouts, FrontEnds frontEnds, Wire wire, boolean wantsPacing)
      throws IOException {
    options =
        new PortOptions(
            1 << 20,
            Set.of(Transport.values()),
            true,
            Optional.empty(),
            frontEnds,
            Duration.ofMillis(PortLimits.CONNECT_MILLIS),
            timeouts,
            wire,
            false,
            wantsPacing);
    NodeIdentity first = identity(folder.resolve("caller"));
    NodeIdentity second = identity(folder.resolve("called"));
    calledId = second.id();
    callerId = first.id();
    callerTls = new PeerTls(first, TrustRules.open(""));
    caller = port(callerId, callerTls);
    called = port(calledId, new PeerTls(second, TrustRules.open("")));
    called.start();
  }

  public PeerAddress address() {
    return new PeerAddress("127.0.0.1", called.port());
  }

  /** Waits for the next outcome of this type, and drops the others before it. */
  <T> T next(Class<T> type) throws InterruptedException {
    Input input = outcomes.take();
    return type.isInstance(input) ? type.cast(input) : next(type);
  }

  private static NodeIdentity identity(Path folder) throws IOException {
    return NodeIdentity.loadOrCreate(Files.createDirectories(folder));
  }

  private PeerPort port(PeerId id, PeerTls tls) throws IOException {
    return new PeerPort(
        id,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        tls,
        options,
        (tx, place, then) -> then.accept(Optional.ofNullable(chunks.get(place))),
        () -> 0,
        new TestInbox());
  }

  private final class TestInbox implements CoreInbox {
    @Override
    public void put(Input input) {
      // Reported for every connection, at any time.
      if (!(input instanceof Input.BytesRead)) {
        beforeOutcome.accept(input);
        outcomes.add(input);
      }
    }

    @Override
    public void put(Input input, Runnable stepped) {
      outcomes.add(input);
      stepped.run();
    }

    @Override
    public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
      CompletableFuture<Response> answer = new CompletableFuture<>();
      asked.add(new Asked((Input.Received) received.apply(new ReplyTo<>(1)), answer));
      return answer;
    }
  }

  /** Unary calls of the caller, with their own limit of channels. */
  public UnaryCalls calls(ExecutorService owner, int maxChannels) {
    return new UnaryCalls(
        new Channels(
            callerTls,
            PortLimits.forBodies(1 << 20),
            new Traffic(),
            true,
            Wire.PLAIN,
            Connector.of(Sockets::dialling, Optional.empty()),
            Sockets.threads(false)),
        new TestInbox(),
        new OriginalMessages(callerId, InstantSource.system()),
        owner,
        CallTimeouts.DEFAULT,
        maxChannels);
  }

  /** REST calls of the caller. */
  public RestCalls rest(Connector connector) {
    CoreInbox inbox = new TestInbox();
    return new RestCalls(
        callerTls,
        PortLimits.forBodies(1 << 20),
        CallTimeouts.DEFAULT,
        new Traffic(),
        connector,
        true,
        Wire.PLAIN,
        inbox,
        new OriginalMessages(callerId, InstantSource.system()),
        new PeerAuthorizer(
            new NoRules(), new LeafCalls(false), inbox, PeerIds::of, InstantSource.system()));
  }

  /** Requests certificates from the called port. */
  public MembershipClient members() {
    return members(caller.connector(), address());
  }

  /** Requests certificates from the called port, which may be behind this address. */
  MembershipClient members(Connector connector, PeerAddress at) {
    return new MembershipClient(callerTls, connector, Optional.of(calledId), List.of(at));
  }

  /** Stops the called port, so that nothing listens at its address. */
  public void closeCalled() {
    if (!calledIsClosed) {
      calledIsClosed = true;
      called.close();
    }
  }

  @Override
  public void close() {
    caller.close();
    closeCalled();
  }
}
