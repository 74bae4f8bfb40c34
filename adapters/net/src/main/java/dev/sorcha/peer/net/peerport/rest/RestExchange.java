package dev.sorcha.peer.net.peerport.rest;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import io.netty.util.concurrent.Future;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request of this node over HTTP/1.1. It ends once, in an answer or a failure. */
final class RestExchange {

  /**
   * The request to send.
   *
   * @param contentType type of the content; empty if there is none
   * @param headers headers besides content type, length and accepted types
   */
  record Message(
      String method,
      String uri,
      String contentType,
      ByteString content,
      String accept,
      Map<String, String> headers) {

    Message(String method, String uri, String contentType, ByteString content, String accept) {
      this(method, uri, contentType, content, accept, Map.of());
    }

    Message with(String header, String value) {
      return new Message(method, uri, contentType, content, accept, Map.of(header, value));
    }

    static Message get(String uri, String accept) {
      return new Message("GET", uri, "", ByteString.EMPTY, accept);
    }

    static Message post(String uri, ByteString json) {
      return new Message("POST", uri, RestAnswer.JSON, json, RestAnswer.JSON);
    }
  }

  /** Takes an answer with status 200 while it arrives, in place of the listener for answers. */
  interface Reader {

    /**
     * Returns whether the content is wanted. If it is not, the connection closes.
     *
     * @param contentLength -1 if it is unknown
     */
    boolean onBegun(String contentType, long contentLength);

    /** Returns whether it has passed something on. Only then will it call {@code handled}. */
    boolean onContent(byte[] content, Runnable handled) throws MalformedMessageException;

    void onEnded() throws MalformedMessageException;
  }

  final Message message;
  final long deadlineMillis;
  final Optional<Reader> reader;
  private final BiConsumer<Integer, byte[]> answered;
  private final Consumer<Throwable> failed;

  /** Whether it was sent before, on a connection that turned out to be closed. */
  boolean sentBefore;

  /** Whether its reader has passed something on since the deadline was set, which renews that. */
  boolean hasAdvanced;

  private boolean over;
  @Nullable Future<?> deadline;

  RestExchange(
      Message message,
      long deadlineMillis,
      BiConsumer<Integer, byte[]> answered,
      Consumer<Throwable> failed) {
    this(message, deadlineMillis, Optional.empty(), answered, failed);
  }

  RestExchange(
      Message message,
      long deadlineMillis,
      Optional<Reader> reader,
      BiConsumer<Integer, byte[]> answered,
      Consumer<Throwable> failed) {
    this.reader = reader;
    this.message = message;
    this.deadlineMillis = deadlineMillis;
    this.answered = answered;
    this.failed = failed;
  }

  boolean isOver() {
    return over;
  }

  void answer(int status, byte[] content) {
    if (end()) {
      answered.accept(status, content);
    }
  }

  void fail(Throwable why) {
    if (end()) {
      failed.accept(why);
    }
  }

  /** Ends the exchange without telling a listener. Returns whether it was still open. */
  boolean end() {
    boolean first = !over;
    over = true;
    Optional.ofNullable(deadline).ifPresent(timer -> timer.cancel(false));
    return first;
  }
}
