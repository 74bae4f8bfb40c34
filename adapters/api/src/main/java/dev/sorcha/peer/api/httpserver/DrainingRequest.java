package dev.sorcha.peer.api.httpserver;

import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Body of a request that may be answered before all of it is read. After the answer, the rest is
 * read and dropped (RFC 9112, 9.6). Otherwise the server would close the connection with unread
 * bytes, and TCP would reset it: a client that still sends would see a broken connection instead of
 * the answer.
 */
final class DrainingRequest extends Request.Wrapper {

  /** Dropped bytes per request. A client that sends more may miss the answer. */
  static final int MAX_BYTES = 16 << 20;

  private final Response response;
  private int dropped;

  /** Whether the body has ended, which may have been too early. */
  private boolean ended;

  private boolean complete;

  DrainingRequest(Request request, Response response) {
    super(request);
    this.response = response;
  }

  /**
   * Drops what has arrived; Jetty's own method would also end the body. If more is to come, the
   * answer announces the closed connection. Otherwise a client would send its next request on it.
   */
  @Override
  public boolean consumeAvailable() {
    boolean all = drop();
    if (!all && !response.isCommitted()) {
      response.getHeaders().put(HttpFields.CONNECTION_CLOSE);
    }
    return all;
  }

  private boolean drop() {
    while (!ended) {
      Content.Chunk chunk = read();
      if (chunk == null) {
        return false;
      }
      dropped += chunk.remaining();
      complete = chunk.isLast() && !Content.Chunk.isFailure(chunk);
      ended = chunk.isLast() || Content.Chunk.isFailure(chunk) || dropped > MAX_BYTES;
      chunk.release();
    }
    return complete;
  }

  /** Returns a callback that ends the request only after its body. */
  Callback before(Callback end) {
    return new Callback.Nested(end) {
      @Override
      public void succeeded() {
        dropUntil(end);
      }
    };
  }

  private void dropUntil(Callback end) {
    drop();
    if (ended) {
      end.succeeded();
    } else {
      demand(() -> dropUntil(end));
    }
  }
}
