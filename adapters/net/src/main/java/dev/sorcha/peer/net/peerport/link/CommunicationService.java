package dev.sorcha.peer.net.peerport.link;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.LinkUpgrade;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.codec.LinkCodec;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.peerport.unary.UnaryInbox;
import dev.sorcha.peer.wire.communication.MessageAck;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.communication.PeerMessage;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves {@code PeerCommunication}: links that peers dialled, and single messages of peers without
 * a link.
 */
public final class CommunicationService extends PeerCommunicationGrpc.PeerCommunicationImplBase {

  private final CoreInbox inbox;
  private final UnaryInbox unary;
  private final LinkTable links;
  private final LinkCodec codec;
  private final OriginalMessages messages;
  private final PeerMemory memory;
  private final Consumer<SocketAddress> disconnect;
  private final boolean compress;

  /**
   * @param disconnect closes the connection from an address
   * @param compress whether to compress messages on accepted links whose peers support it
   */
  public CommunicationService(
      CoreInbox inbox,
      LinkTable links,
      LinkCodec codec,
      OriginalMessages messages,
      PeerMemory memory,
      Consumer<SocketAddress> disconnect,
      boolean compress) {
    this.disconnect = disconnect;
    this.memory = memory;
    this.compress = compress;
    this.inbox = inbox;
    this.unary = new UnaryInbox(inbox);
    this.links = links;
    this.codec = codec;
    this.messages = messages;
  }

  @Override
  public StreamObserver<PeerMessage> stream(StreamObserver<PeerMessage> answers) {
    Caller caller = CallerInterceptor.current();
    var out = (ServerCallStreamObserver<PeerMessage>) answers;
    out.disableAutoRequest();
    if (compress) {
      out.setCompression("gzip");
    }
    LinkStream link =
        new LinkStream(
            links.nextId(),
            caller.id(),
            inbox,
            codec,
            out,
            WireBytes.ofServedCall(),
            memory,
            reason ->
                out.onError(
                    Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException()));
    CallerInterceptor.address().ifPresent(from -> link.onCallServed(() -> disconnect.accept(from)));
    link.onSecured(CallerInterceptor.session());
    links.add(link);
    out.setOnReadyHandler(link::onReady);
    out.setOnCancelHandler(() -> closed(link, "connection lost"));
    out.setOnCloseHandler(() -> closed(link, "closed"));
    inbox.put(
        new Input.LinkUp(
            link.id(),
            caller.id(),
            caller.host(),
            Direction.INBOUND,
            Optional.empty(),
            LinkUpgrade.transportOf(CallerInterceptor.session())));
    out.request(LinkStream.IN_CORE);
    return new StreamObserver<>() {
      @Override
      public void onNext(PeerMessage message) {
        link.onMessage(message);
      }

      @Override
      public void onError(Throwable lost) {
        ended(link, Statuses.failure(lost).toString());
      }

      @Override
      public void onCompleted() {
        links.remove(link);
        link.onCallerFinished();
      }
    };
  }

  private void closed(LinkStream link, String reason) {
    link.onCallEnded();
    ended(link, reason);
  }

  private void ended(LinkStream link, String reason) {
    links.remove(link);
    link.onDown(reason);
  }

  @Override
  public void sendMessage(PeerMessage message, StreamObserver<MessageAck> answer) {
    Caller caller = CallerInterceptor.current();
    Optional<LinkCodec.Incoming> read;
    try {
      read = LinkCodec.decode(message, caller.id());
    } catch (MalformedMessageException bad) {
      bad.report(caller.id(), inbox);
      answer.onError(Statuses.refusal(bad));
      return;
    }
    if (read.isPresent()
        && read.get().frame() instanceof Frame.Announce(var entries, var wantsCustody, _)
        && !read.get().ours()) {
      Request notify = new Request.Notify(entries.getFirst());
      unary.serve(caller, () -> notify, Response.Ack.class, ack -> ack(true), answer);
    } else {
      // Counts like any other call.
      unary.serve(caller, Request.Ping::new, Response.Pong.class, pong -> ack(false), answer);
    }
  }

  private MessageAck ack(boolean received) {
    return MessageAck.newBuilder()
        .setReceived(received)
        .setTimestamp(messages.nowSeconds())
        .build();
  }
}
