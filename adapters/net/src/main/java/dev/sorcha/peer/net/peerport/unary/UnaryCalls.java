package dev.sorcha.peer.net.peerport.unary;

import com.google.protobuf.MessageLite;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.CallTimeouts;
import dev.sorcha.peer.net.peerport.Channels;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.MembersCodec;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.codec.OwnHost;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.discovery.PeerListRequest;
import dev.sorcha.peer.wire.discovery.PingRequest;
import dev.sorcha.peer.wire.discovery.RegisterPeerRequest;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import dev.sorcha.peer.wire.membership.SyncResponse;
import dev.sorcha.peer.wire.transaction.TransactionDistributionGrpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * Makes unary calls to peers without a stream. Each peer has one channel, kept until the core hangs
 * up or a call finds no connection. At the limit, a new channel replaces the least recently used
 * one. One thread owns all channels.
 *
 * <p>A closed channel completes its calls, which end within their {@link CallTimeouts}.
 */
public final class UnaryCalls {

  /**
   * Most channels: as many peers without links as a node is likely to call in a minute. A guess.
   */
  public static final int MAX_CHANNELS = 256;

  private final Channels channels;
  private final CoreInbox inbox;
  private final OriginalMessages messages;
  private final ExecutorService owner;
  private final CallTimeouts timeouts;
  private final int maxChannels;
  private final LinkedHashMap<Target, ManagedChannel> open = new LinkedHashMap<>(16, 0.75f, true);

  private record Target(PeerId peer, PeerAddress at) {}

  /**
   * @param maxChannels most open channels; closed ones that still have calls do not count
   */
  public UnaryCalls(
      Channels channels,
      CoreInbox inbox,
      OriginalMessages messages,
      ExecutorService owner,
      CallTimeouts timeouts,
      int maxChannels) {
    this.channels = channels;
    this.inbox = inbox;
    this.messages = messages;
    this.owner = owner;
    this.timeouts = timeouts;
    this.maxChannels = maxChannels;
  }

  /** Makes the call; its outcome goes to the core. */
  public void call(PeerId to, PeerAddress at, Request request) {
    if (request instanceof Request.Register(var claim) && messages.ownHost().isNeeded(to, claim)) {
      Thread.ofVirtual()
          .name("register at " + at)
          .start(() -> callFrom(OwnHost.towards(at), to, at, request));
    } else {
      callFrom("", to, at, request);
    }
  }

  /**
   * Makes the call.
   *
   * @param ownHost host for a registration that names none
   */
  private void callFrom(String ownHost, PeerId to, PeerAddress at, Request request) {
    try {
      begin(ownHost, to, at, request);
    } catch (RejectedExecutionException stopping) {
      // The node is stopping and needs no answer.
    }
  }

  private void begin(String ownHost, PeerId to, PeerAddress at, Request request) {
    owner.execute(() -> {
      try {
        Target target = new Target(to, at);
        make(target, channel(target), request, ownHost);
      } catch (SSLException unusable) {
        String detail = String.valueOf(unusable.getMessage());
        inbox.put(new Input.CallFailed(to, request, new Failure(Failure.Kind.REFUSED, detail)));
      }
    });
  }

  /** Closes the channel to this peer, if there is one. */
  public void hangUp(PeerId to, PeerAddress at) {
    owner.execute(() -> {
      ManagedChannel known = open.remove(new Target(to, at));
      if (known != null) {
        known.shutdown();
      }
    });
  }

  private ManagedChannel channel(Target target) throws SSLException {
    ManagedChannel known = open.get(target);
    if (known != null) {
      return known;
    }
    if (open.size() >= maxChannels) {
      open.pollFirstEntry().getValue().shutdown();
    }
    ManagedChannel channel = channels.open(target.at(), Optional.of(target.peer())).channel();
    open.put(target, channel);
    return channel;
  }

  /** Keeps the channel on which a dial was answered, unless the peer already has one. */
  void adopt(PeerId peer, PeerAddress at, ManagedChannel channel) {
    try {
      owner.execute(() -> {
        if (open.size() >= maxChannels || open.putIfAbsent(new Target(peer, at), channel) != null) {
          channel.shutdown();
        }
      });
    } catch (RejectedExecutionException stopping) {
      channel.shutdownNow();
    }
  }

  /**
   * Closes a failed channel, so that the next call connects at once instead of after gRPC's
   * backoff.
   */
  private void drop(Target target, ManagedChannel failed) {
    try {
      owner.execute(() -> {
        if (open.remove(target, failed)) {
          failed.shutdown();
        }
      });
    } catch (RejectedExecutionException stopping) {
      // The node is stopping, and all channels are closed.
    }
  }

  private void make(Target target, ManagedChannel channel, Request request, String ownHost) {
    long timeoutMillis = timeouts.millisFor(request);
    var discovery =
        PeerDiscoveryGrpc.newStub(channel).withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
    var transactions =
        TransactionDistributionGrpc.newStub(channel)
            .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
    switch (request) {
      case Request.Notify notify ->
          transactions.notifyTransaction(
              messages.notification(notify.announcement()),
              answer(target, channel, notify, ack -> OriginalMessages.ack(notify, ack)));
      case Request.Get get ->
          transactions
              .withMaxInboundMessageSize(PortLimits.LEGACY_MESSAGE_BYTES)
              .getTransaction(
                  messages.request(get.id()),
                  answer(
                      target,
                      channel,
                      get,
                      response ->
                          response.getFound()
                              ? new Response.Found(
                                  get,
                                  Transaction.owning(response.getTransactionData().toByteArray()))
                              : new Response.NotFound(get)));
      case Request.ListPeers list ->
          discovery.getPeerList(
              PeerListRequest.newBuilder()
                  .setRequestingPeerId(messages.self())
                  .setMaxPeers(list.max())
                  .build(),
              answer(target, channel, list, response -> OriginalMessages.peers(list, response)));
      case Request.Register register ->
          discovery.registerPeer(
              RegisterPeerRequest.newBuilder()
                  .setPeerInfo(messages.info(told(register.claim(), ownHost)))
                  .build(),
              answer(
                  target,
                  channel,
                  register,
                  response ->
                      new Response.Registered(
                          register, response.getSuccess(), response.getMessage())));
      case Request.Stream stream ->
          TransactionDistributionGrpc.newStub(channel)
              .withDeadlineAfter(
                  timeoutMillis
                      + stream.sizeBytes() / LineActivity.ASSUMED_BYTES_PER_SECOND * 1_000L,
                  TimeUnit.MILLISECONDS)
              .withMaxInboundMessageSize(PortLimits.LEGACY_MESSAGE_BYTES)
              .streamTransaction(
                  messages.request(stream.id()).toBuilder()
                      .setSkipChunks(stream.skipChunks())
                      .build(),
                  new ChunkReader(
                      target.peer(), stream, inbox, why -> dropIfLost(target, channel, why)));
      case Request.GetPart _ -> notOfGrpc(target, request);
      case Request.Statements call ->
          PeerMembershipGrpc.newStub(channel)
              .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
              .syncStatements(
                  MembersCodec.encode(call),
                  answer(target, channel, call, response -> statements(call, response)));
      case Request.Ping ping ->
          discovery.ping(
              PingRequest.newBuilder().setPeerId(messages.self()).build(),
              answer(
                  target, channel, ping, response -> new Response.Pong(ping, NetworkState.ONLINE)));
    }
  }

  /** An answer with a forged statement is ignored, and ends the comparison. */
  private Response statements(Request.Statements call, SyncResponse response) {
    try {
      return MembersCodec.decode(call, response, channels.rules());
    } catch (MalformedMessageException invalid) {
      return Response.Statements.none(call);
    }
  }

  private static PeerInfo told(PeerInfo claim, String ownHost) {
    return ownHost.isEmpty() ? claim : claim.withHost(ownHost);
  }

  private void notOfGrpc(Target target, Request request) {
    Failure failure = new Failure(Failure.Kind.UNIMPLEMENTED, "only over REST");
    inbox.put(new Input.CallFailed(target.peer(), request, failure));
  }

  private <M extends MessageLite> StreamObserver<M> answer(
      Target target, ManagedChannel channel, Request request, Function<M, Response> toResponse) {
    return new StreamObserver<>() {
      @Override
      public void onNext(M message) {
        Runnable read =
            () -> inbox.put(new Input.Answered(target.peer(), toResponse.apply(message)));
        if (MembersCodec.isSigned(request)) {
          channels.rules().verifier().execute(message.getSerializedSize(), read);
        } else {
          read.run();
        }
      }

      @Override
      public void onError(Throwable lost) {
        Optional<Duration> pause = Postponed.in(lost);
        if (pause.isPresent()) {
          inbox.put(new Input.Answered(target.peer(), new Response.Later(request, pause.get())));
          return;
        }
        Failure failure = Statuses.ofCall(lost);
        if (isWithoutConnection(failure.kind())) {
          drop(target, channel);
        }
        inbox.put(new Input.CallFailed(target.peer(), request, failure));
      }

      @Override
      public void onCompleted() {}
    };
  }

  private void dropIfLost(Target target, ManagedChannel channel, Throwable why) {
    if (isWithoutConnection(Statuses.failure(why).kind())) {
      drop(target, channel);
    }
  }

  private static boolean isWithoutConnection(Failure.Kind kind) {
    return switch (kind) {
      case UNREACHABLE, NOT_LISTENING, TIMED_OUT, TLS, IDENTITY, EXCLUDED, PROXY -> true;
      case REFUSED, UNIMPLEMENTED, BUSY, MALFORMED -> false;
    };
  }

  /** Ends every channel. */
  public void close() {
    owner.execute(() -> open.values().forEach(ManagedChannel::shutdownNow));
  }
}
