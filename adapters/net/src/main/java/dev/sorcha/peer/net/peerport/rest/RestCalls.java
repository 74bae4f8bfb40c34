package dev.sorcha.peer.net.peerport.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.CallTimeouts;
import dev.sorcha.peer.net.peerport.FailedDial;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.Refusals;
import dev.sorcha.peer.net.peerport.RestStatusException;
import dev.sorcha.peer.net.peerport.Sockets;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.codec.LargeCodec;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.MembersCodec;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.codec.OwnHost;
import dev.sorcha.peer.net.peerport.codec.RestJson;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.unary.UnaryCalls;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.discovery.PeerListResponse;
import dev.sorcha.peer.wire.discovery.PingResponse;
import dev.sorcha.peer.wire.discovery.RegisterPeerRequest;
import dev.sorcha.peer.wire.discovery.RegisterPeerResponse;
import dev.sorcha.peer.wire.membership.SyncResponse;
import dev.sorcha.peer.wire.transaction.NotificationAck;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * Calls over HTTP/1.1, for peers without a better transport. Each peer has a few connections, kept
 * until the core hangs up or they are idle. At the limit of peers, the least recently used one
 * loses its connections. One event loop, which all nodes of a process share, owns everything.
 */
public final class RestCalls {

  /** Creates its thread when the first node of the process needs it. */
  private static final class Shared {
    static final EventLoopGroup GROUP = Sockets.group(1, "rest-calls");
  }

  private final PeerTls tls;
  private final PortLimits limits;
  private final CallTimeouts timeouts;
  private final Traffic traffic;
  private final Connector connector;
  private final boolean compress;
  private final Wire wire;
  private final CoreInbox inbox;
  private final OriginalMessages messages;
  private final PeerAuthorizer authorizer;
  private final EventLoop loop = Shared.GROUP.next();
  private final LinkedHashMap<Target, RestPool> pools = new LinkedHashMap<>(16, 0.75f, true);
  private boolean stopped;

  private record Target(PeerId peer, PeerAddress at) {}

  public RestCalls(
      PeerTls tls,
      PortLimits limits,
      CallTimeouts timeouts,
      Traffic traffic,
      Connector connector,
      boolean compress,
      Wire wire,
      CoreInbox inbox,
      OriginalMessages messages,
      PeerAuthorizer authorizer) {
    this.authorizer = authorizer;
    this.tls = tls;
    this.limits = limits;
    this.timeouts = timeouts;
    this.traffic = traffic;
    this.connector = connector;
    this.compress = compress;
    this.wire = wire;
    this.inbox = inbox;
    this.messages = messages;
  }

  private RestConnection open(
      Connector.Dial carriers, Optional<PeerId> expected, RestConnection.Owner owner)
      throws SSLException {
    return RestConnection.open(
        carriers,
        tls.dialRest(expected),
        limits,
        traffic,
        compress,
        tls.rules().network(),
        wire,
        loop,
        owner);
  }

  /** Dials a peer; the outcome goes to the core. */
  public void dial(PeerAddress address, Optional<PeerId> expected) {
    dial(connector.to(address, expected), expected, failed -> FailedDial.report(inbox, failed));
  }

  private void dial(
      Connector.Dial carriers, Optional<PeerId> expected, Consumer<Input.DialFailed> report) {
    Consumer<Input.DialFailed> onFailed =
        FailedDial.afterOtherRoutes(
            carriers, () -> stopped, (others, next) -> dial(others, expected, next), report);
    loop.execute(() -> {
      try {
        new Dial(carriers, expected, onFailed).begin();
      } catch (SSLException unusable) {
        dialFailed(carriers.address(), false, Optional.empty(), unusable, report);
      }
    });
  }

  private void dialFailed(
      PeerAddress address,
      boolean secured,
      Optional<PeerId> presented,
      Throwable why,
      Consumer<Input.DialFailed> report) {
    Refusals.in(why)
        .ifPresent(found -> presented.ifPresent(peer -> authorizer.onFailedDial(peer, found)));
    report.accept(
        new Input.DialFailed(
            address,
            Transport.REST,
            secured ? DialStage.TALK : Statuses.stage(false, why),
            presented,
            Statuses.ofConnection(why)));
  }

  /** Sends one ping on its own connection, which is kept after an answer. */
  private final class Dial implements RestConnection.Owner {

    private final PeerAddress address;
    private final RestConnection connection;
    private final RestExchange ping;
    private final Consumer<Input.DialFailed> onFailed;
    private boolean over;

    Dial(Connector.Dial carriers, Optional<PeerId> expected, Consumer<Input.DialFailed> onFailed)
        throws SSLException {
      this.address = carriers.address();
      this.onFailed = onFailed;
      this.ping =
          new RestExchange(
              message(new Request.Ping()),
              carriers.timeoutMillis(),
              this::answered,
              why -> failed(true, why));
      this.connection = RestCalls.this.open(carriers, expected, this);
    }

    void begin() {
      Connector.Dial carriers = connection.carriers();
      ping.deadline = loop.schedule(this::abort, carriers.timeoutMillis(), TimeUnit.MILLISECONDS);
      var _ =
          loop.schedule(
              this::requireHandshake, carriers.handshakeTimeoutMillis(), TimeUnit.MILLISECONDS);
    }

    /** A peer that has shown its key is slow rather than silent, and gets the rest of the dial. */
    private void requireHandshake() {
      if (connection.isConnecting() && connection.tls().trust().presented().isEmpty()) {
        abort();
      }
    }

    private void abort() {
      connection.close(new TimeoutException("no answer in time"));
    }

    @Override
    public void onIdle(RestConnection ready) {
      if (!over) {
        ready.send(ping);
      }
    }

    @Override
    public void onClosed(
        RestConnection closed, boolean secured, Optional<RestExchange> pending, Throwable why) {
      failed(secured, why);
    }

    private void answered(int status, byte[] content) {
      Optional<PeerId> peer = connection.tls().trust().presented();
      if (status / 100 != 2 || peer.isEmpty()) {
        failed(true, new RestStatusException(status, content));
        connection.close(new RestStatusException(status, content));
        return;
      }
      over = true;
      String named = pongFrom(content);
      messages.ownHost().onPong(peer.get(), named);
      connection.tls().trust().onClaimedName(named);
      connection.carriers().onReached(peer.get());
      pool(new Target(peer.get(), address)).adopt(connection);
      authorizer.onDialled(
          peer.get(),
          connection.tls(),
          new Input.DialAnswered(address, Transport.REST, peer.get()));
    }

    private void failed(boolean secured, Throwable why) {
      if (!over) {
        over = true;
        ping.fail(why);
        dialFailed(address, secured, connection.tls().trust().presented(), why, onFailed);
      }
    }
  }

  private static String pongFrom(byte[] content) {
    try {
      return RestJson.read(UnsafeByteOperations.unsafeWrap(content), PingResponse.newBuilder())
          .getPeerId();
    } catch (MalformedMessageException other) {
      return "";
    }
  }

  private RestPool pool(Target target) {
    RestPool known = pools.get(target);
    if (known != null) {
      return known;
    }
    if (pools.size() >= UnaryCalls.MAX_CHANNELS) {
      pools.pollFirstEntry().getValue().hangUp();
    }
    Optional<PeerId> expected = Optional.of(target.peer());
    RestPool made =
        new RestPool(
            target.at(),
            (address, owner) -> open(connector.to(address, expected), expected, owner),
            loop);
    pools.put(target, made);
    return made;
  }

  /** Makes the call; its outcome goes to the core. */
  public void call(PeerId to, PeerAddress at, Request request) {
    if (request instanceof Request.Register(var claim) && messages.ownHost().isNeeded(to, claim)) {
      Thread.ofVirtual()
          .name("register at " + at)
          .start(() ->
              call(to, at, request, new Request.Register(claim.withHost(OwnHost.towards(at)))));
    } else {
      call(to, at, request, request);
    }
  }

  /**
   * Makes the call.
   *
   * @param request the core's request, which the answer carries
   * @param sent the request to send instead
   */
  private void call(PeerId to, PeerAddress at, Request request, Request sent) {
    loop.execute(() -> {
      if (stopped) {
        return;
      }
      RestPool pool = pool(new Target(to, at));
      switch (request) {
        case Request.Get _, Request.GetPart _, Request.Stream _ -> fetch(to, pool, request);
        default -> pool.make(exchange(to, request, sent));
      }
    });
  }

  private void fetch(PeerId from, RestPool pool, Request request) {
    // A further attempt waits until the connection is done with the answer that has caused it.
    Consumer<RestExchange> send =
        exchange ->
            loop.execute(() -> {
              if (!stopped) {
                pool.make(exchange);
              }
            });
    new RestFetch(
            from,
            request,
            pool.abilities,
            timeouts.millisFor(request),
            inbox,
            send,
            (status, content) -> outcome(from, request, status, content, tls.rules()))
        .begin();
  }

  private RestExchange exchange(PeerId to, Request request, Request sent) {
    return new RestExchange(
        message(sent),
        timeouts.millisFor(request),
        (status, content) -> answered(to, request, status, content),
        why -> inbox.put(failure(to, request, why)));
  }

  /** Describes a request that has ended without an answer. */
  static Input failure(PeerId to, Request request, Throwable why) {
    return why instanceof Postponed later
        ? new Input.Answered(to, new Response.Later(request, later.pause()))
        : new Input.CallFailed(to, request, Statuses.ofConnection(why));
  }

  private RestExchange.Message message(Request request) {
    return switch (request) {
      case Request.Register(var claim) ->
          RestExchange.Message.post(
              RestRoutes.REGISTER,
              RestJson.of(
                  RegisterPeerRequest.newBuilder().setPeerInfo(messages.info(claim)).build()));
      case Request.ListPeers(var max) ->
          RestExchange.Message.get(
              RestRoutes.LIST + "?requestingPeerId=" + messages.self() + "&maxPeers=" + max,
              RestAnswer.JSON);
      case Request.Ping ping ->
          RestExchange.Message.get(RestRoutes.PING + "?peerId=" + messages.self(), RestAnswer.JSON);
      case Request.Notify(var announcement) ->
          RestExchange.Message.post(
              RestRoutes.NOTIFY, RestJson.of(messages.notification(announcement)));
      case Request.Statements call ->
          RestExchange.Message.post(RestRoutes.STATEMENTS, RestJson.of(MembersCodec.encode(call)));
      case Request.Get _, Request.GetPart _, Request.Stream _ ->
          throw new IllegalArgumentException("a request for RestFetch: " + request);
    };
  }

  private void answered(PeerId from, Request request, int status, byte[] content) {
    Runnable read = () -> inbox.put(outcome(from, request, status, content, tls.rules()));
    if (MembersCodec.isSigned(request)) {
      tls.rules().verifier().execute(content.length, read);
    } else {
      read.run();
    }
  }

  /** Reads an answer, or what is wrong with it. */
  static Input outcome(PeerId from, Request request, int status, byte[] content, TrustRules rules) {
    try {
      // ASP.NET answers 204 if a handler returns null.
      boolean isAbsent = status == 404 || status == 204;
      if (isAbsent && request instanceof Request.Get get) {
        return new Input.Answered(from, new Response.NotFound(get));
      }
      if (request instanceof Request.GetPart part && (isAbsent || status == 416)) {
        return new Input.Answered(from, new Response.NoPart(part));
      }
      if (isAbsent && request instanceof Request.Stream stream) {
        return new Input.Answered(from, new Response.NoPart(stream));
      }
      if (request instanceof Request.GetPart part && status == 206) {
        LargeCodec.requireChunk(content.length);
        Chunk chunk = Chunk.of(content);
        return new Input.Answered(
            from, new Response.Part(part, part.chunkIndex(), part.sizeBytes(), chunk));
      }
      return status / 100 != 2
          ? new Input.CallFailed(
              from, request, Statuses.ofConnection(new RestStatusException(status, content)))
          : new Input.Answered(from, response(request, content, rules));
    } catch (MalformedMessageException bad) {
      return new Input.CallFailed(from, request, new Failure(Failure.Kind.MALFORMED, bad.detail()));
    }
  }

  private static Response response(Request request, byte[] bytes, TrustRules rules)
      throws MalformedMessageException {
    ByteString content = UnsafeByteOperations.unsafeWrap(bytes);
    return switch (request) {
      // The specification gives the routes no bodies, so a bare status of success must do.
      case Request.Register register when content.isEmpty() ->
          new Response.Registered(register, true, "");
      case Request.Notify notify when content.isEmpty() ->
          new Response.Ack(notify, false, true, Optional.empty());
      case Request.Register register -> {
        var message = RestJson.read(content, RegisterPeerResponse.newBuilder());
        yield new Response.Registered(register, message.getSuccess(), message.getMessage());
      }
      case Request.ListPeers list ->
          OriginalMessages.peers(
              list, RestJson.read(content, PeerListResponse.newBuilder()).build());
      case Request.Ping ping -> new Response.Pong(ping, NetworkState.ONLINE);
      case Request.Notify notify ->
          OriginalMessages.ack(
              notify, RestJson.read(content, NotificationAck.newBuilder()).build());
      case Request.Get get -> found(get, bytes);
      case Request.GetPart _, Request.Stream _ ->
          throw new MalformedMessageException("whole body instead of the requested range");
      case Request.Statements call ->
          MembersCodec.decode(
              call, RestJson.read(content, SyncResponse.newBuilder()).build(), rules);
    };
  }

  /** Reads a body: octets, or the JSON of a legacy peer. */
  private static Response found(Request.Get get, byte[] content) throws MalformedMessageException {
    Transaction octets = Transaction.owning(content);
    if (octets.id().equals(get.id()) || content.length == 0 || content[0] != '{') {
      return new Response.Found(get, octets);
    }
    var message =
        RestJson.read(UnsafeByteOperations.unsafeWrap(content), TransactionResponse.newBuilder());
    return message.getFound()
        ? new Response.Found(get, Transaction.owning(message.getTransactionData().toByteArray()))
        : new Response.NotFound(get);
  }

  /** Closes the connections to this peer after the requests in progress. */
  public void hangUp(PeerId to, PeerAddress at) {
    loop.execute(
        () -> Optional.ofNullable(pools.remove(new Target(to, at))).ifPresent(RestPool::hangUp));
  }

  /** Closes all connections. */
  public void close() {
    loop.execute(() -> {
      stopped = true;
      List.copyOf(pools.values()).forEach(RestPool::close);
      pools.clear();
    });
  }
}
