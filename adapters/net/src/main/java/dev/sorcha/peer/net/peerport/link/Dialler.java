package dev.sorcha.peer.net.peerport.link;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.Channels;
import dev.sorcha.peer.net.peerport.FailedDial;
import dev.sorcha.peer.net.peerport.NetworkHeader;
import dev.sorcha.peer.net.peerport.Refusals;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.codec.LinkCodec;
import dev.sorcha.peer.net.peerport.codec.MessageMarshaller;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.codec.SocketAddresses;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.peerport.unary.UnaryCalls;
import dev.sorcha.peer.net.peerport.unary.UnaryDial;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.wire.communication.PeerMessage;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Dials peers and opens links. A dial ends in one of three ways:
 *
 * <ul>
 *   <li>the peer sends something: a link;
 *   <li>the call fails: no link, and a reason;
 *   <li>a connected peer stays silent for {@value #SILENCE_TIMEOUT_MILLIS} ms: a link to a peer
 *       that waits for this node to begin.
 * </ul>
 */
public final class Dialler {

  /** A connected peer counts as a link after this silence. The value is a guess. */
  private static final long SILENCE_TIMEOUT_MILLIS = 1_500;

  /** A half-closed stream has this time to end. */
  private static final long CLOSE_TIMEOUT_SECONDS = 5;

  private final Channels channels;
  private final CoreInbox inbox;
  private final LinkTable links;
  private final LinkCodec codec;
  private final UnaryCalls calls;
  private final OriginalMessages messages;
  private final ScheduledExecutorService timer;
  private final Refusals refusals;
  private final PeerMemory memory;

  public Dialler(
      Channels channels,
      CoreInbox inbox,
      LinkTable links,
      LinkCodec codec,
      UnaryCalls calls,
      OriginalMessages messages,
      ScheduledExecutorService timer,
      Refusals refusals,
      PeerMemory memory) {
    this.memory = memory;
    this.refusals = refusals;
    this.channels = channels;
    this.inbox = inbox;
    this.links = links;
    this.codec = codec;
    this.calls = calls;
    this.messages = messages;
    this.timer = timer;
  }

  /**
   * Starts a dial on a thread of its own, because its TLS context takes a millisecond to make.
   *
   * @param transport {@link Transport#REST} asks for a link by a {@code LinkUpgrade}
   */
  public void dial(PeerAddress address, Optional<PeerId> expected, Transport transport) {
    start(
        channels.carriers(address, expected),
        expected,
        transport,
        it -> FailedDial.report(inbox, it));
  }

  private void start(
      Connector.Dial carriers,
      Optional<PeerId> expected,
      Transport transport,
      Consumer<Input.DialFailed> report) {
    Consumer<Input.DialFailed> onFailed =
        FailedDial.afterOtherRoutes(
            carriers,
            timer::isShutdown,
            (others, next) -> start(others, expected, transport, next),
            report);
    Thread.ofVirtual()
        .name("dial " + carriers.address())
        .start(() -> open(carriers, expected, transport, onFailed));
  }

  private void open(
      Connector.Dial carriers,
      Optional<PeerId> expected,
      Transport transport,
      Consumer<Input.DialFailed> onFailed) {
    PeerAddress address = carriers.address();
    try {
      Channels.Opened opened =
          transport == Transport.REST
              ? channels.openUpgraded(carriers, expected)
              : channels.open(carriers, expected);
      if (transport == Transport.GRPC) {
        UnaryDial dial = new UnaryDial(address, opened, calls, messages, refusals, onFailed);
        dial.begin();
        schedule(dial::requireHandshake, carriers.handshakeTimeoutMillis());
      } else {
        new Attempt(
                transport, opened, onFailed, () -> start(carriers, expected, transport, onFailed))
            .begin();
      }
    } catch (SSLException unusable) {
      inbox.put(
          new Input.DialFailed(
              address,
              transport,
              DialStage.HANDSHAKE,
              Optional.empty(),
              new Failure(Failure.Kind.REFUSED, String.valueOf(unusable.getMessage()))));
    }
  }

  /** Runs a task after a pause, or at once if the node is stopping. */
  private void schedule(Runnable task, long millis) {
    try {
      var _ = timer.schedule(task, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopping) {
      task.run();
    }
  }

  /**
   * One dial, and the link that it may become. Callbacks come one at a time; timers may fire at any
   * moment. Opening and finishing share a lock, because the core drops what it hears of a link
   * before its {@link Input.LinkUp}.
   */
  private final class Attempt implements ClientResponseObserver<PeerMessage, PeerMessage> {

    private final Transport transport;
    private final PeerAddress address;
    private final ManagedChannel channel;
    private final PeerTls.Dial tls;
    private final NetworkHeader.OfChannel network;
    private final Connector.Dial carriers;
    private final Consumer<Input.DialFailed> onFailed;
    private final Runnable repeat;

    private final State dialling = new State.Dialling();
    private final AtomicReference<State> state = new AtomicReference<>(dialling);
    private final ClientCall<PeerMessage, PeerMessage> connection;
    private final WireBytes wireBytes = new WireBytes();
    private @Nullable ClientCallStreamObserver<PeerMessage> call;

    /** Whether both ends use HTTP/2. Later failures belong to the stage {@link DialStage#TALK}. */
    private volatile boolean http2Ready;

    Attempt(
        Transport transport,
        Channels.Opened opened,
        Consumer<Input.DialFailed> onFailed,
        Runnable repeat) {
      this.repeat = repeat;
      this.onFailed = onFailed;
      this.transport = transport;
      this.address = opened.carriers().address();
      this.channel = opened.channel();
      this.tls = opened.tls();
      this.network = opened.network();
      this.carriers = opened.carriers();
      this.connection =
          channel.newCall(
              MessageMarshaller.STREAM,
              CallOptions.DEFAULT.withStreamTracerFactory(wireBytes.forClient()));
    }

    void begin() {
      ClientCalls.asyncBidiStreamingCall(connection, this);
      // Scheduled last, because a stopping node runs these tasks at once.
      schedule(this::requireHandshake, carriers.handshakeTimeoutMillis());
      long millis = carriers.timeoutMillis();
      schedule(() -> abort("no link within " + millis / 1_000 + " s"), millis);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<PeerMessage> started) {
      call = started;
      started.disableAutoRequestWithInitial(LinkStream.IN_CORE);
      started.setOnReadyHandler(this::onReady);
    }

    private void onReady() {
      if (state.get() instanceof State.Linked(var link)) {
        link.onReady();
      } else {
        http2Ready = true;
        schedule(this::onSilence, SILENCE_TIMEOUT_MILLIS);
      }
    }

    /** Legacy peers wait for this node to begin. They belong to the unnamed network. */
    private void onSilence() {
      if (network.isAdmitted()) {
        openLink();
      }
    }

    /** Turns the dial into a link, unless it has already ended. */
    private synchronized void openLink() {
      if (!(state.get() instanceof State.Dialling)) {
        return;
      }
      Optional<PeerId> peer = tls.trust().presented();
      if (peer.isEmpty()) {
        return;
      }
      ClientCallStreamObserver<PeerMessage> out = requireCall();
      LinkStream link =
          new LinkStream(
              links.nextId(),
              peer.get(),
              inbox,
              codec,
              out,
              wireBytes,
              memory,
              reason -> out.cancel(reason, null));
      if (state.compareAndSet(dialling, new State.Linked(link))) {
        link.onSecured(connection.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        links.add(link);
        carriers.onLinked(peer.get());
        refusals.onDialled(
            peer.get(),
            tls,
            new Input.LinkUp(
                link.id(),
                peer.get(),
                host(),
                Direction.OUTBOUND,
                Optional.of(address),
                transport));
      }
    }

    /** The peer's IP address, also if the node dialled a name. */
    private String host() {
      String reached =
          SocketAddresses.host(connection.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
      return reached.isEmpty() ? address.host() : reached;
    }

    private ClientCallStreamObserver<PeerMessage> requireCall() {
      return Objects.requireNonNull(call, "not started");
    }

    /** A peer that has shown its key is slow rather than silent, and gets the rest of the dial. */
    private void requireHandshake() {
      if (!http2Ready && tls.trust().presented().isEmpty()) {
        long millis = carriers.handshakeTimeoutMillis();
        abort("no HTTP/2 within " + millis / 1_000 + " s");
      }
    }

    private void abort(String reason) {
      if (state.get() instanceof State.Dialling) {
        requireCall()
            .cancel(reason, Status.DEADLINE_EXCEEDED.withDescription(reason).asException());
      }
    }

    @Override
    public void onNext(PeerMessage message) {
      openLink();
      if (state.get() instanceof State.Linked(var link)) {
        link.onMessage(message);
      }
    }

    @Override
    public void onError(Throwable error) {
      if (channels.gzip().onFailed(address, error)
          && state.compareAndSet(dialling, new State.Ended())) {
        repeat.run();
      }
      refusals.onFailedDial(carriers, tls.trust().presented(), error);
      // The request for an upgrade follows the peer's key, and comes before HTTP/2.
      boolean hasAskedForUpgrade =
          transport == Transport.REST && tls.trust().presented().isPresent();
      finish(Statuses.failure(error), Statuses.stage(http2Ready || hasAskedForUpgrade, error));
    }

    @Override
    public void onCompleted() {
      finish(new Failure(Failure.Kind.REFUSED, "closed by the peer"), DialStage.TALK);
    }

    private void finish(Failure failure, DialStage stage) {
      State last;
      synchronized (this) {
        last = state.getAndSet(new State.Ended());
      }
      switch (last) {
        case State.Dialling() ->
            onFailed.accept(
                new Input.DialFailed(address, transport, stage, tls.trust().presented(), failure));
        case State.Linked(var link) -> {
          links.remove(link);
          carriers.onLinkEnded();
          link.onDown(failure.toString());
        }
        case State.Ended() -> {}
      }
      channel.shutdown();
      schedule(channel::shutdownNow, CLOSE_TIMEOUT_SECONDS * 1_000);
    }
  }

  private sealed interface State {
    record Dialling() implements State {}

    record Linked(LinkStream link) implements State {}

    record Ended() implements State {}
  }
}
