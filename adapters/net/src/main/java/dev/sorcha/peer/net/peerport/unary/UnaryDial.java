package dev.sorcha.peer.net.peerport.unary;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.Channels;
import dev.sorcha.peer.net.peerport.Refusals;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.discovery.PingRequest;
import dev.sorcha.peer.wire.discovery.PingResponse;
import dev.sorcha.peer.wire.transaction.TransactionDistributionGrpc;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Dials a peer for unary calls: sends a ping on the channel that later calls will use. */
public final class UnaryDial implements ClientResponseObserver<PingRequest, PingResponse> {

  /** The ID of no known transaction. */
  private static final TxId NOTHING = TxId.parse("0".repeat(64));

  private final PeerAddress address;
  private final ManagedChannel channel;
  private final PeerTls.Dial tls;
  private final Connector.Dial carriers;
  private final UnaryCalls calls;
  private final OriginalMessages messages;
  private final Refusals refusals;
  private final Consumer<Input.DialFailed> onFailed;

  /** Whether both ends have begun HTTP/2. */
  private volatile boolean http2Ready;

  private volatile @Nullable ClientCallStreamObserver<PingRequest> ping;

  public UnaryDial(
      PeerAddress address,
      Channels.Opened opened,
      UnaryCalls calls,
      OriginalMessages messages,
      Refusals refusals,
      Consumer<Input.DialFailed> onFailed) {
    this.onFailed = onFailed;
    this.refusals = refusals;
    this.address = address;
    this.channel = opened.channel();
    this.tls = opened.tls();
    this.carriers = opened.carriers();
    this.calls = calls;
    this.messages = messages;
  }

  public void begin() {
    PeerDiscoveryGrpc.newStub(channel)
        .withDeadlineAfter(carriers.timeoutMillis(), TimeUnit.MILLISECONDS)
        .ping(PingRequest.newBuilder().setPeerId(messages.self()).build(), this);
  }

  /** A peer that has shown its key is slow rather than silent, and gets the rest of the dial. */
  public void requireHandshake() {
    ClientCallStreamObserver<PingRequest> call = ping;
    if (call != null && !http2Ready && tls.trust().presented().isEmpty()) {
      String reason = "no HTTP/2 within " + carriers.handshakeTimeoutMillis() / 1_000 + " s";
      call.cancel(reason, Status.DEADLINE_EXCEEDED.withDescription(reason).asException());
    }
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<PingRequest> call) {
    ping = call;
    call.setOnReadyHandler(() -> http2Ready = true);
  }

  @Override
  public void onNext(PingResponse pong) {
    tls.trust().presented().ifPresent(peer -> messages.ownHost().onPong(peer, pong.getPeerId()));
    tls.trust().onClaimedName(pong.getPeerId());
    answered();
  }

  private void answered() {
    Optional<PeerId> peer = tls.trust().presented();
    if (peer.isPresent()) {
      carriers.onReached(peer.get());
      calls.adopt(peer.get(), address, channel);
      refusals.onDialled(
          peer.get(), tls, new Input.DialAnswered(address, Transport.GRPC, peer.get()));
    } else {
      channel.shutdown();
    }
  }

  @Override
  public void onError(Throwable lost) {
    if (Statuses.failure(lost).kind() == Failure.Kind.UNIMPLEMENTED) {
      askForNothing();
    } else {
      failed(lost);
    }
  }

  /** Tests a peer that may serve only transactions: it answers that it does not have this one. */
  private void askForNothing() {
    TransactionDistributionGrpc.newStub(channel)
        .withDeadlineAfter(carriers.handshakeTimeoutMillis(), TimeUnit.MILLISECONDS)
        .getTransaction(
            messages.request(NOTHING),
            new StreamObserver<>() {
              @Override
              public void onNext(TransactionResponse response) {
                answered();
              }

              @Override
              public void onError(Throwable lost) {
                failed(lost);
              }

              @Override
              public void onCompleted() {
                // The answer was complete.
              }
            });
  }

  private void failed(Throwable lost) {
    refusals.onFailedDial(carriers, tls.trust().presented(), lost);
    Failure failure = Statuses.failure(lost);
    channel.shutdownNow();
    onFailed.accept(
        new Input.DialFailed(
            address,
            Transport.GRPC,
            Statuses.stage(http2Ready, lost),
            tls.trust().presented(),
            failure));
  }

  @Override
  public void onCompleted() {
    // The answer was complete.
  }
}
