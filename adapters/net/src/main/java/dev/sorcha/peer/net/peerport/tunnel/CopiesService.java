package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.TunnelCodec;
import dev.sorcha.peer.net.peerport.unary.UnaryInbox;
import dev.sorcha.peer.wire.tunnel.ConfirmRequest;
import dev.sorcha.peer.wire.tunnel.ConfirmResponse;
import dev.sorcha.peer.wire.tunnel.PeerCopiesGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Serves {@code PeerCopies}: passes each request to the core, which responds exactly once. */
final class CopiesService extends PeerCopiesGrpc.PeerCopiesImplBase {

  /** A member has one request in progress, and perhaps a ping. Cancelled ones count too. */
  private static final int MAX_PER_CALLER = 4;

  private static final int MAX_WAITING = 256;

  private record Waiting(PeerId caller, StreamObserver<ConfirmResponse> out) {}

  private final CoreInbox inbox;

  /** Guarded by this, as is the last number. */
  private final Map<Long, Waiting> waiting = new HashMap<>();

  private long lastCall;

  CopiesService(CoreInbox inbox) {
    this.inbox = inbox;
  }

  @Override
  public void confirm(ConfirmRequest request, StreamObserver<ConfirmResponse> out) {
    PeerId caller = CallerInterceptor.current().id();
    // Without a handler, gRPC throws when the response finds the call cancelled.
    ((ServerCallStreamObserver<ConfirmResponse>) out).setOnCancelHandler(() -> {});
    try {
      List<TxId> ids = TunnelCodec.ids(request);
      admit(new Waiting(caller, out))
          .ifPresentOrElse(
              call -> inbox.put(new Input.CopiesRequested(call, caller, ids)),
              () -> out.onError(UnaryInbox.busy("too many requests for copies")));
    } catch (MalformedMessageException bad) {
      out.onError(Statuses.refusal(bad));
    }
  }

  private synchronized Optional<Long> admit(Waiting call) {
    long own = waiting.values().stream().filter(it -> it.caller().equals(call.caller())).count();
    if (waiting.size() >= MAX_WAITING || own >= MAX_PER_CALLER) {
      return Optional.empty();
    }
    waiting.put(++lastCall, call);
    return Optional.of(lastCall);
  }

  void respond(Effect.TellCopies response) {
    Waiting call;
    synchronized (this) {
      call = Objects.requireNonNull(waiting.remove(response.call()));
    }
    if (response.states().isPresent()) {
      call.out().onNext(TunnelCodec.response(response.states().get()));
      call.out().onCompleted();
    } else {
      call.out()
          .onError(Status.PERMISSION_DENIED.withDescription("only members may ask").asException());
    }
  }
}
