package dev.sorcha.peer.net.peerport.unary;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves a unary call: parses the request, asks the core and answers. The thread returns at once;
 * the answer completes later.
 */
public final class UnaryInbox {

  private final CoreInbox inbox;

  public UnaryInbox(CoreInbox inbox) {
    this.inbox = inbox;
  }

  /** Parses the request in a message. */
  public interface Parse {
    Request read() throws MalformedMessageException;
  }

  public <R extends Response, M> void serve(
      Caller caller,
      Parse parse,
      Class<R> kind,
      Function<R, M> toMessage,
      StreamObserver<M> answer) {
    serve(
        caller,
        parse,
        response -> {
          answer.onNext(toMessage.apply(kind.cast(response)));
          answer.onCompleted();
        },
        answer);
  }

  /** Serves a call whose answer needs more than the core's response. */
  void serve(Caller caller, Parse parse, Consumer<Response> onResponse, StreamObserver<?> answer) {
    Request request;
    try {
      request = parse.read();
    } catch (MalformedMessageException bad) {
      bad.report(caller.id(), inbox);
      answer.onError(Statuses.refusal(bad));
      return;
    }
    FailedAnswers.whenComplete(
        inbox.call(replyTo -> new Input.Received(caller, request, replyTo)),
        (response, problem) -> {
          if (problem != null) {
            answer.onError(busy(String.valueOf(problem.getMessage())));
          } else if (response instanceof Response.Later(_, var pause)) {
            answer.onError(Postponed.status(Postponed.atLimit(pause), pause));
          } else {
            onResponse.accept(response);
          }
        },
        () -> FailedAnswers.end(answer));
  }

  public static StatusException busy(String detail) {
    return Postponed.status(detail + "; try again in a second", Postponed.A_SECOND);
  }
}
