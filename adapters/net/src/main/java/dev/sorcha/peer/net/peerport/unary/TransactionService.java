package dev.sorcha.peer.net.peerport.unary;

import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.codec.Gzip;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.wire.transaction.NotificationAck;
import dev.sorcha.peer.wire.transaction.TransactionChunk;
import dev.sorcha.peer.wire.transaction.TransactionDistributionGrpc;
import dev.sorcha.peer.wire.transaction.TransactionNotification;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** Serves the original services' {@code TransactionDistribution}. */
public final class TransactionService
    extends TransactionDistributionGrpc.TransactionDistributionImplBase {

  private final UnaryInbox inbox;
  private final ChunkStreams streams;
  private final WholeBodies large;
  private final boolean compress;

  /**
   * @param compress whether to compress bodies for peers that accept it
   */
  public TransactionService(
      UnaryInbox inbox, ChunkStreams streams, WholeBodies large, boolean compress) {
    this.large = large;
    this.inbox = inbox;
    this.streams = streams;
    this.compress = compress;
  }

  @Override
  public void notifyTransaction(
      TransactionNotification message, StreamObserver<NotificationAck> answer) {
    Caller caller = CallerInterceptor.current();
    inbox.serve(
        caller,
        () -> {
          OriginalMessages.requireSender(message.getSenderPeerId(), caller.id());
          return new Request.Notify(OriginalMessages.announcement(message));
        },
        Response.Ack.class,
        OriginalMessages::ack,
        answer);
  }

  @Override
  public void getTransaction(
      TransactionRequest message, StreamObserver<TransactionResponse> answer) {
    Caller caller = CallerInterceptor.current();
    var out = (ServerCallStreamObserver<TransactionResponse>) answer;
    if (compress) {
      out.setCompression("gzip");
    }
    Handover handover = new Handover();
    out.setOnCloseHandler(() -> handover.end(true));
    out.setOnCancelHandler(() -> handover.end(false));
    inbox.serve(
        caller,
        () -> {
          OriginalMessages.requireSender(message.getRequestingPeerId(), caller.id());
          return new Request.Get(OriginalMessages.hash(message.getTransactionHash()));
        },
        response -> {
          TxId id = ((Request.Get) response.request()).id();
          if (response instanceof Response.Found(var get, var transaction)) {
            TransactionResponse found = OriginalMessages.response(id, Optional.of(transaction));
            out.setMessageCompression(compress && Gzip.isWorthIt(found.getTransactionData()));
            answer(out, found);
          } else {
            FailedAnswers.whenComplete(
                large.read(caller, id),
                (found, _) -> answerLarge(out, id, found, handover),
                () -> FailedAnswers.end(out));
          }
        },
        answer);
  }

  private static void answerLarge(
      ServerCallStreamObserver<TransactionResponse> out,
      TxId id,
      WholeBodies.Found found,
      Handover handover) {
    out.setMessageCompression(false);
    switch (found) {
      case WholeBodies.Found.Whole(var bytes, var over) -> {
        handover.then(over);
        answer(out, OriginalMessages.response(id, bytes));
      }
      case WholeBodies.Found.Absent() ->
          answer(out, OriginalMessages.response(id, Optional.empty()));
      case WholeBodies.Found.Busy(var detail) -> out.onError(UnaryInbox.busy(detail));
    }
  }

  private static void answer(
      ServerCallStreamObserver<TransactionResponse> out, TransactionResponse message) {
    if (!out.isCancelled()) {
      out.onNext(message);
      out.onCompleted();
    }
  }

  @Override
  public void streamTransaction(
      TransactionRequest message, StreamObserver<TransactionChunk> answer) {
    streams.open(
        CallerInterceptor.current(),
        message,
        (ServerCallStreamObserver<TransactionChunk>) answer,
        compress);
  }
}
